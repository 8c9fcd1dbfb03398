// SPDX-License-Identifier: Apache-2.0
/**
 * The operations through the HTTP API, with the SDK's client for backends. A lease stands for a grant.
 * @format
 */
import { createBackend } from "../../../main/js/server.js";

const LEASE_SECONDS = 300;

/**
 * @param {string} url
 * @returns {import("./agent.js").Operations}
 */
export function httpOperations(url) {
  const api = createBackend({ url });
  /** @type {Map<string, string>} */
  const leaseIds = new Map();
  /** @param {{ channel: string, lockName: string }} lock */
  const leaseOf = ({ channel, lockName }) => ({ channel, leaseId: leaseIds.get(lockName) ?? "" });

  return {
    async acquireLock({ channel, lockName }) {
      const lease = await api.takeLease({ channel, lockName, seconds: LEASE_SECONDS });
      leaseIds.set(lockName, lease.id);
      return lease.locks[0].fencingToken;
    },
    setLock: async (call) => (await api.setLock(call)).ttl,
    extendLease: async (call) => (await api.extendLease({ ...leaseOf(call), seconds: LEASE_SECONDS })).intact,
    releaseLock: (call) => api.endLease(leaseOf(call)),
    commitLock: ({ key, value, ...lock }) => api.commitLease({ ...leaseOf(lock), storage: [{ key, value }] }).then(() => {}),
    revokeLock: async (call) => (await api.revokeLock(call)).owner,
    removeLock: (call) => api.removeLock(call),
    getLock: async (call) => (await api.getLock(call)).owner,
    getLocks: async (call) => (await api.listLocks(call)).locks.length,
    removeChannel: async (call) => (await api.removeChannel(call)).removedLocks,
    admitWaiter: async (call) => (await api.admitWaiter(call)).fencingToken,
    moveWaiter: async (call) => (await api.moveWaiter(call)).position,
    dropWaiter: async (call) => (await api.dropWaiter(call)).dropped,
    readQueue: async (call) => (await api.getLock({ ...call, whole: true })).queue?.length,
    readStorage: async (call) => Object.keys((await api.readStorage(call)).metadata).length,
    writeStorage: ({ channel, key, value }) => api.writeStorage({ channel, data: [{ key, value }] }).then(() => {}),
  };
}
