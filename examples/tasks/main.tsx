// SPDX-License-Identifier: BSL-1.0
// The login, and the space of the person's team.
import { StrictMode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { useSpace } from "hearsay/react";
import { Board } from "./board";

/** The page remembers this, so that it can open the board offline. */
export interface Account { user: string; name: string; team: string; servers: string[] }

const remembered = (): Account | null => JSON.parse(localStorage.account ?? "null");
const post = (path: string, body = "") => fetch(path, { method: "POST", body, signal: AbortSignal.timeout(10_000) });

function App() {
  const [account, setAccount] = useState(remembered);
  const [expired, setExpired] = useState(false);
  useEffect(() => { onstorage = () => setAccount(remembered()); }, []);  // a login or a logout in another tab
  async function token() {
    const answer = await post("/api/token");
    setExpired(answer.status === 401);
    if (!answer.ok) throw new Error("please log in");
    return answer.text();
  }
  const space = useSpace(account ? `team/${account.team}` : undefined, { server: account?.servers, user: account?.user, name: account?.name, token });

  function enter(next: Account | null) {
    localStorage.account = JSON.stringify(next);
    setAccount(next);
    setExpired(false);
    space?.reconnect();
  }
  async function logout() {
    if (!space?.status.saved && !confirm("Some changes are only on this device. Log out and drop them?")) return;
    if (!(await post("/api/logout").catch(() => undefined))?.ok) return alert("The server does not answer, so you stay logged in.");
    await space?.discard();
    enter(null);
  }
  if (!account || expired) return <Login user={account?.user} enter={enter} />;
  return space && <Board space={space} account={account} logout={logout} />;
}

function Login({ user, enter }: { user?: string; enter: (account: Account) => void }) {
  const [failure, setFailure] = useState("");
  async function submit(form: FormData) {
    const answer = await post("/api/login", JSON.stringify(Object.fromEntries(form))).catch(() => undefined);
    if (answer?.ok) enter(await answer.json());
    else setFailure(answer ? "The name or the password is wrong." : "You are offline.");
  }
  return (
    <main className="login">
      <h1>Tasks</h1>
      <p>{user ? "Your login has expired. Your changes are safe on this device." : "A board for each team, which also works offline."}</p>
      <form action={submit}>
        <label>Name<input name="user" defaultValue={user} required autoFocus autoCapitalize="none" autoComplete="username" /></label>
        <label>Password<input name="password" type="password" required autoComplete="current-password" /></label>
        <button className="primary">Log in</button>
        <p role="alert">{failure}</p>
      </form>
      <p className="hint"><b>ann</b> and <b>bob</b> are in Design, <b>carol</b> and <b>dan</b> in Platform. The password is <b>demo</b>.</p>
    </main>
  );
}

navigator.serviceWorker?.register("/offline.js");
createRoot(document.querySelector("#app")!).render(<StrictMode><App /></StrictMode>);
