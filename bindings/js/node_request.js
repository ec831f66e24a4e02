// SPDX-License-Identifier: BSL-1.0
// One HTTP request to a node; see hearsay.js.

/** @typedef {{ status: number, message: string, object?: string }} Delay Why something has to wait. The status 0 means no answer. */

/** 64 random bits. */
export const new_id = () => Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, "0")).join("");

/** @type {Delay} */
export const silence = { status: 0, message: "The node does not answer." };

/**
 * Reads an answer of the node, or of a gateway in front of it. `answer` is empty unless the body is a JSON object.
 * @param {Response} response
 * @returns {Promise<Delay & { ok: boolean, answer: any }>}
 */
export async function outcome_of(response) {
  const status = response.type === "opaqueredirect" ? 302 : response.status;
  const body = await response.text();
  let answer;
  try {
    answer = JSON.parse(body);
  } catch {
    // such as a page of HTML
  }
  const ok = response.ok && answer !== undefined;
  const message = typeof answer?.error === "string" ? answer.error : `A server in front of the node answers with the status ${status}.`;
  return { ok, status, message, answer: ok ? answer : answer ?? {} };
}

/**
 * Sends a request once. Waits for 10 seconds, and for one more with each 20,000 characters, since a browser does not tell how much of
 * a request has left. A slower line needs more `patience`, which multiplies that time.
 * @param {string} address
 * @param {string} body
 * @returns {Promise<Delay & { ok: boolean, answer: any, late?: boolean }>}
 */
export async function post(address, body, patience = 1) {
  const end = new AbortController();
  const alarm = setTimeout(() => end.abort(), (10_000 + body.length / 20) * patience);
  try {
    const headers = { "Content-Type": "application/json" };
    return await outcome_of(await fetch(address + "ask", { method: "POST", headers, body, redirect: "manual", signal: end.signal }));
  } catch {
    return { ...silence, ok: false, answer: {}, late: end.signal.aborted };
  } finally {
    clearTimeout(alarm);
  }
}
