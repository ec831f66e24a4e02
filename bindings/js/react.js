// SPDX-License-Identifier: BSL-1.0
// Hooks for React. react.d.ts describes them.
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from "react";
import { open } from "hearsay/replica";

/** @type {(source: EventTarget | undefined, type: string, read: () => any) => any} */
function useEvents(source, type, read) {
  const subscribe = useCallback((/** @type {() => void} */ listener) => {
    source?.addEventListener(type, listener);
    return () => source?.removeEventListener(type, listener);
  }, [source, type]);
  return useSyncExternalStore(subscribe, read, read);
}

/** @param {(EventTarget & { value: unknown }) | undefined} object */
export const useValue = (object) => useEvents(object, "change", () => object?.value);

/** @param {import("./replica.js").Space | undefined} space */
export const useStatus = (space) => useEvents(space, "status", () => space?.status);

/**
 * The components that are mounted for each space, the latest one last. All share the space, and only these get new tokens.
 * @type {Map<string, { token: import("./replica.js").Options["token"] }[]>}
 */
const mounted = new Map();

/** @type {typeof import("./react.js").useSpace} */
export function useSpace(name, options = {}) {
  const key = JSON.stringify([name, options.user, options.server]);
  const [state, set_state] = useState(/** @type {{ key?: string, space?: import("./replica.js").Space, error?: Error }} */ ({}));
  const component = useRef({ token: options.token });
  useEffect(() => {
    if (name === undefined || name === null) return undefined;
    const unmount = new AbortController(), { signal } = unmount;
    const own = component.current = { token: options.token };  // a token for the next space would not do for this one
    mounted.set(key, [...mounted.get(key) ?? [], own]);
    const latest = () => {
      const { token = "" } = mounted.get(key)?.filter((each) => each.token !== undefined).at(-1) ?? own;
      return typeof token === "function" ? token() : token;
    };
    const opening = open(name, { ...options, token: options.token === undefined ? undefined : latest });
    const fail = (/** @type {Error} */ error) => signal.aborted || set_state({ key, error: error.name === "Discarded" ? undefined : error });
    opening.then((space) => {
      space.addEventListener("close", ({ detail }) => fail(detail), { signal });
      if (!signal.aborted) set_state({ key, space });
    }, fail);
    return () => {
      unmount.abort();
      component.current = { token: undefined };
      const others = mounted.get(key)?.filter((each) => each !== own) ?? [];
      others.length === 0 ? mounted.delete(key) : mounted.set(key, others);
      set_state({});
      opening.then((space) => space.close()).catch(() => {});  // a space with unsaved changes stays open, and keeps trying
    };
  }, [key]);
  useEffect(() => { component.current.token = options.token; });
  if (state.key === key && state.error) throw state.error;
  return state.key === key ? state.space : undefined;
}
