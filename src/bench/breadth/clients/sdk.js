// SPDX-License-Identifier: Apache-2.0
/**
 * The operations through the SDK, for Node.js and for a page.
 * @format
 */
import RTM from "../../../main/js/rtm-locks.js";
/** @import { StorageEvent } from "../../../main/js/rtm-locks.js" */

/** @param {string} url @param {string} userId */
export async function logIn(url, userId) {
  const client = new RTM({ url, userId });
  await client.login();
  return client;
}

/**
 * @param {string} url
 * @returns {Promise<import("./agent.js").Operations>}
 */
export async function sdkOperations(url) {
  const rtm = await logIn(url, `sdk-${crypto.randomUUID()}`);
  /** @type {Map<string, RTM>} */
  const others = new Map();
  /** @type {Map<string, (locks: number) => void>} */
  const snapshotListeners = new Map();
  /** @type {(event: StorageEvent) => void} */
  let onStorage = () => {};
  rtm.addEventListener("storage", (event) => onStorage(event));
  rtm.addEventListener("lock", (event) => {
    if (event.eventType === "SNAPSHOT") snapshotListeners.get(event.channel)?.(event.snapshot.length);
  });

  return {
    setLock: async (call) => (await rtm.lock.setLock(call)).ttl,
    acquireLock: async (call) => (await rtm.lock.acquireLock(call)).fencingToken,
    releaseLock: (call) => rtm.lock.releaseLock(call).then(() => {}),
    withLock: ({ userId, ...lock }) => (others.get(userId) ?? rtm).lock.withLock(lock, (grant) => grant.fencingToken),
    commitLock: ({ key, value, ...lock }) => rtm.lock.commitLock({ ...lock, storage: [{ key, value }] }).then(() => {}),
    revokeLock: async (call) => (await rtm.lock.revokeLock(call)).owner,
    removeLock: (call) => rtm.lock.removeLock(call).then(() => {}),
    getLock: async ({ channel, lockName }) => (await rtm.lock.getLock({ channel, only: lockName })).locks[0].owner,
    getLocks: async (call) => (await rtm.lock.getLock(call)).locks.length,
    removeChannel: async ({ channel }) => (await rtm.removeChannel(channel)).removedLocks,
    admitWaiter: async (call) => (await rtm.lock.admitWaiter(call)).fencingToken,
    moveWaiter: async (call) => (await rtm.lock.moveWaiter(call)).position,
    dropWaiter: async (call) => (await rtm.lock.dropWaiter(call)).dropped,
    readQueue: async ({ channel, lockName }) => (await rtm.lock.getLock({ channel, only: lockName, whole: true })).locks[0].queue?.length,
    readStorage: async (call) => Object.keys((await rtm.storage.getChannelMetadata(call)).metadata).length,
    writeStorage: ({ channel, key, value }) => rtm.storage.setChannelMetadata({ channel, data: [{ key, value }] }).then(() => {}),

    async subscribe({ channel }) {
      const snapshot = new Promise((resolve) => snapshotListeners.set(channel, resolve));
      await rtm.subscribe(channel);
      const locks = await snapshot;
      snapshotListeners.delete(channel);
      await rtm.unsubscribe(channel);
      return locks;
    },

    async watchStorage({ channel }) {
      await rtm.subscribe(channel, { withLock: false, withStorage: true });
    },

    async awaitValue({ channel, key, value }) {
      const keys = await new Promise((resolve) => {
        onStorage = ({ metadata }) => metadata[key]?.value === value && resolve(Object.keys(metadata).length);
      });
      await rtm.unsubscribe(channel);
      return keys;
    },

    async connect({ userId }) {
      if (!others.has(userId)) others.set(userId, await logIn(url, userId));
    },
  };
}
