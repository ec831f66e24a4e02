// SPDX-License-Identifier: BSL-1.0
// Hooks for the spaces of `hearsay/replica`. docs/guide/javascript.md has an example.
import type { Options, Space, Status } from "./replica.js";

/**
 * Opens a space while the component is mounted. Returns undefined until it is open, on the server, without a name, and after `discard` in any
 * tab. Opens it again when the name, the user or the server changes. A failure of `open`, and any other end of the space, go to the next error boundary.
 * Of the mounted components with the same space, the latest one gives the token.
 */
export function useSpace(name: string | null | undefined, options?: Options): Space | undefined;

/** The `value` of an object or a presence. The component renders again when it changes. */
export function useValue<Value>(object: EventTarget & { readonly value: Value }): Value;
export function useValue<Value>(object: (EventTarget & { readonly value: Value }) | undefined): Value | undefined;

/** The `status` of a space. The component renders again when it changes. */
export function useStatus(space: Space): Status;
export function useStatus(space: Space | undefined): Status | undefined;
