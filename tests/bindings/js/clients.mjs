// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Replicas in this process.
import { open as open_today } from "hearsay/replica";
import WebSocket from "ws";
import { token } from "./support.mjs";

/** Opens the space "list" until the end of a test. */
export async function client(test, servers, user, { access = "write", open = open_today, ...options } = {}) {
  const remote = servers && { server: [servers].flat().map((each) => each.url), token: () => token(user, "list", access), WebSocket };
  const space = await open("list", { user, ...remote, ...options });
  const ended = events(space, "close");
  test.after(() => ended.length === 0 && space.discard());
  return space;
}

/** The details of the events of a type, from now on. */
export function events(target, type = "change") {
  const all = [];
  return target.addEventListener(type, (event) => all.push(event.detail)), all;
}
