// SPDX-License-Identifier: Apache-2.0
// Calls every operation of the HTTP API through client.ts, which GeneratedClientTest generates from a node's OpenAPI description.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import * as generated from "./client.ts";

const [baseUrl, token] = process.argv.slice(2);
Object.assign(generated.defaults, { baseUrl, headers: { Authorization: `Bearer ${token}` } });
const unused = new Set(Object.keys(generated).filter((name) => typeof generated[name] === "function"));
const channel = "hall/ä 1?";

function call(operation, parameters) {
  unused.delete(operation);
  return generated[operation]({ channel, ...parameters });
}

for (const lockName of ["s1", "s2"]) assert.equal((await call("setLock", { lockName, lockSettings: { ttl: 30 } })).ttl, 30);

const request = { idempotencyKey: "order-1", leaseRequest: { lockNames: ["s1", "s2"], seconds: 60, for: "alice" } };
const { id: leaseId, expiresAt } = await call("takeLease", request);
assert.equal((await call("takeLease", request)).id, leaseId);
const second = await call("takeLease", { leaseRequest: { lockName: "s1", seconds: 60 } }).catch((error) => error);
assert.deepEqual([second.status, second.data.owner], [409, "alice"]);
assert.ok((await call("extendLease", { leaseId, extension: { seconds: 600 } })).expiresAt > expiresAt);
assert.equal((await call("getLease", { leaseId })).intact, true);
assert.deepEqual((await call("listLocks", { name: ["s1", "s2"] })).locks.map((lock) => lock.owner), ["alice", "alice"]);
await call("commitLease", { leaseId, commit: { storage: [{ key: "sold", value: "s1 s2" }] } });
assert.equal((await call("getLock", { lockName: "s1", withQueue: true })).owner, "");

await call("writeStorage", { write: { data: [{ key: "open", value: "yes" }] } });
await call("removeFromStorage", { removal: { data: [{ key: "sold" }] } });
assert.deepEqual(Object.keys((await call("readStorage")).metadata), ["open"]);

const take = (user) => call("takeLease", { leaseRequest: { lockName: "s1", seconds: 60, for: user } });
await call("endLease", { leaseId: (await take("bob")).id });
await take("carol");
assert.equal((await call("revokeLock", { lockName: "s1", revocation: { reason: "support" } })).owner, "carol");
await take("mallory");
await call("signOut", { userId: "mallory", signOut: { banSeconds: 60 } });
await call("removeLock", { lockName: "s1", onlyIfFree: true });

assert.equal((await call("readJournal", { lock: "s1" })).events.length, 8);
const { holds } = await call("listHolds", { lock: "s1", $from: "2020-01-01T00:00:00Z" });
const ends = holds.map((hold) => `${hold.owner} ${hold.cause}`);
assert.deepEqual(ends, ["alice COMMITTED", "bob RELEASED", "carol REVOKED", "mallory REVOKED"]);

const stage = { lockName: "stage" };
const waiters = async () => (await call("getLock", { ...stage, withQueue: true })).queue?.map(({ userId }) => userId) ?? [];
await call("setLock", { ...stage, lockSettings: { moderated: true } });
const hands = [];
for (const user of ["alice", "bob"]) {
  hands.push(call("takeLease", { leaseRequest: { ...stage, seconds: 60, waitMs: 20_000, for: user } }).catch((error) => error.data));
  while (!(await waiters()).includes(user)) await setTimeout(10);
}
assert.equal((await call("moveWaiter", { ...stage, move: { userId: "bob", position: 1 } })).position, 1);
assert.equal((await call("admitWaiter", { ...stage, admission: { userId: "bob" } })).owner, "bob");
assert.equal((await call("dropWaiter", { ...stage, drop: { all: true } })).dropped, 1);
const [dropped, admitted] = await Promise.all(hands);
assert.deepEqual([dropped.cause, admitted.owner], ["DROPPED", "bob"]);
assert.equal((await call("removeChannel")).removedLocks, 2);

console.log(`operations that were not called: ${unused.size}`);
