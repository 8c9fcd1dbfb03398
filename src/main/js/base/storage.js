// SPDX-License-Identifier: Apache-2.0

/**
 * Runs code that uses a browser's storage, which may be missing, full or forbidden, or contain anything.
 * @template T
 * @param {() => T} run
 * @returns {T | undefined} nothing if it throws
 */
export const tryTo = (run) => {
  try {
    return run();
  } catch {}
};

/** The tab's `sessionStorage`, if there is a tab. That of Node.js is left alone, because all requests of a server would share it. */
export function tabStorage() {
  const storage = tryTo(() => sessionStorage);
  const isOfProcess = !globalThis.document && typeof Storage === "function" && storage instanceof Storage;
  return isOfProcess ? undefined : storage;
}

/** Whether this page is in an iframe, where it shares `sessionStorage` with the tab's other pages of the same origin. */
export const isInFrame = () => !!globalThis.window && globalThis.window !== globalThis.window.top;

/** @param {Storage | undefined} storage */
export const keysIn = (storage) => (storage ? Array.from({ length: storage.length }, (_, i) => `${storage.key(i)}`) : []);
