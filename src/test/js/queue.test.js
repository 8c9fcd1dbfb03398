// SPDX-License-Identifier: Apache-2.0
/**
 * The indexed queue answers like a sorted array.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Queue, bySerial } from "../../main/js/base/queue.js";

test("queue_answersLikeASortedArray_whileItGrowsAndShrinks", () => {
  const items = Array.from({ length: 23 }, (_, serial) => ({ serial, colour: 0 }));
  const kinds = [0, 1, 2].map((colour) => (item) => item.colour === colour);
  const queue = new Queue(bySerial);
  const members = new Set();
  for (let step = 1, state = 1; step < 5000; step++) {
    state = (state * 48271) % (2 ** 31 - 1);
    const item = items[state % items.length];
    const isGrowing = step % 200 < 100;
    if (state % 5 < 2) {
      item.colour = state % 3;
      queue.update(item);
    } else for (const each of [queue, members]) each[isGrowing ? "add" : "delete"](item);
    const kind = kinds[step % 3];
    const expected = [...members].sort(bySerial).filter(kind);
    const isLater = ({ serial }) => serial > item.serial;
    assert.deepEqual([queue.size, queue.list(kind), queue.find(kind, isLater)], [members.size, expected, expected.find(isLater)]);
  }
});
