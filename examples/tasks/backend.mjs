// SPDX-License-Identifier: BSL-1.0
// backend.mjs SITE KEY PORT SERVER...: serves the page, checks passwords, and makes tokens for the sync servers. It never sees a card.
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import express from "express";
import jwt from "jsonwebtoken";

const [site, key_file, port, ...servers] = process.argv.slice(2), key = readFileSync(key_file);
const teams = new Map([["ann", "design"], ["bob", "design"], ["carol", "platform"], ["dan", "platform"]]);
/** @type {Map<string | undefined, string>} users by their cookies */
const sessions = new Map();
/** @param {import("express").Request} request */
const cookie_of = (request) => request.headers.cookie?.match(/\btasks=([\w-]+)/)?.[1];

const app = express().use(express.static(site), express.json({ type: () => true }));
app.post("/api/login", ({ body }, response) => {
  const user = String(body?.user).trim().toLowerCase(), cookie = randomUUID();
  if (!teams.has(user) || body.password !== "demo") return response.sendStatus(401);
  sessions.set(cookie, user);
  response.cookie("tasks", cookie, { httpOnly: true, sameSite: "strict" });
  response.json({ user, name: user[0].toUpperCase() + user.slice(1), team: teams.get(user), servers });
});
app.post("/api/logout", (request, response) => response.json(sessions.delete(cookie_of(request))));
app.post("/api/token", (request, response) => {
  const user = sessions.get(cookie_of(request));
  if (!user) return response.sendStatus(401);
  response.send(jwt.sign({ sub: user, aud: "tasks", space: `team/${teams.get(user)}`, access: "write" }, key, { algorithm: "ES256", expiresIn: 600 }));
});
app.listen(Number(port), "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`The board is at http://localhost:${port}`);
});
