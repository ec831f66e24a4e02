// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// node clients.mjs PORT PORT PORT: sessions, a rate limiter and a leaderboard on three servers, in RESP3.
import assert from "node:assert/strict";
import { once } from "node:events";
import process from "node:process";
import { RedisStore } from "connect-redis";
import express from "express";
import session from "express-session";
import Redis from "ioredis";
import { createClient } from "redis";
import { until } from "../../fixtures/support.mjs";

const host = "127.0.0.1";
const sites = await Promise.all(process.argv.slice(2).map(Number).map(async (port) => {
  const client = await createClient({ socket: { host, port }, RESP: 3 }).connect();
  const web = express()
    .use(session({ store: new RedisStore({ client }), secret: "test", resave: false, saveUninitialized: false }))
    .get("/login", (request, response) => response.send((request.session.user = "ada")))
    .get("/logout", (request, response) => request.session.destroy(() => response.send("")))
    .get("/", (request, response) => response.send(request.session.user ?? "nobody"))
    .listen(0, host);
  await once(web, "listening");
  return { client, io: new Redis({ host, port }), url: `http://${host}:${web.address().port}` };
}));

async function everywhere(look, wanted) {
  for (const site of sites) await until(() => look(site), wanted);
}

const headers = { cookie: (await fetch(`${sites[0].url}/login`)).headers.get("set-cookie").split(";")[0] };
const user = async ({ url }) => (await fetch(url, { headers })).text();
await everywhere(user, "ada");
await fetch(`${sites[1].url}/logout`, { headers });
await everywhere(user, "nobody");

await Promise.all(sites.map(async ({ io, client }, number) => {
  for (let i = 0; i < 100; ++i) {
    await io.multi().set("requests", 0, "EX", 600, "NX").incrby("requests", 1).pttl("requests").exec();
    assert.equal(typeof (await client.zIncrBy("board", number + 1, `player ${i % 2 ? number : 0}`)), "number");
  }
}));
await everywhere(({ io }) => io.get("requests"), "300");
await everywhere(async ({ client }) => (await client.zRangeWithScores("board", 0, -1)).map((each) => each.score), [100, 150, 350]);

await sites[0].client.sAdd("set", ["a", "b", "c"]);
await sites[0].client.sendCommand(["SPOP", "set", "2"]); // answers with a set of RESP3
await everywhere(({ io }) => io.scard("set"), 1);
process.exit(0);
