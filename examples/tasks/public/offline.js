// SPDX-License-Identifier: BSL-1.0
// The service worker, which keeps the files of the page. hearsay keeps the data.
// @ts-nocheck: the types of a service worker do not mix with those of a page.
addEventListener("install", (event) => event.waitUntil((async () => {
  const built = Object.values(await (await fetch("/manifest.json")).json());
  const files = built.flatMap(({ file, css = [], assets = [] }) => [file, ...css, ...assets]);
  await (await caches.open("app")).addAll(["/", ...new Set(files)]);
})()));

addEventListener("fetch", (event) => event.request.method === "GET" && event.respondWith((async () => {
  const cache = await caches.open("app"), kept = await cache.match(event.request);
  if (kept && event.request.url.includes("/assets/")) return kept;  // these names change with the content
  const fresh = await fetch(event.request, kept && { signal: AbortSignal.timeout(2000) }).catch(() => undefined);  // a network can hang
  const stored = fresh?.ok && cache.put(event.request, fresh.clone()).then(() => true, () => false);
  event.waitUntil(stored);
  return kept && !await stored ? kept : fresh ?? Response.error();
})()));
