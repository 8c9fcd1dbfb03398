// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine of a client's locks. For each lock, it knows what the app wants (a list of claims) and what the service has, and
 * decides what to send so that the two agree. It sends only one modifying request for a lock at a time; lock-turns.js lists the exceptions.
 *
 * The machine is pure: inputs change its state, `next` returns the steps to take, and claims.js performs them. A *claim* is one request of
 * the app for a lock. It is a *call* (`acquireLock`), a *task* (`withLock` or Web Locks) or a *page* claim (`keepLock` or a handle);
 * claim-policies.js has their differences. A *reader* is a claim in shared mode, a *list* is a claim for several locks, and a *guest* is a
 * task that uses the grant of a page claim. A QUEUED claim waits inside the client until lock-turns.js gives it its turn, and an ASKING
 * claim has sent its acquire.
 *
 * | a claim that is | what happens | next state |
 * | --- | --- | --- |
 * | QUEUED | its turn has come | ASKING; a guest is HOLDING at once |
 * | QUEUED | it is a reader, and the acquire of a reader with equal options is answered | the same as that reader |
 * | QUEUED | it does not wait and another claim is in its way, or `cancelAcquire` | DONE |
 * | ASKING | granted | HOLDING |
 * | ASKING | a reader would prolong the client's shared grant while other clients wait | QUEUED, at the end |
 * | ASKING | a lock that it may create is removed, its take-over is refused, or the session owns a part of its list | QUEUED |
 * | ASKING | a list is part of a deadlock, and claims of this client are behind it | QUEUED, at the end |
 * | ASKING | a page is refused temporarily | PAUSED |
 * | ASKING | any other refusal | DONE |
 * | ASKING | a page's take-over differs from what the service has | ASKING: the wait is changed |
 * | HOLDING | a page's time limits or note differ from what the service has | HOLDING: they are sent |
 * | HOLDING | a page can no longer trust a grant that the service may still have | QUEUED, in its place |
 * | HOLDING | a page's grant reaches its deadline | DONE |
 * | HOLDING | a page's grant ends in another way, or has already ended when it arrives | PAUSED |
 * | HOLDING | the grant of a call, of a task or of a page that does not wait ends | DONE |
 * | PAUSED | the pause is over | QUEUED |
 * | any | the grant that a page has lost turns out to have ended at its deadline | DONE |
 * | any | withdrawn | DONE; its wait is cancelled |
 *
 * The machine releases any grant that no claim holds or is asking for. Such a grant can come from a claim that has left, a late reply or a
 * login.
 */
import { LockLostError, causeOf, inUse } from "../base/errors.js";
import { channelKeyOf, keyOf, lockRefOf } from "../base/lock-ref.js";
import {
  admitGuests, blockerOf, firstOf, isHolding, isQueued, isQuiet, isUnwanted, isWaitingList, listInTheWayOf, nextInTurn, ridersOf, usersOf,
} from "./lock-turns.js";
import { isEarlierRelease, isTakeOverRefused, mayChangeLater } from "./refusals.js";
/** @import { Ref, StatedGrant } from "../base/internal.js" */
/** @import { ChannelRef, Grant, LockRef, RtmError } from "../rtm-locks.js" */
/** @import { Claim, Lock, ClaimRequest } from "./lock-turns.js" */

/**
 * @typedef {{ type: "RELEASE", ref: LockRef, token?: number, keep?: boolean }
 *   | { type: "JOIN", claim: Claim, grant: Grant }
 *   | { type: "ACQUIRE" | "CHANGE_WAIT" | "CHANGE_TERMS" | "CANCEL" | "ABANDON" | "PAUSE" | "YIELD" | "OPEN_LATER", claim: Claim }
 *   | { type: "REFUSE", claim: Claim, error: RtmError }
 *   | { type: "END", claim: Claim, error?: RtmError }} Step
 */

/**
 * Creates a claim. The claim of `keepLock` or a handle starts paused, so that the app can change its options before the acquire is sent.
 * @param {ClaimRequest} request @returns {Claim}
 */
export const claimOf = (request) => ({ ...request, phase: request.policy.isStanding ? "PAUSED" : "QUEUED", locks: [], arrival: 0 });

export function createLockMachine() {
  /** The locks that have a claim, a grant or a request in flight, by channel and name. @type {Map<string, Map<string, Lock>>} */
  const channels = new Map();
  /** The locks that have changed, and so may need a step. @type {Set<Lock>} */
  const changed = new Set();
  /** The steps that transitions have queued. @type {Step[]} */
  const orders = [];
  let arrivals = 0;

  const find = (/** @type {Ref} */ ref) => channels.get(channelKeyOf(ref))?.get(lockRefOf(ref).lockName);

  const all = () => [...channels.values()].flatMap((locks) => [...locks.values()]);

  /** Returns the state of a lock, creating it if necessary, and marks it as changed. @param {LockRef} ref */
  const open = ({ channel, channelType, lockName }) => {
    const ref = { channel, channelType, lockName };
    const locks = channels.get(channelKeyOf(ref)) ?? new Map();
    /** @type {Lock} */
    const lock = locks.get(lockName) ?? { ref, claims: [], users: new Set(), inFlight: new Set() };
    channels.set(channelKeyOf(ref), locks.set(lockName, lock));
    changed.add(lock);
    return lock;
  };

  const forgetIfIdle = (/** @type {Lock} */ { ref, claims, token, inFlight }) => {
    if (claims.length || token || inFlight.size) return;
    const locks = channels.get(channelKeyOf(ref));
    locks?.delete(ref.lockName);
    if (!locks?.size) channels.delete(channelKeyOf(ref));
  };

  /** @param {Lock} lock @param {Partial<StatedGrant>} [grant] */
  const setGrant = (lock, { fencingToken: token, keptMs = 0 } = {}) => {
    if (token !== lock.token) lock.grant = lock.isUsed = lock.isLeftToApp = lock.staysReserved = undefined;
    lock.token = token;
    lock.isReserved = keptMs > 0;
  };

  // Transitions of a claim

  /** @param {Claim} claim @param {Claim["phase"]} phase */
  const move = (claim, phase) => {
    claim.phase = phase;
    for (const lock of claim.locks) {
      changed.add(lock);
      if (phase === "ASKING" || phase === "HOLDING") lock.users.add(claim);
      else lock.users.delete(claim);
      // A queued claim for several locks lets later claims go first while it waits for an earlier claim, such as this one. A claim on one
      // of its other locks may therefore be able to start now, so mark those locks as changed.
      if (phase === "ASKING") for (const list of lock.claims.filter(isWaitingList)) list.locks.forEach((other) => changed.add(other));
    }
    if (phase === "PAUSED") orders.push({ type: "PAUSE", claim });
  };

  /** @param {Claim} claim @param {Lock} lock */
  const leave = (claim, lock) => {
    lock.claims = lock.claims.filter((other) => other !== claim);
    lock.users.delete(claim);
    claim.locks = claim.locks.filter((other) => other !== lock);
    if (!claim.locks.length) claim.phase = "DONE";
    changed.add(lock);
  };

  /** @param {Claim} claim @param {boolean} [staysReserved] */
  const remove = (claim, staysReserved = claim.staysReserved ?? true) => {
    claim.staysReserved = staysReserved;
    for (const lock of claim.locks) {
      lock.isUsed ||= claim.hasGrant;
      if (claim.policy.isStanding && (claim.hasGrant || claim.phase === "ASKING")) lock.staysReserved = staysReserved;
      leave(claim, lock);
    }
    claim.phase = "DONE";
  };

  /** @param {Claim} claim @param {RtmError} [error] */
  const end = (claim, error) => {
    remove(claim);
    orders.push({ type: "END", claim, error });
  };

  /** @param {Claim} claim @param {boolean} [staysReserved] whether a kept lock stays reserved for the user */
  const withdraw = (claim, staysReserved) => {
    if (claim.phase === "ASKING") orders.push({ type: "ABANDON", claim });
    remove(claim, staysReserved);
  };

  /** Ends the claim of `keepLock` or a handle whose grant has reached a time limit that cannot be renewed. @param {Claim} claim */
  const expire = (claim) => {
    withdraw(claim, false);
    end(claim, new LockLostError({ cause: "DEADLINE" }));
  };

  /** @param {Claim} claim @param {Lock} lock @param {string} cause @param {boolean} hasEndedOnArrival */
  const lose = (claim, lock, cause, hasEndedOnArrival) => {
    switch (claim.policy.afterLoss(claim, cause)) {
      case "LEAVE_LOCK":
        leave(claim, lock);
        // Forget the grant when the user leaves the page. If the session still has it, the next login reply lists it.
        if (cause === "PAGE_HIDDEN") return setGrant(lock);
        // Leave the release to the app only if it knows the session's current grant. An abandoned acquire may have received a newer grant,
        // which the SDK has to release.
        lock.isLeftToApp = (claim.token ?? Infinity) >= (lock.token ?? 0);
        return;
      case "REMOVE":
        return remove(claim);
      case "END":
        return end(claim);
      case "RETRY":
        // After an unsubscribe, the service returns the same unusable grant until its ttl is over. Asking at once would be a busy loop.
        return move(claim, hasEndedOnArrival ? "PAUSED" : "QUEUED");
      case "PAUSE":
        return move(claim, "PAUSED");
    }
  };

  /** @param {Claim} claim */
  const queueAgain = (claim) => {
    for (const lock of claim.locks) lock.claims = [...lock.claims.filter((other) => other !== claim), claim];
    claim.arrival = ++arrivals;
    move(claim, "QUEUED");
    orders.push({ type: "YIELD", claim });
  };

  /**
   * Moves a claim without `retry` ahead of the queued claims for several locks. They let it pass at the moment, but may stop doing so
   * before its acquire is sent (see lock-turns.js). It would then have to wait, which a claim without `retry` must not do.
   * @param {Claim} claim
   */
  const moveAheadOfLists = (claim) => {
    for (const lock of claim.locks) {
      const place = lock.claims.findIndex((other) => other === claim || isWaitingList(other));
      lock.claims = [...lock.claims.slice(0, place), claim, ...lock.claims.slice(place).filter((other) => other !== claim)];
    }
  };

  /** @param {Claim} claim */
  const yieldToOthers = (claim) => {
    const [lock] = claim.locks;
    lock.isLeftToApp = false;
    if (!claim.waits) return end(claim, inUse());
    claim.isYielding = true;
    queueAgain(claim);
  };

  // What to send

  /** @param {Claim} claim @returns {Step} */
  const start = (claim) => {
    const { grant, claims } = claim.locks[0];
    if (claim.isGuest && grant) {
      move(claim, "HOLDING");
      return { type: "JOIN", claim, grant };
    }
    move(claim, "ASKING");
    // This shared claim had stepped back to let other clients have the lock. Now that it asks again, the other claims that stepped back may
    // share the lock with it.
    if (claim.isYielding) for (const other of claims) other.isYielding = false;
    claim.riders = claims.filter((other) => claim.readerKey && other.readerKey === claim.readerKey && isQueued(other));
    claim.isReplacing = claim.isDeadlocked = false;
    claim.askedTakeOver = claim.sentTakeOver = claim.takeOver;
    claim.sentTerms = claim.terms;
    return { type: "ACQUIRE", claim };
  };

  /** @param {Claim} claim */
  const needsChange = ({ policy, phase, isChanging, isReplacing, takeOver, sentTakeOver, terms, sentTerms }) => {
    if (!policy.isStanding || isChanging) return false;
    return phase === "ASKING" ? !isReplacing && takeOver !== sentTakeOver : phase === "HOLDING" && terms !== sentTerms;
  };

  /** @param {Claim} claim @returns {Step | undefined} */
  const change = (claim) => {
    if (claim.phase === "ASKING" && claim.isUnchangeable) {
      claim.isReplacing = !claim.takeOver !== !claim.askedTakeOver;
      claim.sentTakeOver = claim.takeOver;
      return claim.isReplacing ? { type: "CANCEL", claim } : undefined;
    }
    claim.isChanging = true;
    return { type: claim.phase === "ASKING" ? "CHANGE_WAIT" : "CHANGE_TERMS", claim };
  };

  /**
   * Avoids a deadlock in which a claim for locks A and B waits for a `withLock` call that holds A, while that call is queued behind the
   * claim for B. If needed, returns a step that cancels the claim's wait at the service, or lets others overtake the claim after a delay.
   * @param {Lock} lock @returns {Step | undefined}
   */
  const stepOfList = (lock) => {
    const asking = listInTheWayOf(lock);
    if (asking) {
      asking.isReplacing = asking.hasGivenWay = true;
      return { type: "CANCEL", claim: asking };
    }
    const first = firstOf(lock);
    if (!first || !isWaitingList(first) || first.opensLater || !usersOf(first).length) return undefined;
    first.opensLater = true;
    return { type: "OPEN_LATER", claim: first };
  };

  /** @param {Lock} lock @returns {Step | undefined} */
  const stepOf = (lock) => {
    const { ref, token, isReserved, staysReserved } = lock;
    if (!lock.inFlight.size && isUnwanted(lock)) {
      setGrant(lock);
      return { type: "RELEASE", ref, token: token === Infinity ? undefined : token, keep: (isReserved && staysReserved) || undefined };
    }
    const starting = nextInTurn(lock);
    if (starting) return start(starting);
    const changing = lock.claims.find(needsChange);
    return changing && (isHolding(changing) ? isQuiet(lock) : !lock.inFlight.size) ? change(changing) : stepOfList(lock);
  };

  return {
    /** Returns the next step, and assumes that the caller performs it. After each input, call this until it returns nothing. */
    next() {
      for (const lock of changed) {
        const step = orders.shift() ?? stepOf(lock);
        if (step) return step;
        changed.delete(lock);
        forgetIfIdle(lock);
      }
      return orders.shift();
    },

    keys: () => all().map(({ ref }) => keyOf(ref)),
    isEmpty: () => !channels.size,
    /** The number of locks in a channel that this client holds or wants. */
    countIn: (/** @type {ChannelRef} */ channel) => channels.get(channelKeyOf(channel))?.size ?? 0,
    tokenOf: (/** @type {Ref} */ ref) => find(ref)?.token,
    inFlightOf: (/** @type {Ref} */ ref) => [...(find(ref)?.inFlight ?? [])],
    owesRelease: (/** @type {Ref} */ ref) => [find(ref)].some((lock) => lock && isUnwanted(lock)),
    claimsOf: (/** @type {Ref} */ ref) => find(ref)?.claims ?? [],
    claimsIn: (/** @type {ChannelRef} */ channel) =>
      [...new Set([...(channels.get(channelKeyOf(channel))?.values() ?? [])].flatMap(({ claims }) => claims))],

    // Inputs from the app

    /** @param {Claim} claim */
    add(claim) {
      claim.locks = claim.refs.map(open);
      claim.arrival = ++arrivals;
      for (const lock of claim.locks) {
        if (claim.steals) lock.claims.unshift(claim);
        else lock.claims.push(claim);
        if (claim.mayJoin) admitGuests(lock);
      }
      if (claim.waits) return;
      if (blockerOf(claim)) end(claim, inUse());
      else if (claim.policy.isManaged) moveAheadOfLists(claim);
    },

    withdraw,
    expire,

    /** @param {Claim} claim @param {Partial<Pick<ClaimRequest, "waits" | "creates" | "takeOver" | "terms" | "isPostponed">>} changes */
    update(claim, changes) {
      for (const lock of Object.assign(claim, changes).locks) changed.add(lock);
    },

    /**
     * Ends the claims that are queued in this client, but not those that are waiting at the service.
     * @param {Ref} ref @param {RtmError} error
     */
    cancel(ref, error) {
      const queued = find(ref)?.claims.filter(isQueued) ?? [];
      for (const claim of queued) end(claim, error);
      return queued.length > 0;
    },

    resume: (/** @type {Claim} */ claim) => void (claim.phase === "PAUSED" && move(claim, "QUEUED")),

    /** Lets others overtake a claim for several locks again, when its `OPEN_LATER` timer fires. @param {Claim} list */
    openAgain(list) {
      Object.assign(list, { opensLater: false, awaited: usersOf(list) });
      for (const lock of list.locks) changed.add(lock);
    },

    // Inputs from the service

    /** @param {Claim} claim a claim whose waiting acquire the service has found in a deadlock */
    onDeadlock(claim) {
      claim.isDeadlocked = true;
      for (const lock of claim.locks) changed.add(lock);
    },

    /**
     * Records the fencing token as soon as an acquire is answered. `onGrant` follows once the grant is known to be valid.
     * @param {StatedGrant} grant
     */
    onAnswer: (grant) => setGrant(open(grant), grant),

    /**
     * Records a grant of the session that no claim is waiting for, such as a late reply to a cancelled acquire. The lock is then released,
     * unless a claim holds it or is asking for it.
     * @param {StatedGrant} grant @param {boolean} [keep]
     */
    onUnclaimedGrant(grant, keep) {
      const lock = open(grant);
      if (grant.fencingToken < (lock.token ?? 0)) return;
      setGrant(lock, grant);
      lock.isLeftToApp = false;
      if (!lock.claims.some(isHolding)) lock.staysReserved = keep;
    },

    /** @param {Claim} claim in the phase ASKING @param {Grant & { wanted?: boolean }} grant @param {boolean} [isLast] */
    onGrant(claim, grant, isLast) {
      const isProlonging = (/** @type {Lock} */ { isUsed, claims }) => isUsed || claims.some(isHolding);
      const isReader = claim.isShared && claim.policy.isManaged && !claim.hasGrant;
      const riders = ridersOf(claim);
      if (isReader && grant.wanted && claim.locks.some(isProlonging)) return [claim, ...riders].forEach(yieldToOthers);
      // If `acquireLock` got a lock that this client already holds, do not track it a second time. One release frees the lock, however
      // often it was acquired.
      for (const lock of claim.locks) if (!claim.policy.isManaged && lock.claims.some(isHolding)) leave(claim, lock);
      if (!claim.locks.length) return;
      for (const each of [claim, ...riders]) {
        Object.assign(each, { hasGrant: true, token: grant.fencingToken, isLast, takeOver: undefined, isUnchangeable: false });
        move(each, "HOLDING");
        if (each !== claim) orders.push({ type: "JOIN", claim: each, grant });
      }
      for (const lock of claim.locks) {
        lock.isUsed = lock.isLeftToApp = lock.staysReserved = false;
        if (claim.policy.admitsGuests) lock.grant = grant;
        admitGuests(lock);
      }
    },

    /** @param {Claim} claim in the phase ASKING @param {RtmError} error */
    onRefusal(claim, error) {
      const { policy, isReplacing, askedTakeOver } = claim;
      if (isReplacing && causeOf(error) === "CANCELLED") return claim.locks.length > 1 ? queueAgain(claim) : move(claim, "QUEUED");
      // A take-over that was added with `changeWait` ends with that wait, so the next acquire must not repeat it.
      if (claim.takeOver === claim.sentTakeOver && claim.takeOver !== askedTakeOver) claim.takeOver = undefined;
      const next = policy.afterRefusal(claim, error);
      if (next === "RETRY") return move(claim, "QUEUED");
      if (isTakeOverRefused(claim, error)) {
        claim.takeOver = undefined;
        orders.push({ type: "REFUSE", claim, error });
        return move(claim, "QUEUED");
      }
      if (next === "RELEASE_AND_RETRY") {
        for (const lock of claim.locks) if (!lock.claims.some(isHolding)) setGrant(lock, { fencingToken: Infinity });
        claim.hasCleared = true;
        return move(claim, "QUEUED");
      }
      if (next === "PAUSE") return move(claim, "PAUSED");
      const reason = policy.errorOf(claim, error);
      // Other shared claims that were relying on this acquire fail with it, except after a timeout, because each has its own time limit.
      const riders = causeOf(error) === "TIMEOUT" ? [] : ridersOf(claim);
      for (const each of [claim, ...riders]) end(each, reason);
    },

    /**
     * Takes the outcome of `CHANGE_WAIT` or `CHANGE_TERMS`. After a temporary error, the machine repeats the step at once. To avoid a busy
     * loop, the caller must wait a while before it reports such an error.
     * @param {Claim} claim
     * @param {Pick<ClaimRequest, "takeOver"> | Pick<ClaimRequest, "terms">} sent
     * @param {RtmError} [error]
     */
    onChanged(claim, sent, error) {
      claim.isChanging = false;
      for (const lock of claim.locks) changed.add(lock);
      if (error && mayChangeLater(error)) return;
      if (!("takeOver" in sent)) {
        claim.sentTerms = /** @type {ClaimRequest} */ (sent).terms;
        if (error) orders.push({ type: "REFUSE", claim, error });
      } else if (!error) claim.sentTakeOver = sent.takeOver;
      else if (isEarlierRelease(error) && !sent.takeOver?.own) claim.isUnchangeable = true;
      else if (claim.phase === "ASKING" && claim.takeOver === sent.takeOver) {
        claim.takeOver = claim.sentTakeOver;
        orders.push({ type: "REFUSE", claim, error });
      }
    },

    /**
     * Called when a grant has ended in this client, although the service may still have it. The policy of each claim that held the grant
     * decides whether that claim ends or asks again.
     * @param {LockRef} ref
     * @param {string} cause
     * @param {Claim} [only] the only claim to update, if the grant ended before that claim got it
     */
    onGrantEnd(ref, cause, only) {
      const lock = open(ref);
      for (const claim of lock.claims.filter((each) => !only || each === only)) {
        if (isHolding(claim)) lose(claim, lock, cause, !!only);
        else if (claim.isGuest) claim.isGuest = claim.hasGrant = false;
      }
    },

    /**
     * Records that the service has ended this grant and all earlier ones.
     * @param {LockRef & { fencingToken?: number, cause?: string }} grant
     */
    onGone(grant) {
      const { fencingToken = Infinity, cause } = grant;
      const lock = open(grant);
      if ((lock.token ?? 0) <= fencingToken) setGrant(lock);
      // `keepLock` and handles must not ask again after a deadline. They normally know that from the grant (`isLast`), but not if the
      // deadline was set while they already held the lock, so end their claims here.
      if (cause === "DEADLINE") lock.claims.filter(({ policy, token }) => policy.isStanding && token === fencingToken).forEach(expire);
    },

    /**
     * Records that a release, a cancellation or a change is in flight.
     * @param {LockRef} ref @param {unknown} request identifies it in `onOutcome`
     */
    onSent: (ref, request) => void open(ref).inFlight.add(request),

    /** @param {LockRef} ref @param {unknown} request */
    onOutcome: (ref, request) => void open(ref).inFlight.delete(request),

    /** The service has refused a release, so the session still has this grant. @param {LockRef} ref @param {number} token */
    onReleaseRefused(ref, token) {
      const lock = open(ref);
      if (!lock.token) Object.assign(lock, { token, isLeftToApp: true });
    },

    /**
     * A new session has begun, without any grants. Pending acquires are sent again as they were first sent, so the service no longer has
     * any later change to their take-over.
     */
    onNewSession() {
      for (const lock of all()) {
        setGrant(open(lock.ref));
        for (const claim of lock.claims) claim.sentTakeOver = claim.askedTakeOver;
      }
    },

    /**
     * Ends the claims of `keepLock` and handles, and forgets all grants, because the client has logged out or another page has taken its
     * session.
     */
    onClientEnd() {
      for (const lock of all()) {
        for (const claim of lock.claims) if (claim.policy.isStanding) end(claim);
        setGrant(open(lock.ref));
      }
    },
  };
}
