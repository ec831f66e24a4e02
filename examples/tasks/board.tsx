// SPDX-License-Identifier: BSL-1.0
// The board: one document with a list of cards, and a text for the description of each.
import { type CSSProperties, type KeyboardEvent, type PointerEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import { colour_of, edit } from "hearsay/field";
import { useStatus, useValue } from "hearsay/react";
import type { JsonDocument, Space } from "hearsay/replica";
import type { Account } from "./main";

const columns = ["To do", "Doing", "Done"];
interface Card { id: string; title: string; column: string }
type Plan = JsonDocument<{ cards?: Card[] }>;
interface Visitor { name: string; card?: string }

const path_of = (plan: Plan, id: string) => `/cards/${plan.value.cards?.findIndex((each) => each.id === id)}`;

/** Puts a card into a column, in front of another card or at the end. */
function place(plan: Plan, id: string, column: string, before?: string) {
  const { cards = [] } = plan.value, others = cards.filter((each) => each.id !== id);
  if (others.length === cards.length || before === id) return;  // somebody has just deleted it, or it stays
  const path = path_of(plan, id), index = others.findIndex((each) => each.id === before);
  if (plan.get(`${path}/column`) !== column) plan.set(`${path}/column`, column);
  plan.move(path, index === -1 ? others.length : index);
}

export function Board({ space, account, logout }: { space: Space; account: Account; logout: () => void }) {
  const plan: Plan = space.document("board", { undo: true }), here = space.presence<Visitor>("here");
  const { cards = [] } = useValue(plan), others = [...useValue(here)];
  const { connected, saved, kept } = useStatus(space);
  const [shown, show] = useState<string>(), [target, setTarget] = useState<{ column?: string; before?: string }>({});
  const moved = useRef<string>(undefined), opened = cards.find((each) => each.id === shown);

  useEffect(() => here.set({ name: account.name, card: shown }), [here, account.name, shown]);
  useLayoutEffect(() => {  // a card in another column is another element
    if (moved.current) document.querySelector<HTMLElement>(`[data-card="${CSS.escape(moved.current)}"] .grip`)?.focus();
    moved.current = undefined;
  });

  function drag({ currentTarget: grip, clientX: x, clientY: y, pointerId }: PointerEvent<HTMLElement>, id: string) {
    const element = grip.parentElement!;
    let found: typeof target = {};
    grip.setPointerCapture(pointerId);
    grip.onpointermove = ({ clientX, clientY }) => {
      element.style.translate = `${clientX - x}px ${clientY - y}px`;
      const section = document.elementsFromPoint(clientX, clientY).find((each) => each.matches("section")) as HTMLElement | undefined;
      const is_below = (each: HTMLElement) => each !== element && each.getBoundingClientRect().y + each.offsetHeight / 2 > clientY;
      setTarget(found = { column: section?.dataset.column, before: [...section?.querySelectorAll("li") ?? []].find(is_below)?.dataset.card });
    };
    grip.onpointerup = grip.onpointercancel = ({ type }) => {
      [grip.onpointermove, grip.onpointerup, element.style.translate] = [null, null, ""];
      setTarget({});
      if (type === "pointerup" && found.column) place(plan, id, found.column, found.before);
    };
  }

  function nudge(event: KeyboardEvent, { id, column }: Card) {
    const around = cards.filter((each) => each.column === column), row = around.findIndex((each) => each.id === id);
    const beside = columns[columns.indexOf(column) + ({ ArrowLeft: -1, ArrowRight: 1 }[event.key] ?? NaN)];
    if (!event.key.startsWith("Arrow")) return;
    event.preventDefault();
    moved.current = id;
    if (beside) place(plan, id, beside);
    if (event.key === "ArrowUp" && row > 0) place(plan, id, column, around[row - 1].id);
    if (event.key === "ArrowDown" && row < around.length - 1) place(plan, id, column, around[row + 2]?.id);
  }

  const add = (column: string) => (form: FormData) => plan.set("/cards/-", { id: crypto.randomUUID(), title: form.get("title"), column });
  const faces = (all: typeof others) => all.map(([key, { name }]) =>
    <span key={key} className="face" role="img" aria-label={name} title={name} style={{ "--person": colour_of(key) } as CSSProperties}>{name[0]}</span>);

  return <>
    <header>
      <h1>{account.team}</h1>
      <p role="status" className={connected ? "online" : "offline"}>{connected ? "" : "Offline · "}{saved ? "Saved" : kept ? "Saved on this device" : "Saving"}</p>
      <div className="faces">{faces(others)}</div>
      <button disabled={!plan.can_undo} onClick={() => plan.undo()}>Undo</button>
      <button disabled={!plan.can_redo} onClick={() => plan.redo()}>Redo</button>
      <button onClick={logout}>Log out {account.name}</button>
    </header>
    <main className="board">
      {columns.map((column) => (
        <section key={column} data-column={column} aria-label={column} className={target.column === column ? "target" : undefined}>
          <h2>{column} <small>{cards.filter((each) => each.column === column).length}</small></h2>
          <ul>
            {cards.filter((each) => each.column === column).map((card) => (
              <li key={card.id} data-card={card.id} className={target.before === card.id ? "target" : undefined}>
                <button className="grip" aria-label={`Move ${card.title} with the arrow keys`} onPointerDown={(event) => drag(event, card.id)}
                  onKeyDown={(event) => nudge(event, card)} />
                <button className="title" onClick={() => show(card.id)}>{card.title}<Excerpt space={space} id={card.id} /></button>
                <div className="faces">{faces(others.filter(([, each]) => each.card === card.id))}</div>
              </li>
            ))}
          </ul>
          <form action={add(column)}><input name="title" required autoComplete="off" placeholder="+ Add a card" aria-label={`Add a card to ${column}`} /></form>
        </section>
      ))}
    </main>
    {opened && <Details space={space} plan={plan} card={opened} close={() => show(undefined)} />}
  </>;
}

function Excerpt({ space, id }: { space: Space; id: string }) {
  return <span className="excerpt">{useValue(space.text(`card ${id}`)).slice(0, 140)}</span>;
}

function Details({ space, plan, card, close }: { space: Space; plan: Plan; card: Card; close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null), title = useRef<HTMLTextAreaElement>(null), field = useRef<HTMLTextAreaElement>(null);
  useEffect(() => {
    dialog.current!.showModal();
    return edit(space.text(`card ${card.id}`), field.current!);
  }, [space, card.id]);
  const path = plan.stable(card);
  useEffect(() => {
    if (!path || !plan.get(path)) return undefined;  // somebody has just deleted the card
    const text = plan.text(`${path}/title`), unbind = edit(text, title.current!);
    return () => (unbind(), text.close());
  }, [plan, path]);
  return (
    <dialog ref={dialog} onClose={close} aria-label={card.title}>
      <form method="dialog">
        <textarea ref={title} aria-label="Title" rows={1}
          onKeyDown={(event) => event.key === "Enter" && !event.nativeEvent.isComposing && (event.preventDefault(), dialog.current!.close())} />
        <label>Description<textarea ref={field} rows={8} /></label>
        <footer>
          <select aria-label="Column" value={card.column} onChange={(event) => place(plan, card.id, event.target.value)}>
            {columns.map((each) => <option key={each}>{each}</option>)}
          </select>
          <button type="button" onClick={() => (plan.delete(path_of(plan, card.id)), close())}>Delete</button>
          <button className="primary">Close</button>
        </footer>
      </form>
    </dialog>
  );
}
