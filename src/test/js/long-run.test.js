// SPDX-License-Identifier: Apache-2.0
/** A client that works through jobs on ever new names keeps nothing of them. */
import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { getHeapSnapshot } from "node:v8";
import { lockHandle } from "../../main/js/handle.js";
import { lockStore, viewersStore } from "../../main/js/hooks/lock-stores.js";
import { inMemory } from "./support/in-memory.js";
import { testSize } from "./support/test-size.js";

const ROUNDS = testSize(20, 200);
/** For `changedHands`, a client remembers the fencing tokens of so many recent locks. */
const RECENT_LOCKS = 200;
const ignore = () => {};

/** Marks where the search begins. */
class ClientsUnderTest {
  constructor(...clients) {
    this.clients = clients;
  }
}

/** The matching strings that the clients keep alive, also in closures. The search stops at the service and at the global object. */
async function retainedStrings(pattern) {
  const { snapshot: { meta }, nodes, edges, strings } = await json(getHeapSnapshot());
  const [nodeSize, edgeSize] = [meta.node_fields.length, meta.edge_fields.length];
  const typeOf = (node) => meta.node_types[0][nodes[node]];
  const nameOf = (node) => strings[nodes[node + 1]];
  const firstEdges = [0];
  const reached = new Set();
  for (let node = 0; node < nodes.length; node += nodeSize) {
    firstEdges.push(firstEdges.at(-1) + edgeSize * nodes[node + meta.node_fields.indexOf("edge_count")]);
    if (typeOf(node) === "object" && nameOf(node) === ClientsUnderTest.name) reached.add(node);
  }
  for (const node of reached) {
    if (typeOf(node) === "code" || /^(Service|Session|FakeTimers|global|system \/ NativeContext)\b/.test(nameOf(node))) continue;
    for (let edge = firstEdges[node / nodeSize]; edge < firstEdges[node / nodeSize + 1]; edge += edgeSize)
      if (meta.edge_types[0][edges[edge]] !== "weak") reached.add(edges[edge + 2]);
  }
  return [...reached].filter((node) => typeOf(node) === "string").map(nameOf).filter((text) => pattern.test(text));
}

function jobsOf({ service, advance, alice, bob }) {
  const briefly = async (end) => (await advance(0), end());
  return {
    task: (lock) => alice.lock.withLock({ ...lock, maxHoldSeconds: 60 }, ignore),
    several: (lock) => alice.lock.withLock({ ...lock, lockNames: [lock.lockName, "other"] }, ignore),
    commit: async (lock) => alice.lock.commitLock({ ...(await alice.lock.acquireLock(lock)), then: "remove" }),
    revoked: (lock) => alice.lock.acquireLock(lock).then(() => service.revoke(lock)),
    expired: (lock) => alice.lock.acquireLock({ ...lock, maxHoldSeconds: 1 }),
    async wantedDuringRelease(lock) {
      const grant = await alice.lock.acquireLock({ ...lock, onWanted: ignore });
      await Promise.all([bob.lock.withLock(lock, ignore), alice.lock.releaseLock(grant)]);
    },
    subscription: ({ channel }) => alice.subscribe(channel).then(() => alice.unsubscribe(channel)),
    refusedSteal({ channel, lockName }) {
      for (const op of ["acquireLock", "removeLock", "acquireLock"]) service.refuseNext(op, -14010);
      return assert.rejects(alice.locks(channel).request(lockName, { steal: true }, ignore));
    },
    async refusedWatch(lock) {
      service.refuseNext("subscribe", -14010);
      const end = alice.lock.watchOwners(lock, ignore, ignore);
      queueMicrotask(end);
    },
    owner: (lock) => briefly(alice.lock.owner(lock).subscribe(ignore)),
    keepLock: (lock) => briefly(alice.lock.keepLock(lock, ignore)),
    hook: (lock) => briefly(lockStore(alice, lock).subscribe(ignore)),
    viewers: (lock) => briefly(viewersStore(alice, lock).subscribe(ignore)),
    async handle(lock) {
      const handle = lockHandle(alice, { ...lock, load: () => ({ value: 1 }), save: ignore });
      await handle.acquire();
      handle.edit(2);
      handle.update(null);
    },
  };
}

test("jobsOnNewNames_leaveNothingInTheClient_andNoSubscription", inMemory(async (world) => {
  const { alice, bob, advance, sent } = world;
  const { clients } = (world.root = new ClientsUnderTest(alice, bob));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [kind, job] of Object.entries(jobsOf(world))) {
      const name = ["job", round, kind].join("-");
      await job({ channel: name, lockName: name, create: true });
      await advance(10);
    }
  }
  for (const rtm of clients)
    for (let i = 0; i < RECENT_LOCKS; i++) await rtm.lock.withLock({ channel: "recent", lockName: i, create: true }, ignore);
  await advance(10_000);
  // The limit is one subscription, so none is left. This name also shows that the search sees into the client.
  await alice.subscribe(["job", 0, "running"].join("-"));
  sent.length = 0;

  const kinds = (await retainedStrings(/job-\d/)).map((text) => /job-\d+-(\w+)/.exec(text)[1]);
  assert.deepEqual([...new Set(kinds)], ["running"]);
}, { settings: { "limits.subscriptionsPerSession": 1 } }));
