// SPDX-License-Identifier: Apache-2.0
/**
 * Records who is using the page: the user of its newest client. It is global, because the client and the handle are separate bundles.
 * @format
 */

const KEY = Symbol.for("rtm-locks.pageUser");

/** @returns {{ userId?: string, listeners: Set<() => void> }} */
export const pageUser = () => (Object(globalThis)[KEY] ??= { listeners: new Set() });

/** @param {string} userId */
export function notePageUser(userId) {
  const page = pageUser();
  if (page.userId === userId) return;
  page.userId = userId;
  // A client may be created during a render, where the app's listeners must not run.
  for (const listener of page.listeners) queueMicrotask(listener);
}
