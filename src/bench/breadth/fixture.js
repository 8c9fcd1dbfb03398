// SPDX-License-Identifier: Apache-2.0
/**
 * Prepares the state that a scenario needs, reads it back, and removes it. Its clients connect directly to the node, so their bytes are
 * not counted.
 * @format
 */
import { setTimeout as sleep } from "node:timers/promises";
import { logIn } from "./clients/sdk.js";
import { createInputs, times } from "./inputs.js";
/** @import { LockRef, RTM } from "../../main/js/rtm-locks.js" */

/** @typedef {Awaited<ReturnType<typeof createFixture>>} Fixture */

/**
 * With the default ttl, a client that has waited for over two seconds confirms its grant with `getLock`. Only the slower batches would
 * include that work, so the crowd has a long ttl, and the scenario "shared getLock" measures it.
 */
const CROWD_TTL = 300;
const LOGINS_AT_ONCE = 50;

/** @param {string} url @param {string} seed */
export async function createFixture(url, seed) {
  const inputs = createInputs(seed);
  const rtm = await logIn(url, inputs.name());
  /** @type {RTM[]} */
  const crowd = [];
  /** @type {string[]} */
  const channels = [];

  function channel(prefix = "app.") {
    const name = prefix + inputs.name();
    channels.push(name);
    return name;
  }

  /** Names locks, and does not create them. @param {number} count @param {number} [perChannel] @param {string} [prefix] */
  function names(count, perChannel = count, prefix) {
    const homes = times(Math.ceil(count / perChannel), () => channel(prefix));
    return times(count, (index) => ({ channel: homes[index % homes.length], lockName: inputs.name() }));
  }

  /** @param {number} count @param {number} [perChannel] @param {string} [prefix] of the channels' names */
  async function freeLocks(count, perChannel, prefix) {
    const locks = names(count, perChannel, prefix);
    await Promise.all(locks.map((lock) => rtm.lock.setLock(lock)));
    return locks;
  }

  /** @param {number} count @param {number} [perChannel] */
  async function heldLocks(count, perChannel) {
    const locks = await freeLocks(count, perChannel);
    await Promise.all(locks.map((lock) => rtm.lock.acquireLock(lock)));
    return locks;
  }

  /** @param {number} count */
  async function storage(count) {
    const stored = { channel: channel(), data: times(count, () => ({ key: inputs.key(), value: inputs.name() })) };
    await rtm.storage.setChannelMetadata(stored);
    return { channel: stored.channel, keys: stored.data.map(({ key }) => key) };
  }

  /** @param {LockRef} lock @param {number} count */
  async function awaitWaiters({ channel, lockName }, count) {
    while ((await rtm.lock.getLock({ channel, only: lockName })).locks[0].waiters < count) await sleep(20);
  }

  /** @param {number} count */
  async function sessions(count) {
    while (crowd.length < count) {
      const logins = times(Math.min(LOGINS_AT_ONCE, count - crowd.length), () => logIn(url, inputs.name()));
      crowd.push(...(await Promise.all(logins)));
    }
    return crowd.slice(0, count);
  }

  /** @param {number} count of its owners */
  async function sharedLock(count) {
    const [lock] = names(1);
    await rtm.lock.setLock({ ...lock, ttl: CROWD_TTL });
    const owners = await sessions(count);
    await Promise.all(owners.map((client) => client.lock.acquireLock({ ...lock, mode: "shared" })));
    const [{ owner }] = (await rtm.lock.getLock({ channel: lock.channel })).locks;
    return { lock, firstOwner: owner };
  }

  /** A moderated lock with a seat for each of its waiters. @param {number} count */
  async function queue(count) {
    const [lock] = names(1);
    await rtm.lock.setLock({ ...lock, ttl: CROWD_TTL, moderated: true, maxHolders: count });
    const waiters = await sessions(count);
    // Most waits end with a drop or with the removal of the channel.
    for (const waiter of waiters) waiter.lock.acquireLock({ ...lock, mode: "shared", retry: true }).catch(() => {});
    await awaitWaiters(lock, count);
    const shuffled = waiters.map(({ userId }) => ({ userId, rank: inputs.below(2 ** 32) })).sort((a, b) => a.rank - b.rank);
    return shuffled.map(({ userId }) => ({ ...lock, userId }));
  }

  /** @param {{ channel: string }} where */
  async function census({ channel }) {
    const { locks } = await rtm.lock.getLock({ channel });
    return { locks: locks.length, held: locks.filter(({ owner }) => owner).length };
  }

  async function clear() {
    await Promise.all(channels.splice(0).map((name) => rtm.removeChannel(name)));
  }

  return { inputs, rtm, names, freeLocks, heldLocks, storage, sharedLock, queue, awaitWaiters, census, clear };
}
