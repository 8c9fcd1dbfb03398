// SPDX-License-Identifier: Apache-2.0
/** A lock that ends with its block: `import { holdLock } from "rtm-locks/using"`. A module of its own, because few apps need it. */
import { ignore } from "./base/promises.js";

/** A `withLock` whose function ends with the block. @type {typeof import("./using.js").holdLock} */
export const holdLock = (rtm, lock) =>
  new Promise((resolve, reject) => {
    const work = (/** @type {import("./rtm-locks.js").Grant} */ grant) =>
      new Promise((end) => resolve({ ...grant, [Symbol.asyncDispose]: () => (end(undefined), ended) }));
    // A lock that is lost later is no error of the block.
    const ended = rtm.lock.withLock(lock, work).then(ignore, reject);
  });
