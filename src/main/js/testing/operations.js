// SPDX-License-Identifier: Apache-2.0
/** The handlers of the requests for a channel. Each replies, queues the request or throws a refusal (protocol/README.md). */
import { Lock } from "./lock.js";
import { HOST_OPERATIONS, checkModeration, checkMayAsk, endExclusiveWaits, refuseAsModerated } from "./moderation.js";
import { GatewayRefusal, Refusal } from "./requests.js";
import { Storage } from "./storage.js";
import { readTicket, ticketOf, userOfTicket } from "./tickets.js";
import { Waiter, queuesChanged } from "./waiter.js";

/** @typedef {import("./session.js").Session} Session @typedef {import("./channel.js").Channel} Channel */
/** @typedef {(session: Session, request: any, channel: Channel) => void} Operation */

/** @type {Operation} */
const writeStorage = (session, request, channel) => {
  const { "limits.metadataBytes": bytesMax } = channel.service.settings;
  const claims = request.ticket !== undefined && readTicket(request, channel);
  Storage.check(request, bytesMax);
  const userId = claims ? userOfTicket(claims, channel) : session.userId;
  if (!claims && request.lockName) guardOf(session, request, channel);
  channel.checkRoomInShard();
  write(channel, request, userId, (fields) => session.reply(request, fields));
};

/** @param {Channel} channel @param {any} request @param {string} userId the author @param {(fields: object) => void} reply */
const write = (channel, request, userId, reply) => {
  const { storage, service } = channel;
  const revisionBefore = storage.majorRevision;
  const keysBefore = [...storage.items.keys()];
  const metadata = storage.write(request, { userId, now: service.now, bytesMax: service.settings["limits.metadataBytes"] });
  reply({ ...storage.view(), metadata });
  if (storage.majorRevision !== revisionBefore) channel.publishStorage(userId, keysBefore);
};

/** @param {Lock} lock @param {Session} session @param {() => void} [reply] runs after the owners are told */
const remove = (lock, session, reply) => {
  const { owners, waiters, channel } = lock;
  const [owner] = owners;
  channel.remove(lock);
  lock.removal?.cancel();
  const limit = lock.maxHolders ? { maxHolders: lock.maxHolders } : {};
  for (const each of owners) {
    each.sendLoss("REMOVED", limit);
    lock.removeOwner(each);
  }
  reply?.();
  const detail = { cause: "REMOVED", ...limit, moderated: lock.limits().moderated };
  const refusal = new Refusal(-14008, `the lock was removed by '${session.userId}'`, detail, lock.ref.lockName);
  for (const waiter of waiters) {
    waiter.dequeue();
    waiter.session.refuse(waiter.request, refusal);
  }
  const former = owner ? { cause: "REMOVED", previousOwner: owner.session.userId } : { previousOwner: "" };
  lock.publish("REMOVED", { publisher: session.userId, ...former }, owner?.isLeft ? undefined : owner);
  for (const waiter of waiters) queuesChanged(waiter.locks.filter((each) => each !== lock));
};

/** @type {Record<string, Operation>} */
export const OPERATIONS = {
  ...HOST_OPERATIONS,

  getLock(session, request, channel) {
    const locks = channel.views(request.withQueue, request.whole).filter(({ lockName }) => lockName === (request.only ?? lockName));
    session.reply(request, { totalLocks: locks.length, locks, seq: channel.seq });
  },

  setLock(session, request, channel) {
    const { lockName, ifExists } = request;
    const known = channel.locks.get(lockName);
    const lock = known ?? new Lock(channel, lockName, request);
    if (known) checkModeration(known, request);
    else channel.add([lock]);
    if (!request.temporary) lock.makeLasting();
    if (!known) lock.removeWhenUnused();
    if (known && ifExists === "error") throw new Refusal(-14004, `the lock '${lockName}' is already set`);
    const isUpdate = known && ifExists === "update";
    if (isUpdate) lock.update(request);
    session.reply(request, { ttl: lock.ttl });
    if (isUpdate || !known) lock.publish("SET", { publisher: session.userId });
    endExclusiveWaits(lock);
    lock.touch();
  },

  acquireLock(session, request, channel) {
    const { create, takeOver } = request;
    const locks = namesIn(request).map((name) => channel.locks.get(name) ?? new Lock(channel, name, request));
    const waiter = new Waiter(session, request, locks);
    const awaited = locks.find((lock) => lock.waiterOf(session));
    if (awaited) throw new Refusal(-14003, "you are already waiting for this lock", undefined, awaited.ref.lockName);
    const missing = locks.find((lock) => !lock.exists);
    if (missing && request.reacquire && channel.wasRemoved)
      throw new Refusal(-14008, "the channel was removed", { cause: "CHANNEL_REMOVED" }, missing.ref.lockName);
    if (!create) for (const name of namesIn(request)) channel.lock(name);
    const isOwner = locks.some((lock) => lock.ownerOf(session));
    checkMayAsk(waiter, isOwner);
    if (!isOwner) checkMayOwn(waiter);
    if (!isOwner && request.mode === "shared") checkMayShare(waiter);
    if (isOwner) return waiter.grantAgain();
    const busy = waiter.firstUnavailable();
    const takesOverAtOnce = takeOver && !takeOver.noticeSeconds;
    if (busy) waiter.checkMove(takeOver);
    if (busy && !takesOverAtOnce) checkMayWait(waiter, busy);
    const added = locks.filter((lock) => !lock.exists);
    channel.add(added, locks);
    for (const lock of added) lock.publish("SET", { publisher: session.userId });
    if (busy) waiter.enqueue();
    else waiter.grant();
    for (const lock of added) lock.removeWhenUnused();
  },

  cancelAcquire(session, request, channel) {
    const waiter = waitMeant(channel.lock(request.lockName), session, request);
    waiter?.refuse("CANCELLED", "you cancelled the request");
    session.reply(request, { cancelled: !!waiter });
  },

  changeWait(session, request, channel) {
    const lock = channel.lock(request.lockName);
    const waiter = waitMeant(lock, session, request);
    if (!waiter) throw lock.refusal(-14007, "you are not waiting for this lock", "NOT_WAITING");
    if (request.takeOver && (waiter.isShared || waiter.request.lockNames))
      throw lock.refusal(-14007, "only a request that is waiting for a single lock in 'exclusive' mode can take it over", "OTHER_MODE");
    waiter.checkMove(request.takeOver);
    session.reply(request);
    waiter.change(request.takeOver);
  },

  askForLock(session, request, channel) {
    const lock = channel.lock(request.lockName);
    const waiter = lock.waiterOf(session);
    if (!waiter) throw lock.refusal(-14007, "you are not waiting for this lock", "NOT_WAITING");
    waiter.message = request.message;
    session.reply(request);
    for (const each of waiter.locks) each.notifier.changed();
  },

  releaseLock(session, request, channel) {
    const { to, keep } = request;
    const owners = namesIn(request).map((name) => grantToRelease(channel.lock(name), session, request));
    if (to && owners[0].lock.isModerated) throw refuseAsModerated(owners[0].lock, "it cannot be handed over, so you still own it");
    const heir = to && heirOf(owners[0], to);
    session.reply(request);
    for (const owner of owners) {
      const isLeftToUser = keep && !to && owner.outlasts("LOGOUT");
      owner.lock.endOwnership(owner, "RELEASED", isLeftToUser ? "LOGOUT" : "RELEASED", { publisher: session.userId, heir });
    }
  },

  revokeLock(session, request, channel) {
    const lock = channel.lock(request.lockName);
    const { owner, reason, fencingToken } = request;
    const owned = lock.owners.filter((each) => owner === undefined || owner === each.session.userId);
    if (!owned.length) throw lock.refusal(-14006, lock.owners.length ? `${lock.ownerText()}, not by '${owner}'` : "nobody owns the lock");
    const revoked = owned.filter(({ token }) => token === (fencingToken ?? token));
    if (!revoked.length) throw staleToken(lock, fencingToken);
    const reply = () => session.reply(request, { owner: revoked[0].session.userId });
    lock.revoke(revoked, session.userId, { revokedBy: session.userId, reason: reason || undefined }, reply);
  },

  removeLock(session, request, channel) {
    const lock = channel.lock(request.lockName);
    const mustBeFree = request.onlyIfFree || request.fencingToken === 0;
    if (mustBeFree && lock.owners.length) throw lock.refusal(-14007, lock.ownerText(), "BUSY");
    const latestTokens = lock.owners.length ? lock.owners.map(({ token }) => token) : [lock.lastToken];
    if (request.fencingToken && !latestTokens.includes(request.fencingToken)) throw staleToken(lock, request.fencingToken);
    remove(lock, session, () => session.reply(request));
  },

  removeChannel(session, request, channel) {
    const { service, storage } = channel;
    const locks = [...channel.locks.values()];
    const counts = { removedLocks: locks.length, removedKeys: storage.items.size };
    const waiters = new Set(locks.flatMap((lock) => lock.waiters));
    for (const lock of locks) {
      channel.remove(lock);
      lock.removal?.cancel();
      for (const owner of lock.owners) {
        owner.sendLoss("CHANNEL_REMOVED");
        lock.removeOwner(owner);
      }
    }
    const refusal = new Refusal(-14007, `the channel was removed by '${session.userId}'`, { cause: "CHANNEL_REMOVED" });
    for (const waiter of waiters) {
      waiter.dequeue();
      waiter.session.refuse(waiter.request, refusal);
    }
    storage.write({ op: "removeChannelMetadata" }, { userId: session.userId, now: service.now, bytesMax: 0 });
    channel.wasRemoved = true;
    session.reply(request, counts);
    if (!counts.removedLocks && !counts.removedKeys) return;
    channel.seq++;
    channel.publish("withLock", channel.snapshotEvent());
    channel.publish("withStorage", channel.storageEvent("SNAPSHOT", ""));
  },

  commitLock(session, request, channel) {
    const change = { op: "setChannelMetadata", data: request.storage ?? [], majorRevision: request.majorRevision };
    Storage.check(change, channel.service.settings["limits.metadataBytes"]);
    const { fencingToken } = request;
    const owners = namesIn(request).map((name) => grantToRelease(channel.lock(name), session, { fencingToken, keep: true }));
    const shared = owners.find(({ isShared }) => isShared);
    if (shared) throw shared.lock.refusal(-14007, "only a lock in 'exclusive' mode can be committed", "OTHER_MODE");
    write(channel, change, session.userId, (fields) => session.reply(request, fields));
    for (const owner of owners) {
      if (request.then === "remove") remove(owner.lock, session);
      else owner.lock.endOwnership(owner, "RELEASED", "RELEASED", { publisher: session.userId });
    }
  },

  subscribe(session, request, channel) {
    const { subscriptions } = session;
    if (!subscriptions.has(channel) && subscriptions.size >= channel.service.settings["limits.subscriptionsPerSession"]) {
      const limit = "the most that limits.subscriptionsPerSession allows: unsubscribe from a channel first";
      const reason = `the session has ${subscriptions.size} subscriptions, ${limit}`;
      throw new GatewayRefusal(-14001, reason, { cause: "TOO_MANY_SUBSCRIPTIONS" });
    }
    subscriptions.set(channel, request);
    setUnsubscribed(session, channel, false);
    session.reply(request, { seq: channel.seq });
    channel.sendSnapshots(session);
  },

  unsubscribe(session, request, channel) {
    if (session.subscriptions.has(channel)) {
      for (const waiter of session.waiters())
        if (waiter.locks[0].channel === channel) waiter.refuse("UNSUBSCRIBED", "you unsubscribed from the channel");
      setUnsubscribed(session, channel, true);
      session.subscriptions.delete(channel);
    }
    session.reply(request);
  },

  getTicket(session, request, channel) {
    const owner = guardOf(session, request, channel);
    session.reply(request, { ticket: ticketOf(owner), endsInMs: owner.endsInMs() });
  },

  getChannelMetadata: (session, request, { storage }) => session.reply(request, storage.view()),
  setChannelMetadata: writeStorage,
  updateChannelMetadata: writeStorage,
  removeChannelMetadata: writeStorage,
};

/** @param {any} request @returns {string[]} */
const namesIn = ({ lockName, lockNames = [lockName] }) => lockNames;

/** @param {Lock} lock @param {number} token */
const staleToken = (lock, token) => lock.refusal(-14006, `${lock.ownerText()}, and ${token} is not its latest fencing token`);

const checkMayOwn = (/** @type {Waiter} */ waiter) => {
  const { service, session, locks } = waiter;
  const added = locks.filter((lock) => !lock.isHeldByCaller(waiter)).length;
  const { "limits.locksPerUser": ownedMax } = service.settings;
  const owned = session.user.owners.size;
  if (!added || owned + added <= ownedMax) return;
  const reason = `your sessions own ${owned} locks, and limits.locksPerUser allows ${ownedMax}: release some first`;
  throw new Refusal(-14001, reason, { cause: "TOO_MANY_HELD" });
};

/**
 * Whether this user would crowd others out of a queue or a shared lock: at least half of its `placesMax` places are taken, and the user
 * already has `limits.placesPerUser` of them.
 * @param {Waiter} waiter @param {{session: {userId: string}}[]} places @param {number} placesMax
 */
const crowds = ({ service, session: { userId } }, places, placesMax) => {
  const { "limits.placesPerUser": ownMax } = service.settings;
  return ownMax > 0 && 2 * places.length >= placesMax && places.filter(({ session }) => session.userId === userId).length >= ownMax;
};

const checkMayShare = (/** @type {Waiter} */ waiter) => {
  const { "limits.placesPerUser": ownMax } = waiter.service.settings;
  const crowded = waiter.locks.find(
    ({ maxHolders, owners, waiters }) => maxHolders > ownMax && crowds(waiter, [...owners, ...waiters], maxHolders),
  );
  if (!crowded) return;
  const count = `your sessions share or wait for the lock '${crowded.ref.lockName}' ${ownMax} times or more (limits.placesPerUser)`;
  throw new Refusal(-14001, `${count}, and its other places are for other users`, { cause: "TOO_MANY_PLACES" });
};

/** @param {Waiter} waiter @param {Lock} busy */
const checkMayWait = (waiter, busy) => {
  const { service, session, request, locks } = waiter;
  const { "limits.waitersPerLock": waitersMax, "limits.waitersPerUser": waitsMax } = service.settings;
  if (!request.retry && busy.isModerated)
    throw busy.refusal(-14007, "the lock is moderated: wait in its queue for an admission", "NOT_ADMITTED");
  if (!request.retry) throw busy.refusal(-14007, busy.ownerText(), "BUSY");
  const full = locks.find(({ waiters }) => waiters.length >= waitersMax);
  if (full) {
    const count = `${full.waiters.length} waiters, the most that limits.waitersPerLock allows`;
    throw full.refusal(-14007, `${full.ownerText()} and its queue is full: ${count}`, "QUEUE_FULL");
  }
  const waits = [...session.user.waiters].reduce((sum, each) => sum + each.locks.length, 0);
  if (waits + locks.length > waitsMax) {
    const count = `your sessions are already waiting for ${waits} locks, the most that limits.waitersPerUser allows`;
    throw busy.refusal(-14007, `${busy.ownerText()}, and ${count}`, "TOO_MANY_WAITS");
  }
  const crowded = locks.find(({ waiters }) => crowds(waiter, waiters, waitersMax));
  if (crowded) {
    const count = `your sessions have ${service.settings["limits.placesPerUser"]} or more places in its queue (limits.placesPerUser)`;
    throw crowded.refusal(-14007, `${crowded.ownerText()}, and ${count}: the rest are for other users`, "TOO_MANY_PLACES");
  }
};

/**
 * Returns the session's waiter for this lock. A waiter from a later acquire than `acquireId` is ignored, so that a delayed request cannot
 * cancel or change a newer wait.
 * @param {Lock} lock @param {Session} session @param {{ acquireId?: number }} request
 */
const waitMeant = (lock, session, { acquireId = Infinity }) => {
  const waiter = lock.waiterOf(session);
  return waiter && waiter.request.id <= acquireId ? waiter : undefined;
};

/** @param {Lock} lock @param {Session} session @param {any} request */
const grantToRelease = (lock, session, { fencingToken, keep, acquireId = Infinity }) => {
  const kept = lock.keptFor(session);
  const own = lock.ownerOf(session) ?? (keep ? undefined : kept);
  const [owner] = lock.owners;
  if (!own) {
    if (kept) throw lock.refusal(-14006, "none of your sessions holds the lock; it is already being kept for you");
    const isOwn = owner?.session.userId === session.userId && !owner.isLeft;
    throw lock.refusal(-14006, !owner ? "nobody owns the lock" : isOwn ? "another session of yours owns the lock" : lock.ownerText());
  }
  if (fencingToken && fencingToken !== own.token)
    throw lock.refusal(-14006, `you own the lock with token ${own.token}, not ${fencingToken}`);
  if (own.session === session && own.acquireId > acquireId)
    throw lock.refusal(-14006, "'acquireId' refers to an earlier request, and you have acquired the lock again since then");
  return own;
};

/** Finds the waiter to whom an owner hands the lock over, or throws. @param {import("./owner.js").Owner} owner @param {string} to */
const heirOf = (owner, to) => {
  const { lock } = owner;
  const others = lock.owners.filter((each) => each !== owner);
  const heir = lock.waiters.find((waiter) =>
    waiter.session.isOnline && waiter.session.userId === to && !waiter.request.lockNames && lock.hasRoom(waiter, others));
  if (heir) return heir;
  const reason = `you still own the lock: '${to}' is offline, is not waiting for it, or is waiting for several locks`;
  throw lock.refusal(-14007, reason, "NOT_WAITING");
};

/**
 * Returns the session's grant of the lock that a write or a ticket request names. Throws if the session does not own that lock, or if the
 * fencing token or the mode does not match.
 * @param {Session} session @param {any} request @param {Channel} channel
 */
const guardOf = (session, { lockName, fencingToken, mode }, channel) => {
  const own = channel.locks.get(lockName)?.ownerOf(session);
  if (!own) throw new Refusal(-12008, `you do not own the lock '${lockName}'`);
  if (fencingToken && fencingToken !== own.token)
    throw new Refusal(-12008, `you own the lock '${lockName}' with token ${own.token}, not ${fencingToken}`);
  if (own.isShared && mode !== "shared") throw new Refusal(-12008, `you own the lock '${lockName}' in 'shared' mode`);
  return own;
};

/** @param {Session} session @param {Channel} channel @param {boolean} isUnsubscribed */
const setUnsubscribed = (session, channel, isUnsubscribed) => {
  for (const owner of session.grants().filter(({ lock }) => lock.channel === channel)) {
    owner.isUnsubscribed = isUnsubscribed;
    owner.presenceChanged();
  }
};
