// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// mixed.mjs BUILD: servers, clients and tabs of the release in that build folder work beside those of today. See tests/released/mixed_spaces.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { device, open_in, site } from "./browser.mjs";
import { client, events } from "./clients.mjs";
import { at, keep, sync, values_after, values_of, write } from "./samples.mjs";
import { folder, kill, server_with, start, token, until } from "./support.mjs";

const run = promisify(execFile);

async function version(name, build) {
  mkdirSync(name);
  await run("tar", ["-xzf", `${build}/examples/pages/hearsay.tgz`, "-C", name, "--strip-components", "1"]);
  const { open } = await import(`./${name}/replica_node.js`);
  return { name, open, module: `/${name}/replica.js`, program: `${build}/examples/server/hearsay-server`, agent: `${build}/examples/hearsay/hearsay` };
}
const old = await version("old", process.argv[2]), today = await version("new", process.env.BUILD);

/** Starts the agent as a client, with the code that C++, C and Python use, too. Returns a function that runs a command. */
async function agent(t, of, remote, home = folder()) {
  const common = ["--json", "--timeout", "60", "--ipc", `${home}/agent`, "--keys", `${home}/no-keys`];
  writeFileSync(`${home}/token`, token(`agent-${of.name}`, "list"));
  const running = start(of.agent, [...common, "agent", "--server", remote.url, "--space", "list", "--token-file", `${home}/token`, "--data-dir", `${home}/data`]);
  t.after(() => kill(running));
  await once(running.stdout, "data", { signal: AbortSignal.timeout(60_000) });
  const command = async (...words) => JSON.parse((await run(of.agent, [...common, ...words])).stdout || "{}");
  return Object.assign(command, { running });
}

async function all_show(places, words) {
  for (const each of places) await until(() => at(each, values_of), values_after(words));
}

/** Each replica writes in turn, and all of them show it. */
async function take_turns(places, words, confirm) {
  for (const each of places) {
    if (words.length !== 0) await all_show([each], words);
    words.push(`word${words.length}`);
    await at(each, write, words.at(-1)), await at(each, confirm);
  }
  await all_show(places, words);
}

for (const [one, other] of [[old, today], [today, old]]) {
  test(`clients of both versions share a space on the ${one.name} server`, async (t) => {
    const remote = await server_with(one), words = [];
    const both = [await client(t, remote, "ann", { open: other.open }), await client(t, remote, "bob", { open: one.open })];
    await take_turns(both, words, sync);
    for (const each of both) each.presence("here").set("yes");
    for (const each of both) await until(() => [...each.presence("here").others.values()], ["yes"]);

    const agents = [await agent(t, one, remote), await agent(t, other, remote)];
    for (const each of agents) await each("incr", "runs", "1", "--wait", "majority");
    assert.equal(await remote.value("list", "runs"), 2);
    await remote.kill();
    const picture = "large ".repeat(250_000);  // more than a frame
    both.forEach((each, index) => (each.counter("runs").add(10), each.document("pictures").set(`/p${index}`, picture)));
    for (const each of agents) await each("incr", "runs", "100");
    await remote.start();

    const reader = await client(t, remote, "eve", { open: other.open, access: "read" });
    await all_show([reader], words);
    assert.equal(reader.status.may_write, false);
    for (const each of [...both, reader]) {
      await until(() => each.counter("runs").value, 222);
      await until(() => ["/p0", "/p1"].every((path) => each.document("pictures").get(path) === picture));
    }
    for (const each of agents) {
      await until(async () => (await each("get", "runs")).counter, 222);
      assert.deepEqual((await each("get", "plan")).document, values_after(words).plan);
    }
  });

  test(`the ${other.name} server follows the ${one.name} one`, async (t) => {
    const first = await server_with(one), words = [], ann = await client(t, first, "ann", { open: other.open });
    await take_turns([ann], words, sync);
    const second = await first.follower(other), bob = await client(t, second, "bob", { open: one.open });
    const eve = await client(t, [first, second], "eve", { open: one.open });
    await take_turns([bob, ann, eve], words, sync);
    await first.kill();
    await take_turns([eve, bob], words, sync);
    await first.start();
    await all_show([ann], words);

    const ends = [ann, bob, eve].map((each) => events(each, "close"));
    await second.ask("DELETE", "/spaces/list");
    await until(() => ends.map((each) => each.length), [1, 1, 1]);
  });

  test(`the ${other.name} server shares revocations with the ${one.name} one, and only the deletions within its prefix`, async () => {
    const [first, data] = [await server_with(one), folder()];
    const tokens = Object.fromEntries(["u1", "u2", "u3", "u4"].map((user) => [user, token(user, "*", "admin")]));
    const remove = async (remote, name) => {
      for (const prefix of ["out", "in"]) await remote.ask("DELETE", `/spaces/${prefix}/${name}`);
      await remote.ask("POST", `/revoke/${name}`);
    };
    const has_learned = async (remote, name) => {
      await until(async () => /revoked/.test((await remote.ask("GET", "/spaces", tokens[name])).error));
      await until(async () => /deleted/.test((await remote.ask("GET", `/spaces/in/${name}`)).error));
      assert.doesNotMatch((await remote.ask("GET", `/spaces/out/${name}`)).error, /deleted/);
    };
    const alone = await server_with({ ...other, data });
    await remove(first, "u1");
    await remove(alone, "u2");
    await alone.kill();
    const second = await first.follower({ ...other, data }, "--follow-prefix", "in/");
    await has_learned(second, "u1");
    await has_learned(first, "u2");
    await remove(first, "u3");
    await remove(second, "u4");
    await has_learned(second, "u3");
    await has_learned(first, "u4");
  });

  test(`what the ${one.name} agent and tab leave of a deleted space does not erase the restored one`, async (t) => {
    const [data, backup, disk, words] = [folder(), folder(), folder(), []];
    const [remote, home, new_tab] = [await server_with({ data }), await site(t, "."), await device(t)];
    const before = await new_tab(`${home.address}/blank`);
    await open_in(before, [remote], { module: one.module });
    await take_turns([before], words, sync);
    await remote.kill();
    cpSync(data, backup, { recursive: true, filter: (path) => path === data || path.includes("spaces.sqlite") });
    await remote.start();
    const command = await agent(t, one, remote, disk);
    // `get` fails until the object has arrived.
    const has_visits = (of) => until(async () => (await of("get", "visits").catch(() => ({}))).counter, values_after(words).visits);
    await has_visits(command);
    await at(before, () => { globalThis.indexedDB.deleteDatabase = () => ({}); });  // as if the page were closed before that
    await remote.ask("DELETE", "/spaces/list");
    await until(() => at(before, (space) => space.status.problem), "the space was deleted");
    await until(() => readFileSync(`${disk}/data/space`, "utf8").includes("read"));
    command.running.kill("SIGTERM");
    await once(command.running, "exit");

    const [restored, after] = [await server_with({ data: backup }), await new_tab(`${home.address}/blank`)];
    await open_in(after, [restored], { module: today.module });
    await at(after, (space) => space.ready());
    assert.deepEqual(await at(after, values_of), values_after(words));
    await take_turns([after], words, sync);
    const again = await agent(t, { ...today, name: one.name }, restored, disk);  // as the same user
    await has_visits(again);
    await again("incr", "visits", "1", "--wait", "majority");
    assert.equal(await restored.value("list", "visits"), values_after(words).visits + 1);
  });

  test(`the ${other.name} tab works offline beside the ${one.name} one, and sends its writes after it has closed`, async (t) => {
    const [remote, home, new_tab] = [await server_with(one), await site(t, "."), await device(t)], words = [];
    const tab = async ({ module }) => {
      const page = await new_tab(`${home.address}/blank`);
      return await open_in(page, [remote], { module }), page;
    };
    const first = await tab(one);
    await take_turns([first], words, sync);
    await remote.kill();
    await take_turns([first], words, keep);
    const second = await tab(other);
    await take_turns([second, first], words, keep);
    await first.close();
    await remote.start();
    await at(second, (space) => space.reconnect()), await at(second, sync);
    assert.equal(await remote.value("list", "visits"), values_after(words).visits);
    await take_turns([await tab(one), second, await client(t, remote, "bob")], words, sync);
  });
}
