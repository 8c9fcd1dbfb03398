// SPDX-License-Identifier: Apache-2.0
/** The decoder of packed frames. `PackedListTest` also runs it on what the service writes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { unpack } from "../../main/js/transport/packed.js";

test("an ordinary frame stays as it is", () => {
  const frame = { id: 1, errorCode: 0 };
  assert.equal(unpack(frame)[0], frame);
  assert.equal(unpack(frame).length, 1);
});

test("a batch gives its events in order", () => {
  const each = { lockName: ["0seat-12", "67"], owner: ["0alice", "0bob"], publisher: "owner", seq: [12, 1] };
  assert.deepEqual(unpack({ event: "batch", packed: { groups: [{ count: 2, same: { event: "lock" }, each }] } }), [
    { event: "lock", lockName: "seat-12", owner: "alice", publisher: "alice", seq: 12 },
    { event: "lock", lockName: "seat-17", owner: "bob", publisher: "bob", seq: 13 },
  ]);
});

test("a snapshot gets its locks from the groups, in the given order", () => {
  const groups = [
    { count: 2, same: { owner: "" }, each: { lockName: ["0a1", "13"] } },
    { count: 1, same: { lockName: "a2", owner: "alice" }, each: { holders: [[{ userId: "alice" }]] } },
  ];
  const snapshot = [
    { lockName: "a1", owner: "" },
    { lockName: "a2", owner: "alice", holders: [{ userId: "alice" }] },
    { lockName: "a3", owner: "" },
  ];
  assert.deepEqual(unpack({ event: "lock", seq: 3, packed: { groups, order: [0, 1, 0] } }), [{ event: "lock", seq: 3, snapshot }]);
  assert.deepEqual(unpack({ event: "lock", packed: { groups: [] } }), [{ event: "lock", snapshot: [] }]);
});
