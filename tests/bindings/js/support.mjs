// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Real servers, a backend that makes their tokens, and seeded random numbers. See run.
import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { free_port, kill, running, start, until } from "../../fixtures/support.mjs";

export { free_port, kill, start, until };
export const effort = Number(process.env.HEARSAY_EFFORT ?? 100);
export const scaled = (full) => Math.max(1, Math.floor((full * effort) / 100));
export const folder = () => mkdtempSync(`${tmpdir()}/t`);
/** The id of the writer in the stable path of an element. */
export const writer_in = (path) => /~@([\da-f]+)/.exec(path)[1];

/** The seeds of a test. HEARSAY_SEED replays one. */
export const seeds = (count) => (process.env.HEARSAY_SEED ? [Number(process.env.HEARSAY_SEED)]
  : Array.from({ length: count }, (_, index) => Number(process.env.HEARSAY_NEW_SEEDS ?? 1) + index));
/** Returns a function that draws a number below its argument. */
export function random(seed) {
  return (end) => {
    let bits = Math.imul((seed = (seed + 0x6d2b79f5) | 0) ^ (seed >>> 15), seed | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) % end;
  };
}

const keys = generateKeyPairSync("ec", { namedCurve: "P-256" }), home = folder();
writeFileSync(`${home}/public.pem`, keys.publicKey.export({ type: "spki", format: "pem" }));

export function token(sub, space, access = "write", seconds = 600, later = 0) {
  const iat = (performance.timeOrigin + performance.now()) / 1000 + later;  // tests change Date.now
  const signed = [{ alg: "ES256" }, { sub, aud: "eu", iat, exp: iat + seconds, space, access }].map((each) => Buffer.from(JSON.stringify(each)).toString("base64url")).join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), { key: keys.privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}
writeFileSync(`${home}/admin.jwt`, token("second", "*", "admin", 86_400));

export const listens = (port) => new Promise((done) => {
  const socket = connect(port, "127.0.0.1", () => (socket.destroy(), done(true))).on("error", () => done(false));
});

export const server = (...options) => server_with({}, ...options);

/** A server of another release, or on a data folder that exists. */
export async function server_with({ program = process.env.SERVER, data = folder() }, ...options) {
  const port = await free_port();
  const words = ["--data-dir", data, "--listen", port, ...options.includes("--dev") ? [] : ["--token-key", `${home}/public.pem`, "--audience", "eu"], ...options];
  return {
    url: `ws://127.0.0.1:${port}/sync`,
    async start(env) {
      if (running.has(this.process)) return this;
      this.process = start(program, words, { stdio: "ignore", env: { ...process.env, ...env } });
      this.process.unref();
      return await until(() => listens(port)), this;
    },
    kill() { return kill(this.process); },
    follower(setup = {}, ...more) { return server_with(setup, "--follow", this.url, "--token-file", `${home}/admin.jwt`, ...more); },
    async ask(method, path, bearer = token("backend", "*", "admin")) {
      const headers = { authorization: `Bearer ${bearer}` };
      return (await fetch(`http://127.0.0.1:${port}${path}`, { method, headers })).json();
    },
    /** As the disk has it. */
    async value(space, name) { return (await this.ask("GET", `/spaces/${space}`)).objects?.find((each) => each.name === name)?.value; },
  }.start();
}
