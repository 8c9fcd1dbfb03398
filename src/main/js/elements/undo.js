// SPDX-License-Identifier: Apache-2.0
/** Lets the user take back the discarding of drafts, the latest first, until a minute after the last one. @format */

const UNDO_MS = 60_000;

/** @param {() => void} onExpiry */
export function createUndoStack(onExpiry) {
  /** @type {(() => void)[]} */
  let undos = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  function clear() {
    clearTimeout(timer);
    undos = [];
  }

  return {
    clear,
    hasAny: () => undos.length > 0,
    undo: () => undos.pop()?.(),

    /** @param {() => void} undo */
    add(undo) {
      undos.push(undo);
      clearTimeout(timer);
      timer = setTimeout(() => {
        clear();
        onExpiry();
      }, UNDO_MS);
    },
  };
}
