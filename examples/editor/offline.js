// SPDX-License-Identifier: BSL-1.0
// The service worker, which keeps the files of the page. hearsay keeps the data.
// @ts-nocheck: the types of a service worker do not mix with those of a page.
const files = ["./", "main.js", "style.css", "replica.wasm"];
addEventListener("install", (event) => event.waitUntil(caches.open("editor").then((cache) => cache.addAll(files))));

addEventListener("fetch", (event) => event.respondWith((async () => {
  const [cache, fresh] = [await caches.open("editor"), await fetch(event.request).catch(() => undefined)];
  if (fresh?.ok) event.waitUntil(cache.put(event.request, fresh.clone()));
  return fresh ?? await cache.match(event.request) ?? Response.error();
})()));
