// SPDX-License-Identifier: Apache-2.0
/**
 * What is measured. A scenario prepares its state, has the client make one batch of calls, and checks the results and the state.
 * @format
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { times } from "./inputs.js";
import { PRUNABLE } from "./node.js";

/**
 * @typedef {Partial<import("./clients/agent.js").Call>[]} Calls
 *
 * @typedef {object} Trial
 * @property {number} size
 * @property {import("./fixture.js").Fixture} fixture
 * @property {<T>(calls: T[]) => T[]} some the calls that this client makes: a command makes only the first
 * @property {(operation: string, calls: Calls) => Promise<unknown>} prepare has the client make calls that are not measured
 * @property {(calls: Calls, trigger?: Trigger) => Promise<unknown[]>} measure
 *
 * @typedef {object} Trigger for calls that wait for something. They are started before the measurement.
 * @property {() => Promise<unknown>} [isReady] resolves once they wait
 * @property {() => Promise<unknown>} fire
 *
 * @typedef {object} Scenario
 * @property {string} name
 * @property {string} operation
 * @property {string} [needs] a further operation that the client must have
 * @property {number} [callsAtOnce] at most
 * @property {number} size the usual one
 * @property {string} unit what the size counts
 * @property {(trial: Trial) => Promise<number>} run resolves to the amount of work: the calls, or the entries that they return or remove
 */

const READS = 20;
const SMALL_CALLS = 200;
const LOCKS_PER_CHANNEL = 10;
const DEFAULT_TTL = 10;
const LISTED_OWNERS_MAX = 100;
/** A client sends a host's changes of one lock one after the other, and the timeout of a call includes the wait for its turn. */
const HOST_CALLS_AT_ONCE = 20;
const EVERYTHING = [{ match: "*" }];

/** @param {unknown[]} results @param {unknown} expected */
function assertAll(results, expected) {
  for (const result of results) assert.equal(result, expected);
  return results.length;
}

/** @param {unknown[]} results */
function assertTokens(results) {
  for (const token of results) assert.ok(Number(token) > 0, `${token} is not a fencing token`);
  return results.length;
}

/** @param {Trial} trial @param {{ channel: string, key: string, value: string }[]} writes in any order */
async function assertStored({ fixture }, writes) {
  const { metadata } = await fixture.rtm.storage.getChannelMetadata({ channel: writes[0].channel });
  const stored = writes.filter(({ key, value }) => metadata[key]?.value === value);
  assert.equal(stored.length, new Set(writes.map(({ key }) => key)).size);
  return writes.length;
}

/** @param {Trial} trial */
async function ownLocks({ fixture, size, prepare }) {
  const locks = await fixture.freeLocks(size);
  await prepare("acquireLock", locks);
  return locks;
}

/** Repeats a call that returns as many entries as the size. @param {Trial} trial @param {Calls[0]} call */
async function readAll({ size, some, measure }, call) {
  return size * assertAll(await measure(some(times(READS, () => call))), size);
}

/** @param {Trial} trial */
async function storageWrites({ fixture, size }) {
  const { channel, keys } = await fixture.storage(size);
  return times(SMALL_CALLS, () => ({ channel, key: fixture.inputs.oneOf(keys), value: fixture.inputs.name() }));
}

/** @param {Trial} trial @param {number} perChannel @param {number} unusedMs */
async function prune({ fixture, size, measure }, perChannel, unusedMs) {
  const [lock] = await fixture.freeLocks(size, perChannel, PRUNABLE.prefix);
  await sleep(unusedMs);
  assertAll(await measure(EVERYTHING), size);
  assert.equal((await fixture.census(lock)).locks, 0);
  return size;
}

/**
 * @param {number} size
 * @param {string} unit
 * @param {Record<string, Scenario["run"]>} runs by operation
 * @returns {Scenario[]}
 */
const group = (size, unit, runs) => Object.entries(runs).map(([name, run]) => ({ name, operation: name, size, unit, run }));

/** Those with many sessions come last, because their heartbeats would disturb the others. @type {Scenario[]} */
export const SCENARIOS = [
  ...group(100, "locks", {
    async setLock({ fixture, size, measure }) {
      const locks = fixture.names(size);
      assertAll(await measure(locks), DEFAULT_TTL);
      assert.deepEqual(await fixture.census(locks[0]), { locks: size, held: 0 });
      return size;
    },
    async acquireLock({ fixture, size, measure }) {
      const locks = await fixture.freeLocks(size);
      assertTokens(await measure(locks));
      assert.deepEqual(await fixture.census(locks[0]), { locks: size, held: size });
      return size;
    },
    extendLease: async (trial) => assertAll(await trial.measure(await ownLocks(trial)), true),
    async releaseLock(trial) {
      const locks = await ownLocks(trial);
      await trial.measure(locks);
      assert.deepEqual(await trial.fixture.census(locks[0]), { locks: trial.size, held: 0 });
      return trial.size;
    },
    async withLock({ fixture, size, some, measure }) {
      const locks = await fixture.freeLocks(size);
      const calls = assertTokens(await measure(some(locks)));
      assert.deepEqual(await fixture.census(locks[0]), { locks: size, held: 0 });
      return calls;
    },
    async commitLock(trial) {
      const { inputs, census } = trial.fixture;
      const keys = times(10, inputs.key);
      const commits = (await ownLocks(trial)).map((lock) => ({ ...lock, key: inputs.oneOf(keys), value: inputs.name() }));
      await trial.measure(commits);
      assert.equal((await census(commits[0])).held, 0);
      return assertStored(trial, commits);
    },
    async revokeLock({ fixture, size, some, measure }) {
      const locks = await fixture.heldLocks(size);
      const calls = assertAll(await measure(some(locks)), fixture.rtm.userId);
      assert.equal((await fixture.census(locks[0])).held, size - calls);
      return calls;
    },
    async removeLock({ fixture, size, measure }) {
      const locks = await fixture.freeLocks(size);
      await measure(locks);
      assert.equal((await fixture.census(locks[0])).locks, 0);
      return size;
    },
    getLock: async ({ fixture, size, some, measure }) => assertAll(await measure(some(await fixture.heldLocks(size))), fixture.rtm.userId),
    getLocks: async (trial) => readAll(trial, { channel: (await trial.fixture.heldLocks(trial.size))[0].channel }),
    async subscribe({ fixture, size, measure }) {
      const channels = (await fixture.heldLocks(2 * size, size)).slice(0, 2).map(({ channel }) => ({ channel }));
      return size * assertAll(await measure(channels), size);
    },
    async removeChannel({ fixture, size, measure }) {
      const [{ channel }] = await fixture.heldLocks(size);
      assertAll(await measure([{ channel }]), size);
      assert.equal((await fixture.census({ channel })).locks, 0);
      return size;
    },
  }),

  ...group(40, "keys", {
    readStorage: async (trial) => readAll(trial, { channel: (await trial.fixture.storage(trial.size)).channel }),
    async writeStorage(trial) {
      const writes = await storageWrites(trial);
      await trial.measure(writes);
      return assertStored(trial, writes);
    },
  }),
  {
    name: "storage events",
    operation: "awaitValue",
    size: 40,
    unit: "keys",
    async run(trial) {
      const writes = await storageWrites(trial);
      async function fire() {
        for (const { channel, ...item } of writes) await trial.fixture.rtm.storage.setChannelMetadata({ channel, data: [item] });
      }
      await trial.prepare("watchStorage", writes.slice(-1));
      assertAll(await trial.measure(writes.slice(-1), { fire }), trial.size);
      return writes.length;
    },
  },

  ...group(1000, "locks", {
    async listLocks({ fixture, size, measure }) {
      await fixture.freeLocks(size, LOCKS_PER_CHANNEL);
      return size * assertAll(await measure(EVERYTHING), size);
    },
    async listUsers({ fixture, size, measure }) {
      await fixture.heldLocks(size, LOCKS_PER_CHANNEL);
      return assertAll(await measure([{}]), size);
    },
    pruneLocks: (trial) => prune(trial, LOCKS_PER_CHANNEL, PRUNABLE.lockAfterMs),
  }),
  ...group(1000, "channels", {
    async listChannels({ fixture, size, measure }) {
      await fixture.freeLocks(size, 1);
      return size * assertAll(await measure(EVERYTHING), size);
    },
    pruneChannels: (trial) => prune(trial, 1, PRUNABLE.channelAfterMs),
  }),

  ...group(50, "waiters", {
    async admitWaiter({ fixture, size, measure }) {
      const waiters = await fixture.queue(size);
      const tokens = await measure(waiters);
      assert.equal(new Set(tokens).size, size);
      return assertTokens(tokens);
    },
    async moveWaiter({ fixture, size, measure }) {
      const moves = (await fixture.queue(size)).map((waiter) => ({ ...waiter, position: 1 + fixture.inputs.below(size) }));
      const positions = moves.map(({ position }) => position);
      assert.deepEqual(await measure(moves), positions);
      return size;
    },
    dropWaiter: async ({ fixture, size, measure }) => assertAll(await measure(await fixture.queue(size)), 1),
    async readQueue(trial) {
      const [{ channel, lockName }] = await trial.fixture.queue(trial.size);
      return readAll(trial, { channel, lockName });
    },
  }).map((scenario) => ({ ...scenario, callsAtOnce: HOST_CALLS_AT_ONCE })),
  {
    name: "shared getLock",
    operation: "getLock",
    size: 50,
    unit: "owners",
    async run({ fixture, size, some, measure }) {
      const { lock, firstOwner } = await fixture.sharedLock(size);
      return Math.min(size, LISTED_OWNERS_MAX) * assertAll(await measure(some(times(SMALL_CALLS, () => lock))), firstOwner);
    },
  },
  {
    name: "hand-over",
    operation: "withLock",
    needs: "connect",
    // Chromium opens at most 255 WebSockets to one host.
    size: 20,
    unit: "waiters",
    async run({ fixture, size, prepare, measure }) {
      const [lock] = await fixture.heldLocks(1);
      const waiters = times(size, (index) => ({ ...lock, userId: `waiter-${index}` }));
      await prepare("connect", waiters);
      const tokens = await measure(waiters, {
        isReady: () => fixture.awaitWaiters(lock, size),
        fire: () => fixture.rtm.lock.releaseLock(lock),
      });
      assert.equal(new Set(tokens).size, size);
      return assertTokens(tokens);
    },
  },
];
