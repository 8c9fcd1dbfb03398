// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps one subscription for each channel, which the app's own `subscribe` shares with all watchers of the channel's owners. It has every
 * option that any of them needs. A subscription ends with its connection, so it is renewed after each login.
 *
 * | who uses the channel | what the service gets |
 * | --- | --- |
 * | somebody | `subscribe`, whenever the options differ from those that the service has; retried after a temporary refusal |
 * | nobody, since the app has unsubscribed | `unsubscribe` |
 * | nobody, since the last watch has ended | `unsubscribe`; but while the client has or wants a lock there, `subscribe` to no events |
 *
 * Each `subscribe` of the app adds its options to the earlier ones, and only an explicit `false` turns events off. If a login token lacks a
 * right that the options need, they are set aside, and tried again with each new token.
 *
 * An unsubscribe ends the session's waits in the channel and starts the ttl of its locks, so the SDK never unsubscribes on its own while
 * the client has or wants a lock there.
 */
import { startTimer } from "../base/clock.js";
import { LACKS_RIGHT, causeOf } from "../base/errors.js";
import { forEachListener } from "../base/events.js";
import { channelKeyOf, channelRefOf } from "../base/lock-ref.js";
import { ignore } from "../base/promises.js";
import { backoffMs } from "../transport/requests.js";
import { createChannelView } from "./channel-view.js";
/** @import { GrantRef, Timer } from "../base/internal.js" */
/** @import { ChannelRef, LockEvent, Reply, RtmError, StorageEvent, SubscribeOptions } from "../rtm-locks.js" */
/** @import { ChannelView, Self } from "./channel-view.js" */

/**
 * @typedef {object} Watcher
 * @property {string} [lockName] if set, the watcher is told only about this lock
 * @property {boolean} [withQueue]
 * @property {(lockName?: string) => void} onChange gets the name of the lock, if an event has changed one
 *
 * @typedef {object} Channel
 * @property {ChannelRef} ref
 * @property {SubscribeOptions} [own] the options of the app's own subscription
 * @property {SubscribeOptions} [forbidden] the app's options that are set aside
 * @property {number} [refusedAt] the number of the latest token that lacked a right
 * @property {Map<string | undefined, Set<Watcher>>} watchers by lock
 * @property {number} queueWatchers
 * @property {ChannelView} view
 * @property {StorageEvent["metadata"]} [storage] as of the latest storage event
 * @property {string} [sent] the options that the service has on this connection
 * @property {RtmError} [error] why the subscription has failed
 * @property {boolean} [expectsSnapshot] a snapshot for the watchers is on its way
 * @property {boolean} [hasQueues] the latest accepted subscription has `withQueue`
 * @property {boolean} [isStale] its view is from an earlier connection
 * @property {number} inFlight
 * @property {number} unsubscribes the number of unsubscribes so far
 * @property {Timer} [retry]
 */

const NOTHING = { withLock: false };

/** @param {Channel} channel @param {SubscribeOptions} [own] @returns {SubscribeOptions | undefined} */
const optionsOf = ({ watchers, queueWatchers }, own) =>
  watchers.size ? { ...own, withLock: true, ...(queueWatchers > 0 && { withQueue: true }) } : own;

/** The events of both, except those that `later` turns off. @param {SubscribeOptions} [earlier] @param {SubscribeOptions} [later] */
function merged(earlier, later) {
  if (!earlier || !later) return earlier ?? later;
  return {
    ...earlier,
    ...later,
    withLock: later.withLock ?? true,
    withStorage: later.withStorage ?? earlier.withStorage,
    withQueue: later.withQueue ?? earlier.withQueue,
  };
}

/** @param {SubscribeOptions} options */
const textOf = ({ withLock = true, withStorage = false, withQueue = false }) => `${[withLock, withStorage, withQueue]}`;

/**
 * @param {object} parts
 * @param {import("../transport/requests.js").Start} parts.start
 * @param {import("../locks/grants.js").Grants} parts.grants
 * @param {Self} parts.self
 * @param {(channel: ChannelRef) => boolean} parts.hasLocksIn whether the session may own or wait for a lock there
 * @param {() => boolean} parts.isLoggedIn
 * @param {() => boolean} parts.isEnded
 * @param {(run: () => void) => void} parts.revive allows the client to connect again after a logout, and then calls `run`
 */
export function createSubscriptions({ start, grants, self, hasLocksIn, isLoggedIn, isEnded, revive }) {
  /** @type {Map<string, Channel>} */
  const channels = new Map();
  /**
   * The channels that nobody watches any more, but in which the client has or wants a lock. They stay subscribed with all events turned
   * off, because an unsubscribe would end the waits and start the ttl of the locks.
   * @type {Set<Channel>}
   */
  const muted = new Set();
  /** Counts logins and renewals, each of which may bring other rights. */
  let tokenNumber = 0;

  /** Whether a right was missing, and the client has had another token since. @param {Channel} channel */
  const mayHaveRightAgain = ({ refusedAt = Infinity }) => refusedAt < tokenNumber;

  /** @param {Channel} channel */
  const setOwnAside = (channel) => {
    channel.forbidden = merged(channel.forbidden, channel.own);
    channel.own = undefined;
    channel.refusedAt = tokenNumber;
  };

  /** @param {Channel} channel @param {string} [lockName] */
  const tell = ({ watchers }, lockName) => {
    const groups = lockName === undefined ? [...watchers.values()] : [watchers.get(undefined), watchers.get(lockName)];
    for (const group of groups) forEachListener(group, ({ onChange }) => onChange(lockName));
  };

  const open = (/** @type {ChannelRef} */ given) => {
    const ref = channelRefOf(given);
    /** @type {Channel} */
    const channel = channels.get(channelKeyOf(ref)) ?? {
      ref,
      watchers: new Map(),
      queueWatchers: 0,
      view: createChannelView(ref, self, (lockName) => tell(channel, lockName)),
      inFlight: 0,
      unsubscribes: 0,
    };
    channels.set(channelKeyOf(ref), channel);
    return channel;
  };

  /** @param {Channel} channel @param {string} op @param {object} fields @param {() => void} onReply @returns {Promise<Reply>} */
  const send = async (channel, op, fields, onReply, mayLackRight = false) => {
    channel.inFlight++;
    try {
      return await start(op, { ...channel.ref, ...fields }, { onReply: (reply) => (onReply(), reply), mayLackRight }).promise;
    } finally {
      channel.inFlight--;
    }
  };

  /** @param {Channel} channel @param {SubscribeOptions} options @param {() => void} [onLatest] runs unless an unsubscribe has followed */
  const subscribe = (channel, options, onLatest, mayLackRight = false) => {
    const { unsubscribes } = channel;
    return send(channel, "subscribe", { compact: true, ...options, ...(options.withStorage && { storageChanges: true }) }, () => {
      channel.sent = textOf(options);
      channel.error = undefined;
      channel.expectsSnapshot = options.withLock !== false;
      channel.hasQueues = options.withQueue;
      if (channel.unsubscribes > unsubscribes) return;
      grants.onSubscribed(channel.ref);
      onLatest?.();
    }, mayLackRight);
  };

  /** @param {Channel} channel @param {boolean} hasLocks @param {object} [fields] */
  const unsubscribe = (channel, hasLocks, fields = {}) => {
    const number = ++channel.unsubscribes;
    if (!isEnded()) grants.onUnsubscribing(channel.ref);
    return send(channel, "unsubscribe", fields, () => {
      channel.sent = undefined;
      channel.view.clear();
      if (channel.unsubscribes === number) grants.onUnsubscribed(channel.ref, hasLocks);
      for (const other of channels.values()) if (causeOf(other.error) === "TOO_MANY_SUBSCRIPTIONS") retry(other);
    });
  };

  /** @param {Channel} channel */
  const retry = (channel) => {
    clearTimeout(channel.retry);
    channel.retry = undefined;
    if (!channel.error?.retryable) channel.error = undefined;
    sync(channel);
  };

  /** @param {Channel} channel @param {RtmError} error @param {boolean} wasRestoring whether the request included `forbidden` */
  const onFailure = (channel, error, wasRestoring) => {
    const lacksRight = LACKS_RIGHT.includes(error.errorCode);
    if (lacksRight) channel.refusedAt = tokenNumber;
    // The other users of the channel may need fewer rights.
    if (lacksRight && (wasRestoring || channel.own)) {
      if (!wasRestoring) setOwnAside(channel);
      return sync(channel);
    }
    if (isEnded() || !(channel.watchers.size || channel.own || channel.forbidden || channel.sent)) return sync(channel);
    channel.error = error;
    if (error.retryable) channel.retry = startTimer(retry, backoffMs(), channel);
    else if (!channel.watchers.size) console.error(error);
    tell(channel);
  };

  /** Brings the subscription at the service into line with what is wanted, one request at a time. @param {Channel} channel */
  function sync(channel) {
    const { ref, forbidden, watchers, view, sent, error } = channel;
    if (!watchers.size) {
      view.clear();
      channel.expectsSnapshot = false;
    }
    if (channel.inFlight || channel.retry) return;
    const isRetry = mayHaveRightAgain(channel);
    const isRestoring = isRetry && !!forbidden;
    const own = isRestoring ? merged(forbidden, channel.own) : channel.own;
    const wanted = optionsOf(channel, own);
    muted.delete(channel);
    if (!wanted && !(sent && isLoggedIn())) {
      if (!forbidden && channels.get(channelKeyOf(ref)) === channel) channels.delete(channelKeyOf(ref));
      return;
    }
    // Only a watcher (`owner` or `watchOwners`) makes the client connect. If just the app's own `subscribe` uses the channel, wait for the
    // next login.
    if (isEnded() || !(watchers.size || isLoggedIn())) return;
    // Without a login, the request waits for the next one, and is checked against its token.
    const askedWith = isLoggedIn() ? tokenNumber : tokenNumber + 1;
    /** @param {RtmError} failure */
    const onRefusal = (failure) => {
      const concernsFormerToken = LACKS_RIGHT.includes(failure.errorCode) && askedWith < tokenNumber;
      return concernsFormerToken ? sync(channel) : onFailure(channel, failure, isRestoring);
    };
    const finish = (/** @type {Promise<Reply>} */ request) => void request.then(() => sync(channel), onRefusal);
    if (!wanted && !hasLocksIn(ref)) return finish(unsubscribe(channel, false));
    if (!wanted) muted.add(channel);
    const options = wanted ?? NOTHING;
    const needsSnapshot = watchers.size > 0 && !view.locks() && !channel.expectsSnapshot;
    if (error && !error.retryable) return;
    const onAllowed = () => {
      if (isRetry) channel.refusedAt = undefined;
      if (isRestoring) Object.assign(channel, { own: merged(channel.forbidden, channel.own), forbidden: undefined });
    };
    if (textOf(options) === sent && !needsSnapshot) return onAllowed();
    // A retry must not ask for yet another token, or renewals would never end.
    finish(subscribe(channel, options, onAllowed, isRetry));
  }

  return {
    /** @param {ChannelRef & SubscribeOptions} options */
    subscribe(options) {
      const channel = open(options);
      const all = optionsOf(channel, merged(channel.own, options)) ?? options;
      const reply = subscribe(channel, all, () => (channel.own = merged(channel.own, options)));
      reply.catch(ignore).then(() => sync(channel));
      return reply.then();
    },

    /** Ends the app's own subscription. The channel stays subscribed if it has watchers. @param {ChannelRef} options */
    unsubscribe(options) {
      const channel = open(options);
      const rest = optionsOf(channel);
      channel.own = channel.forbidden = undefined;
      if (rest) channel.unsubscribes++;
      const reply = rest ? subscribe(channel, rest) : unsubscribe(channel, true, options);
      reply.catch(ignore).then(() => sync(channel));
      return reply.then();
    },

    /**
     * Adds a watcher. The subscription is updated a microtask later, so that one request covers all watchers that are added together.
     * @param {ChannelRef} ref
     * @param {Watcher} watcher
     * @returns {() => void} ends the watch
     */
    watch(ref, watcher) {
      const channel = open(ref);
      const { watchers } = channel;
      const { lockName, withQueue } = watcher;
      if (!watchers.size) channel.error = undefined;
      watchers.set(lockName, (watchers.get(lockName) ?? new Set()).add(watcher));
      if (withQueue) channel.queueWatchers++;
      const syncSoon = () => queueMicrotask(() => sync(channel));
      revive(syncSoon);
      return () => {
        if (!watchers.get(lockName)?.delete(watcher)) return;
        if (!watchers.get(lockName)?.size) watchers.delete(lockName);
        if (withQueue) channel.queueWatchers--;
        syncSoon();
      };
    },

    /** What the watchers of a channel see. @param {ChannelRef} ref */
    look(ref) {
      const { view, error, isStale, hasQueues, expectsSnapshot } = channels.get(channelKeyOf(ref)) ?? {};
      return { locks: view?.locks(), error, isStale, knowsQueues: hasQueues && !expectsSnapshot };
    },

    // Events from the session

    /** @param {LockEvent} event @returns whether the event should also be passed to the app's listeners */
    onLockEvent(event) {
      const channel = channels.get(channelKeyOf(event));
      if (!channel) return true;
      if (event.eventType === "SNAPSHOT") channel.expectsSnapshot = channel.isStale = false;
      if (channel.watchers.size || channel.view.locks()) channel.view.onEvent(event);
      return event.eventType !== "QUEUE" || !!channel.own?.withQueue;
    },

    /**
     * @param {Omit<StorageEvent, "eventType"> & { eventType: string, removed?: { key: string }[] }} message
     * @returns the event with the whole storage; none for the changes of a subscription whose snapshot the client has not kept
     */
    onStorageEvent({ removed, ...event }) {
      const channel = channels.get(channelKeyOf(event));
      if (removed) {
        if (!channel?.storage) return undefined;
        Object.assign(event, { eventType: "UPDATE", metadata: { ...channel.storage, ...event.metadata } });
        for (const { key } of removed) delete event.metadata[key];
      }
      if (channel) channel.storage = event.metadata;
      return event;
    },

    /** Updates the channel's watchers after this client has received or lost a grant. @param {GrantRef} grant */
    onOwnGrant(grant) {
      const channel = channels.get(channelKeyOf(grant));
      channel?.view.onOwnGrant(grant);
      if (channel) tell(channel, grant.lockName);
    },

    onDisconnect: () => channels.forEach((channel) => tell(Object.assign(channel, { isStale: true }))),

    /**
     * Called when the service has ended a subscription because a new login token does not allow it. If the channel has watchers, this
     * subscribes again with only their options, which may need fewer rights than the app's own subscription.
     * @param {ChannelRef} ref
     */
    onEnded(ref) {
      const channel = channels.get(channelKeyOf(ref));
      if (!channel) return;
      channel.sent = undefined;
      setOwnAside(channel);
      sync(channel);
    },

    /**
     * Unsubscribes from the channels that stayed subscribed only for the sake of a lock, once the client neither holds nor wants a lock
     * there.
     */
    tidy: () => [...muted].forEach(sync),

    onLogin() {
      tokenNumber++;
      for (const channel of channels.values()) {
        channel.sent = undefined;
        retry(channel);
      }
    },

    onNewToken() {
      tokenNumber++;
      for (const channel of channels.values()) if (channel.error || channel.forbidden) retry(channel);
    },

    /** The session is over, and with it the app's own subscriptions. Watchers continue after the next login. */
    onSessionEnd() {
      for (const channel of channels.values()) {
        channel.own = channel.forbidden = channel.sent = undefined;
        channel.view.clear();
        if (!channel.watchers.size || isEnded()) retry(channel);
        tell(channel);
      }
    },
  };
}

/** @typedef {ReturnType<typeof createSubscriptions>} Subscriptions */
