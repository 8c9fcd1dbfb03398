// SPDX-License-Identifier: Apache-2.0
/**
 * What the hooks for React and Vue show, as stores: `get` gives the present state, `subscribe` calls back after each change.
 *
 * A store works while somebody has subscribed. Components that show the same share one, and a component that takes the place of another, or
 * mounts twice, goes on with it.
 */

/** Events do not say whether an owner is offline, so a waiter polls. */
const OWNER_CHECK_MS = 5000;

/**
 * The stores that work, by client and key.
 * @type {WeakMap<object, Map<string, { state: any, listeners: Set<() => void>, end?: () => void }>>}
 */
const working = new WeakMap();

/**
 * @template T
 * @param {any} rtm
 * @param {string} key
 * @param {T} initial
 * @param {(set: (change: Partial<T> | ((state: T) => T)) => void) => () => void} start returns what ends it
 */
const storeOf = (rtm, key, initial, start) => {
  const stores = working.get(rtm) ?? new Map();
  working.set(rtm, stores);

  const open = () => {
    const store = { state: initial, listeners: new Set(), end: () => {} };
    stores.set(key, store);
    store.end = start((change) => {
      store.state = typeof change === "function" ? change(store.state) : { ...store.state, ...change };
      for (const listener of store.listeners) listener();
    });
    return store;
  };

  return {
    initial,
    /** @returns {T} */
    get: () => (stores.has(key) ? stores.get(key).state : initial),
    subscribe(/** @type {() => void} */ listener) {
      const store = stores.get(key) ?? open();
      store.listeners.add(listener);
      return () => {
        store.listeners.delete(listener);
        queueMicrotask(() => {
          if (store.listeners.size || stores.get(key) !== store) return;
          stores.delete(key);
          store.end();
        });
      };
    },
  };
};

const refOf = (/** @type {any} */ channel) =>
  typeof channel === "object" ? { channel: channel.channel, channelType: channel.channelType } : { channel };

/** Whether the service is in reach. Not before the first connection has failed, nor while a new one is tried. */
export const onlineStore = (/** @type {any} */ rtm) =>
  storeOf(rtm, "online", true, (set) => {
    const onLinkState = (/** @type {any} */ { currentState }) =>
      currentState === "CONNECTING" || set(() => currentState === "CONNECTED" || currentState === "IDLE");
    rtm.addEventListener("linkState", onLinkState);
    return () => rtm.removeEventListener("linkState", onLinkState);
  });

/** By the name of each lock of a channel: its owner, and all its users. @param {any} rtm @param {any} channel a name or a reference */
export const channelStore = (rtm, channel) => {
  const initial = { owners: /** @type {Record<string, string>} */ ({}), users: /** @type {Record<string, string[]>} */ ({}) };
  return storeOf(rtm, `channel ${JSON.stringify(refOf(channel))}`, initial, (set) =>
    rtm.lock.watchOwners(refOf(channel), (/** @type {any} */ owners, /** @type {any} */ users) => set({ owners, users })));
};

/** Who has a page open, this user included: each holds a shared lock for as long as it does. @param {any} rtm @param {any} lock */
export const viewersStore = (rtm, lock) =>
  storeOf(rtm, `viewers ${JSON.stringify(lock)}`, /** @type {string[]} */ ([]), (set) => {
    const channel = channelStore(rtm, lock);
    const end = channel.subscribe(() => set(() => [...new Set(channel.get().users[lock.lockName])]));
    const kept = rtm.lock.keepLock({ ...lock, mode: "shared" }, () => {});
    return () => [kept, end].forEach((each) => each());
  });

/** One lock, which this client keeps. @param {any} rtm @param {any} lock */
export const lockStore = (rtm, lock) => {
  const { lockName } = lock;
  const where = { ...refOf(lock), lockName };
  /** @type {any} */
  let kept;
  const initial = {
    mine: false,
    /** @type {any} */
    grant: null,
    owner: "",
    ownerOnline: true,
    position: 0,
    /** @type {any[]} */
    waiters: [],
    online: true,
    /** @type {any} */
    reason: undefined,
    ask: (message = "") => rtm.lock.askForLock({ ...where, message }),
    takeOver: (/** @type {any} */ how) => kept?.takeOver(how),
    give: (/** @type {string} */ userId) => rtm.lock.releaseLock({ ...where, to: userId }),
  };
  return storeOf(rtm, `lock ${JSON.stringify(lock)}`, initial, (set) => {
    const channel = channelStore(rtm, lock);
    const online = onlineStore(rtm);
    const showOwner = () => set({ owner: channel.get().owners[lockName] ?? "", ownerOnline: true });
    let isWaiting = false;
    const checkOwner = async () => {
      if (!isWaiting || rtm.linkState !== "CONNECTED") return;
      const { locks } = await rtm.lock.getLock(refOf(lock));
      const found = locks.find((/** @type {any} */ each) => each.lockName === lockName);
      if (found) set({ ownerOnline: found.ownerOnline });
    };
    const timer = setInterval(() => checkOwner().catch(() => {}), OWNER_CHECK_MS);
    const ends = [channel.subscribe(showOwner), online.subscribe(() => set({ online: online.get() })), () => clearInterval(timer)];
    showOwner();
    const onWaiting = (/** @type {any} */ { position }) => {
      isWaiting = true;
      set({ position });
    };
    const onWanted = (/** @type {any} */ { queue }) => set({ waiters: queue });
    kept = rtm.lock.keepLock({ ...lock, onWaiting, onWanted }, (/** @type {any} */ grant, /** @type {any} */ reason) => {
      isWaiting = false;
      set({ mine: !!grant, grant, reason, position: 0, waiters: [] });
    });
    return () => [kept, ...ends].forEach((end) => end());
  });
};
