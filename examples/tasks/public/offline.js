// SPDX-License-Identifier: BSL-1.0
// The service worker, which keeps the files of the page. hearsay keeps the data.
// @ts-nocheck: the types of a service worker do not mix with those of a page.
addEventListener("install", (event) => event.waitUntil((async () => {
  const built = Object.values(await (await fetch("/manifest.json")).json());
  const files = built.flatMap(({ file, css = [], assets = [] }) => [file, ...css, ...assets]);
  await (await caches.open("app")).addAll(["/", ...new Set(files)]);
})()));

addEventListener("fetch", (event) => event.request.method === "GET" && event.respondWith((async () => {
  const [cache, fresh] = [await caches.open("app"), await fetch(event.request).catch(() => undefined)];
  if (fresh?.ok) event.waitUntil(cache.put(event.request, fresh.clone()));
  return fresh?.ok ? fresh : await cache.match(event.request) ?? fresh ?? Response.error();
})()));
