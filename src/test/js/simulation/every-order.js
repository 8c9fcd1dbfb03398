// SPDX-License-Identifier: Apache-2.0
/** A breadth-first search through every order of events. @format */
import { hash } from "node:crypto";

/**
 * @param {object} model its worlds have a `trail`. Their parts are replaced and never changed, so a shallow copy is a branch.
 * @param {(world: object) => void} model.enter makes this the world that the events read and change
 * @param {Record<string, [() => unknown, () => unknown]>} model.events each has a condition and an action
 * @param {() => void} model.advance runs after each event, and throws if an invariant is broken
 * @param {() => string} model.keyOf is the same for worlds that have the same future
 * @param {object} first
 * @param {number} depth
 * @returns {number} how many events it has run
 */
export function exploreEveryOrder({ enter, events, advance, keyOf }, first, depth) {
  const known = new Set();
  const choices = Object.entries(events);
  let count = 0;
  let frontier = [first];
  for (let level = 1; level <= depth; level++) {
    const next = [];
    for (const from of frontier) {
      for (const [name, [isPossible, happen]] of choices) {
        enter(from);
        if (!isPossible()) continue;
        const world = { ...from, trail: `${from.trail} ${name}` };
        enter(world);
        happen();
        advance();
        count++;
        // Most worlds are on the last level. Nothing follows them, so they need no key.
        if (level === depth) continue;
        const { size } = known;
        known.add(hash("sha1", keyOf(), "latin1"));
        if (known.size > size) next.push(world);
      }
    }
    frontier = next;
  }
  return count;
}
