// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine's record of each lock that has a claim, a grant or a request in flight. The
 * table also remembers which locks have changed, and so may need a step.
 * @format
 */
import { channelKeyOf, keyOf, lockRefOf } from "../base/lock-ref.js";
import { countsAsHolder, isAsking, isHolding, takesTurns } from "./claim.js";
/** @import { Ref, StatedGrant } from "../base/internal.js" */
/** @import { ChannelRef, Grant, LockRef, RtmError } from "../rtm-locks.js" */
/** @import { Claim } from "./claim.js" */

/**
 * This client's state of one lock.
 * @typedef {object} Lock
 * @property {LockRef} ref
 * @property {Claim[]} claims in the order of their turns
 * @property {Set<Claim>} active the claims that are asking or holding, in the order of their start
 * @property {Set<Claim>} special the claims that may do more than wait for their turn. With this
 *   and `active`, a step does not have to look at a long queue of `withLock` calls
 * @property {Set<unknown>} inFlight the releases, cancellations and changes without an outcome yet
 * @property {number} [token] the fencing token of the grant that the service has, or may have, for
 *   this session; `Infinity` if it is unknown
 * @property {Grant} [lentGrant] the grant of `keepLock` or a handle, which `withLock` may borrow
 * @property {boolean} [isReserved] the grant outlives its session
 * @property {boolean} [staysReserved] the lock stays reserved for the user after its release
 * @property {boolean} [isUsed] a claim that held the current grant has ended
 * @property {boolean} [isLeftToApp] no claim has the grant, and it is up to the app to release it
 * @property {RtmError} [releaseRefusal] why the service has refused to release the grant
 */

/**
 * Records which grant of the lock the session has.
 * @param {Lock} lock
 * @param {Partial<StatedGrant>} grant
 */
export function setGrant(lock, { fencingToken, keptMs = 0 }) {
  if (fencingToken !== lock.token) {
    lock.lentGrant = undefined;
    resetGrantUse(lock);
  }
  lock.token = fencingToken;
  lock.isReserved = keptMs > 0;
}

/** @param {Lock} lock */
export const clearGrant = (lock) => setGrant(lock, {});

/** Forgets what earlier claims have done with the lock's grant. @param {Lock} lock */
export function resetGrantUse(lock) {
  lock.isUsed = false;
  lock.isLeftToApp = false;
  lock.releaseRefusal = undefined;
  lock.staysReserved = false;
}

/** @param {Set<Claim>} claims @param {(claim: Claim) => unknown} isMeant */
export function findIn(claims, isMeant) {
  for (const claim of claims) if (isMeant(claim)) return claim;
  return undefined;
}

/** The lock's special claims, in the order of their turns. @param {Lock} lock */
export const specialClaimsOf = ({ claims, special }) =>
  special.size > 1 ? claims.filter((claim) => special.has(claim)) : [...special];

/** @param {Lock} lock */
export const isHeld = (lock) => !!findIn(lock.active, isHolding);

/** Whether no request for the lock is unanswered, not even an acquire. @param {Lock} lock */
export const isQuiet = (lock) => !lock.inFlight.size && !findIn(lock.active, isAsking);

/**
 * A claim with an unanswered acquire wants the grant, because the reply may be this very grant.
 * However, a pending `acquireLock` does not count once the grant's holder has finished. Otherwise,
 * calling `acquireLock` inside `withLock` would keep `withLock` from releasing the lock.
 * @param {Claim} claim
 * @param {Lock} lock
 */
function wantsGrant(claim, lock) {
  if (countsAsHolder(claim)) return true;
  return isAsking(claim) && (takesTurns(claim) || !lock.isUsed);
}

/** Whether the session has a grant that the SDK has to release. @param {Lock} lock */
export function isUnwanted(lock) {
  if (!lock.token || lock.isLeftToApp) return false;
  const isWanting = (/** @type {Claim} */ claim) => wantsGrant(claim, lock);
  return !findIn(lock.active, isWanting) && !findIn(lock.special, isWanting);
}

export function createLockTable() {
  /** By channel and name. @type {Map<string, Map<string, Lock>>} */
  const channels = new Map();
  /** @type {Set<Lock>} */
  const changed = new Set();

  /** @param {ChannelRef} channel */
  const locksOf = (channel) => channels.get(channelKeyOf(channel));

  /** @param {Ref} ref */
  const find = (ref) => locksOf(ref)?.get(lockRefOf(ref).lockName);

  const all = () => [...channels.values()].flatMap((locks) => [...locks.values()]);

  /** @param {Lock} lock */
  function forgetIfIdle(lock) {
    const isNeeded = lock.claims.length > 0 || lock.token || lock.inFlight.size;
    if (isNeeded) return;
    const locks = locksOf(lock.ref);
    locks?.delete(lock.ref.lockName);
    if (!locks?.size) channels.delete(channelKeyOf(lock.ref));
  }

  return {
    all,

    /**
     * Returns the record of a lock, creating it if necessary, and marks it as changed.
     * @param {LockRef} ref
     * @returns {Lock}
     */
    open({ channel, channelType, lockName }) {
      const ref = { channel, channelType, lockName };
      const locks = locksOf(ref) ?? new Map();
      const lock = find(ref) ?? {
        ref,
        claims: [],
        active: new Set(),
        special: new Set(),
        inFlight: new Set(),
      };
      locks.set(lockName, lock);
      channels.set(channelKeyOf(ref), locks);
      changed.add(lock);
      return lock;
    },

    /** @param {Lock[]} locks */
    markChanged(locks) {
      for (const lock of locks) changed.add(lock);
    },

    /**
     * Returns the first step that a changed lock needs. A lock that needs none is marked as
     * unchanged, and is forgotten if it is idle.
     * @template Step
     * @param {(lock: Lock) => Step | undefined} stepOf
     */
    next(stepOf) {
      for (const lock of changed) {
        const step = stepOf(lock);
        if (step) return step;
        changed.delete(lock);
        forgetIfIdle(lock);
      }
      return undefined;
    },

    /** What other modules may ask. None of these changes anything. */
    queries: {
      keys: () => all().map(({ ref }) => keyOf(ref)),
      isEmpty: () => !channels.size,

      /** How many locks of a channel this client holds or wants. @param {ChannelRef} channel */
      countIn: (channel) => locksOf(channel)?.size ?? 0,

      /** @param {Ref} ref */
      tokenOf: (ref) => find(ref)?.token,

      /** @param {Ref} ref */
      releaseRefusalOf: (ref) => find(ref)?.releaseRefusal,

      /** @param {Ref} ref */
      inFlightOf: (ref) => [...(find(ref)?.inFlight ?? [])],

      /** @param {Ref} ref */
      claimsOf: (ref) => find(ref)?.claims ?? [],

      /** The claims that are asking or holding. @param {Ref} ref */
      activeClaimsOf: (ref) => [...(find(ref)?.active ?? [])],

      /** @param {ChannelRef} channel */
      claimsIn(channel) {
        const locks = [...(locksOf(channel)?.values() ?? [])];
        return [...new Set(locks.flatMap(({ claims }) => claims))];
      },

      /** @param {Ref} ref */
      owesRelease(ref) {
        const lock = find(ref);
        return !!lock && isUnwanted(lock);
      },
    },
  };
}
