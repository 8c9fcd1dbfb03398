// SPDX-License-Identifier: Apache-2.0
/** `holdLock` for `await using`: `import { holdLock } from "rtm-locks/using"`. It is a separate module, because few apps need it. */
import { ignore } from "./base/promises.js";

/** Calls `withLock` with a function that waits until the grant is disposed. @type {typeof import("./using.js").holdLock} */
export const holdLock = (rtm, lock) =>
  new Promise((resolve, reject) => {
    const work = (/** @type {import("./rtm-locks.js").Grant} */ grant) =>
      new Promise((end) => resolve({ ...grant, [Symbol.asyncDispose]: () => (end(undefined), ended) }));
    // `reject` has no effect after the grant, so losing the lock does not make the disposal throw. A refused release does.
    const ended = rtm.lock.withLock(lock, work).then(ignore, (error) => {
      if (error?.operation === "RTMReleaseLockOperation") throw error;
      reject(error);
    });
  });
