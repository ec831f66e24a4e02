// SPDX-License-Identifier: BSL-1.0

/** The TTL in the options of a write. A misspelled option would make an entry that never ends. @param {{ lifetime?: number }} [options] */
export function lifetime_in(options) {
  if (typeof options === "number") throw new TypeError(`the lifetime is an option: write { lifetime: ${options} }, in milliseconds`);
  const names = typeof options === "object" && options !== null && !("lifetime" in options) ? Object.keys(options) : [];
  if (names.length !== 0) throw new TypeError(`there is no option '${names[0]}'; the only option is lifetime, in milliseconds`);
  return options?.lifetime;
}
