// SPDX-License-Identifier: Apache-2.0
/** A breadth-first search through every order of events. @format */
import { createHash } from "node:crypto";

/**
 * @param {object} model its worlds have a `trail`. Their parts are replaced and never changed, so a shallow copy is a branch.
 * @param {(world: object) => void} model.enter makes this the world that the events read and change
 * @param {Record<string, [() => unknown, () => unknown]>} model.events each has a condition and an action
 * @param {() => void} model.advance runs after each event, and throws if an invariant is broken
 * @param {(world: object) => string} model.keyOf
 * @param {object} first
 * @param {number} depth
 * @returns {number} how many states there are within `depth` events
 */
export function exploreEveryOrder({ enter, events, advance, keyOf }, first, depth) {
  const known = new Set();
  let frontier = [first];
  for (let level = 1; level <= depth; level++) {
    const next = [];
    for (const from of frontier) {
      for (const [name, [isPossible, happen]] of Object.entries(events)) {
        enter(from);
        if (!isPossible()) continue;
        const world = { ...from, trail: `${from.trail} ${name}` };
        enter(world);
        happen();
        advance();
        const count = known.size;
        known.add(createHash("sha1").update(keyOf(world)).digest("latin1"));
        if (known.size > count && level < depth) next.push(world);
      }
    }
    frontier = next;
  }
  return known.size;
}
