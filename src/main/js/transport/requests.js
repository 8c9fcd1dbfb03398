// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the requests that have no reply yet, oldest first. Each promise settles. Each request takes effect at most once, because a retry
 * has the same `id`, by which the service deduplicates it (protocol/locks.md#rules, rule 6). Only a request that has certainly had
 * no effect may get a new one.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | PENDING | the client is connected, or has sent its first login (early-requests.js) | SENT |
 * | SENT | the connection is lost, and the session resumed | SENT again |
 * | SENT | an error that is not final (`UNDECIDED`) | BACKOFF, or settled if it must not be retried |
 * | SENT | the login token lacks a right, and the app can give another one | BACKOFF, once |
 * | BACKOFF | the delay is over, or the token is renewed | SENT again |
 * | PENDING, BACKOFF | it is due, but has to wait for an earlier request (lock-order.js) | PENDING, until its turn |
 * | PENDING | it is due, but too many others are on their way (pacing.js) | PENDING, until there is room |
 * | PENDING, SENT | it is due, but the node could not serve it (node-abilities.js) | settled, forgotten |
 * | SENT | a reply that came out of turn (lock-order.js) | PENDING with a new id, until its turn |
 * | SENT | any other reply | settled, forgotten |
 * | any | deadline, abort, long outage | settled; ABANDONED if the service must still get it, else forgotten |
 * | ABANDONED | the reply | forgotten; if the reply grants a lock, `onReply` releases it |
 * | any | a new session | PENDING if it only reads, waits, was never sent or follows such an acquire, else settled |
 */
import { activation, now, since, startTimer } from "../base/clock.js";
import { LACKS_RIGHT, OUTCOME_UNKNOWN, RATE_LIMITED, RtmError, UNAVAILABLE, UNDECIDED, refusal } from "../base/errors.js";
import { keyOf, keysOf, lockRefOf } from "../base/lock-ref.js";
import { deferred, ignore } from "../base/promises.js";
import { bySerial, dequeue, enqueue } from "../base/queue.js";
import { warnOnce } from "../base/warnings.js";
import { createLastCalls } from "./last-calls.js";
import { createLockOrder, hadNoEffect } from "./lock-order.js";
import { createPacing, continuesWork } from "./pacing.js";
/** @import { Fields, Json, Ref, Timer } from "../base/internal.js" */
/** @import { Queue } from "../base/queue.js" */
/** @import { AcquireOptions } from "../rtm-locks.js" */

const IS_IDEMPOTENT = /^(ask|get|sub|unsub|ping|renew)/;
/**
 * These operations are retried until the service has them, even after their promise has rejected. Otherwise a lock that nobody wants would
 * stay held.
 */
const MUST_ARRIVE = /^(release|cancel)/;
/**
 * These operations are retried when they hit the rate limit. A subscribe or a storage write is not, because a later one could overtake it.
 */
const IS_THROTTLED = /(Lock|Waiter|Channel)$|^get/;
const THROTTLE_MS = 100;
/** The cap on the measured round-trip time. A longer round trip is caused by a stall, and does not predict the next one. */
const ROUND_TRIP_MS_MAX = 1000;
/** How long a request waits for a new login token. */
const RENEWAL_MS_MAX = 10_000;
/** After the timeout of a wait, the service has this long, plus two round trips, to report it or to grant a free lock. */
const LAST_REPLY_MS = 1000;
/** With this many requests for one lock, further calls wait in the backlog. They are enough to fill a send window. */
const CROWD_MIN = 300;

/** @typedef {import("../base/queue.js").Kind<Request>} Kind */

/** @type {Record<string, Kind>} */
const kindsByOp = {};
/** The kind of the requests with this operation. @param {string} op */
const ofOp = (op) => (kindsByOp[op] ??= (request) => request.op === op);
/** @type {Kind} */
const isSentAcquire = ({ op, sends, sentAt }) => op === "acquireLock" && (sends > 0 || sentAt !== undefined);
/** @type {Kind} */
const hasCaller = ({ isAbandoned }) => !isAbandoned;
/** @type {Kind} */
const hasAcquireId = ({ fields }) => fields.acquireId;

/** The delay before a retry: about one second, with jitter. */
export const backoffMs = () => 500 + 1000 * Math.random();

/**
 * @typedef {object} Request
 * @property {number} id
 * @property {number} serial counts the requests in the order in which they were made, whereas `id` may change
 * @property {string} op
 * @property {Fields} fields
 * @property {string} text the frame
 * @property {number} startedAt
 * @property {number} waitMs for how long it may wait at the service; `Infinity`: there is no deadline
 * @property {number} [waitEndsAt]
 * @property {number} sends the number of attempts that may have had an effect
 * @property {number} [sentAt] the time of the first attempt, because any reply may be a delayed reply to that attempt
 * @property {boolean} [isAbandoned] its promise has rejected; the service's reply is still to come
 * @property {boolean} mustArrive
 * @property {boolean} [isPatient] it is retried after every error that is not final
 * @property {number} postponements how often it was answered and then had to be sent again
 * @property {boolean} [mayBeOvertaken] its caller orders it among the other requests for its lock, instead of lock-order.js
 * @property {import("../locks/claim.js").Claim[]} [earlierClaims] for a channel's removal: the claims that it ends
 * @property {boolean} [isRenewal] it asks for a lock that the session may own
 * @property {boolean} [isUrgent] it must not wait behind a batch (pacing.js)
 * @property {boolean} [isFlushed] it waits for nothing, because the client is about to go (last-calls.js)
 * @property {boolean} [wasForbidden]
 * @property {boolean} [mayLackRight] its caller expects a refusal for a missing right, which causes neither a renewal nor a warning
 * @property {boolean} [endedWithoutEffect]
 * @property {number} [effectAt] if it was resent: when it took effect, by the service's clock
 * @property {number} [succeededAt] for a `setLock` or a write that is repeated: the timestamp of the success that its caller has got
 * @property {boolean} [isManual] for an acquire: only the user asks again for a place in the queue that has expired
 * @property {{ key: string, token: number }[]} [crossed] for an acquire: the releases that may have ended its grant,
 *   each with the lock and the highest fencing token that it affects
 * @property {Map<string, number>} [releasedAfter] for an acquire, by lock: how many `postponements` it had when a later release ended,
 *   not counting one whose retry was still to come
 * @property {Timer} [deadline]
 * @property {Timer} [backoff]
 * @property {Promise<Json>} promise
 * @property {(value: Json) => void} resolve
 * @property {(error: unknown) => void} reject
 * @property {AcquireOptions["onWaiting"]} [onWaiting]
 * @property {AcquireOptions["onWanted"]} [onWanted]
 * @property {import("../locks/confirmer.js").FirstTicket} [firstTicket]
 * @property {(reply: Json, request: Request) => unknown} [onReply] runs before any later frame; the promise resolves to its value
 * @property {(request: Request) => void} [onRefusal] runs before any later frame
 * @property {(reply: Json, request: Request) => void} [onEarlyGrant] gets a grant that came out of turn, before the acquire is repeated
 *
 * @typedef {(op: string, fields: Fields & object, more?: Partial<Request> & { deadlineMs?: number }) => Request} Start
 *
 * @param {object} options
 * @param {number} options.timeoutMs
 * @param {() => number} options.nextId
 * @param {(text: string) => boolean} options.send
 * @param {(madeAt: number) => Promise<unknown> | undefined} [options.onForbidden] resolves when the connection has a new token
 * @param {(request: Request) => RtmError | undefined} [options.objectionTo] why the request must not be sent to the present node
 */
export function createRequests({ timeoutMs, nextId, send, onForbidden, objectionTo }) {
  /** @type {Set<Request>} */
  const pending = new Set();
  /** @type {Map<number, Request>} */
  const byId = new Map();
  let highestSentId = 0;
  /** By each lock that they name, or else by their channel. @type {Map<string, Queue<Request>>} */
  const byLock = new Map();
  /** @type {Set<Request>} */
  const backingOff = new Set();
  const transmit = (/** @type {Request} */ request) => void transmitWith(send, request);
  const sendPing = () => start("ping", {}, { isPatient: true }).promise;
  const order = createLockOrder(transmit, sendPing, hurry);
  const pacing = createPacing(transmit, sendPing);
  let lastSerial = 0;
  let isWarned = false;
  let roundTripMs = 0;

  const all = () => [...pending];
  /** @param {Fields} ref @param {Kind} kind */
  const ofKind = (ref, kind) => {
    const lists = keysOf(ref).map((key) => byLock.get(key)?.list(kind) ?? []);
    return lists.length === 1 ? lists[0] : [...new Set(lists.flat())].sort(bySerial);
  };
  /** The pending requests with this operation for a channel, or for a lock. Requests for several locks match if they include that lock. */
  const matching = (/** @type {string} */ op, /** @type {Fields} */ ref) => ofKind(ref, ofOp(op));
  const sentAcquiresOf = (/** @type {Fields} */ ref) => ofKind(ref, isSentAcquire);

  /** @param {string} key */
  const isCrowded = (key) => {
    const queue = byLock.get(key);
    return !!queue && queue.size >= CROWD_MIN && queue.list(hasCaller).length >= CROWD_MIN;
  };

  /** @param {Request} request @param {{ sends: number, sentAt?: number }} attempts */
  const setAttempts = (request, attempts) => {
    Object.assign(request, attempts);
    for (const key of keysOf(request.fields)) byLock.get(key)?.update(request);
    order.reindex(request);
  };

  /** Makes a request urgent, because an urgent one has to wait for it. A new acquire is never urgent. @param {Request} request */
  function hurry(request) {
    if (request.isUrgent || request.op === "acquireLock") return;
    pacing.remove(request);
    request.isUrgent = true;
    order.resume(request);
  }

  /** Whether a request frees a lock that an unanswered acquire may have got. @param {Request} request */
  const releasesSentAcquire = ({ op, fields }) => op === "releaseLock" && sentAcquiresOf(fields).some(({ sends }) => sends);

  const forget = (/** @type {Request} */ request) => {
    pending.delete(request);
    byId.delete(request.id);
    for (const key of keysOf(request.fields)) dequeue(byLock, key, request);
    backingOff.delete(request);
    pacing.remove(request);
    order.remove(request);
    clearTimeout(request.deadline);
    clearTimeout(request.backoff);
  };

  /** Serializes a request with `id` and `op` first. The app's fields cannot override them. */
  const textOf = (/** @type {number} */ id, /** @type {string} */ op, /** @type {Fields} */ fields) =>
    JSON.stringify({ ...{ id, op }, ...fields, ...{ id, op } });

  const deadlineAfter = (/** @type {number} */ waitMs) =>
    waitMs ? waitMs + Math.min(timeoutMs, LAST_REPLY_MS + 2 * roundTripMs) : timeoutMs;

  /** @type {Start} */
  const start = (op, fields, { id = nextId(), waitMs = 0, deadlineMs = deadlineAfter(waitMs), ...more } = {}) => {
    const mustArrive = MUST_ARRIVE.test(op);
    // `acquireId` keeps a delayed release or cancellation from affecting a later acquire.
    if (mustArrive) fields = { acquireId: id, ...fields };
    const text = textOf(id, op, fields);
    const serial = ++lastSerial;
    const startedAt = now();
    /** @type {Request} */
    const request = { id, serial, op, fields, text, waitMs, startedAt, sends: 0, postponements: 0, mustArrive, ...deferred(), ...more };
    request.isUrgent = continuesWork(request) || releasesSentAcquire(request);
    pending.add(request);
    byId.set(id, request);
    for (const key of keysOf(fields)) enqueue(byLock, key, request);
    order.add(request);
    const setDeadline = () => {
      request.waitEndsAt = now() + waitMs;
      request.deadline = startTimer(() => abandon(request, "no answer"), deadlineMs);
    };
    if (!activation()?.then(() => pending.has(request) && setDeadline())) setDeadline();
    try {
      transmit(request);
    } catch (error) {
      forget(request);
      throw error;
    }
    return request;
  };

  /** Whether an earlier release or cancellation would affect this acquire, because it has followed a new id. @param {Request} request */
  const isCoveredByEarlier = (request) =>
    request.op === "acquireLock" && order.before(request, hasAcquireId).some(({ fields }) => (fields.acquireId ?? 0) >= request.id);

  /** The service counts `timeoutMs` from the arrival of an acquire, so a delayed one asks only for the rest. @param {Request} request */
  const shortenWait = (request) => {
    const { id, op, fields, waitEndsAt = Infinity } = request;
    const leftMs = Math.max(1, Math.ceil(waitEndsAt - now()));
    if (fields.retry && leftMs < (fields.timeoutMs ?? 0)) request.text = textOf(id, op, { ...fields, timeoutMs: leftMs });
  };

  /**
   * @param {(text: string) => boolean} sendText
   * @param {Request} request
   * @returns {boolean} whether it was sent
   */
  const transmitWith = (sendText, request) => {
    const { sentAt, sends } = request;
    request.backoff = undefined;
    backingOff.delete(request);
    if (!pending.has(request)) return false;
    if (order.holdsBack(request)) {
      pacing.remove(request);
      return false;
    }
    if (order.isNeedless(request)) {
      request.endedWithoutEffect = true;
      forget(request);
      return false;
    }
    const objection = objectionTo?.(request);
    if (objection) {
      // An earlier attempt at another node may have had an effect.
      abandon(request, sends ? objection.reason : objection, true);
      return false;
    }
    if (!sends && !pacing.admits(request)) {
      order.delay(request);
      return false;
    }
    // A shard that has dropped replies takes every lower id for a resent request, and would never execute this one.
    const isOvertaken = request.id < highestSentId;
    if (!sends && (isOvertaken || isCoveredByEarlier(request))) renumber(request, nextId());
    highestSentId = Math.max(highestSentId, request.id);
    if (!sends) shortenWait(request);
    // Count the attempt before sending, because the app may abandon the request in `onFrame`.
    setAttempts(request, { sentAt: sentAt ?? now(), sends: sends + 1 });
    const isSent = sendText(request.text);
    if (isSent) order.onSent(request);
    else setAttempts(request, { sentAt, sends });
    return isSent;
  };

  /** Whether to retry a request after an error that is not final, instead of reporting the error to its caller. */
  const repeats = (/** @type {Request} */ request, /** @type {number} */ errorCode) => {
    const { op, mustArrive, isPatient, waitMs, startedAt, sends, isAbandoned } = request;
    // Never retry an unsubscribe, because the retry could undo a later subscribe.
    if (!UNDECIDED.includes(errorCode) || op === "unsubscribe") return false;
    if (mustArrive || OUTCOME_UNKNOWN.includes(errorCode)) return true;
    const isThrottled = errorCode === RATE_LIMITED && IS_THROTTLED.test(op);
    const isInTime = isThrottled ? since(startedAt) < (waitMs || timeoutMs) : sends > 1;
    // The caller would not learn that the repeat of a success has failed.
    const isRepeatOfSuccess = request.succeededAt !== undefined;
    return (isPatient || isInTime || isRepeatOfSuccess) && (sends > 1 || !isAbandoned);
  };

  const postpone = (/** @type {Request} */ request, /** @type {boolean} */ wasRefused) => {
    request.postponements++;
    if (!request.sends) request.crossed = undefined;
    order.postpone(request, wasRefused);
  };

  /**
   * Sends a request again that has overtaken an earlier one for its lock. It needs a new id, because the service has cached this reply.
   * @param {Request} request @param {Json} reply
   * @returns {boolean} whether it does
   */
  const repeatsInTurn = (request, reply) => {
    const { op, isAbandoned, mustArrive, onEarlyGrant } = request;
    const isWanted = mustArrive || !isAbandoned;
    if (!isWanted || UNDECIDED.includes(reply.errorCode) || !order.needsRepeat(request, reply)) return false;
    const isGrant = op === "acquireLock" && !hadNoEffect(reply);
    if (isGrant && !onEarlyGrant) return false;
    if (isGrant) onEarlyGrant?.(reply, request);
    else if (!hadNoEffect(reply)) request.resolve(request.onReply?.(reply, request) ?? reply);
    clearTimeout(request.backoff);
    request.sends = 0;
    renumber(request, nextId());
    postpone(request, false);
    order.holdBack(request);
    transmit(request);
    return true;
  };

  /** @param {Request} request @param {number} errorCode @param {number} delayMs */
  const backOff = (request, errorCode, delayMs = request.sends * backoffMs()) => {
    // Unless the outcome is unknown, the refused attempt had no effect, so do not count it in `sends` and `sentAt`.
    if (!OUTCOME_UNKNOWN.includes(errorCode) && !--request.sends && request.sentAt) request.sentAt = undefined;
    postpone(request, true);
    // A throttled request frees no lock that the session owns, so it can wait for its turn. A second delay would only prolong that.
    const waitsForTurn = errorCode === RATE_LIMITED && order.firstBefore(request, order.isPostponed).length > 0;
    if (waitsForTurn) {
      pacing.remove(request);
      return order.holdBack(request);
    }
    const ahead = request.isUrgent ? [...backingOff].filter(({ isUrgent }) => isUrgent).length : backingOff.size;
    const queueMs = errorCode === RATE_LIMITED ? THROTTLE_MS * ahead : 0;
    // The last attempt of a throttled wait comes at its timeout, so that the caller learns why it has failed.
    const { waitMs, waitEndsAt = Infinity } = request;
    const delayMsMax = errorCode === RATE_LIMITED && waitMs ? waitEndsAt - now() : Infinity;
    request.backoff = startTimer(transmit, Math.min(delayMs + queueMs, delayMsMax), request);
    backingOff.add(request);
  };

  /** @param {Request} request @param {number} errorCode @returns whether it is sent again with a new login token */
  const awaitsNewToken = (request, errorCode) => {
    const { wasForbidden, mayLackRight, isPatient, isAbandoned, startedAt } = request;
    const mayRenew = !wasForbidden && !mayLackRight && !isPatient && !isAbandoned;
    const renewal = LACKS_RIGHT.includes(errorCode) && mayRenew && onForbidden?.(startedAt);
    if (!renewal) return false;
    request.wasForbidden = true;
    backOff(request, errorCode, RENEWAL_MS_MAX);
    renewal.then(() => request.backoff && (clearTimeout(request.backoff), transmit(request)));
    return true;
  };

  const warnOfThrottling = (/** @type {RtmError} */ { message }) => {
    if (!isWarned) console.warn(`rtm-locks: the service is throttling this client: ${message}`);
    isWarned = true;
  };

  const onReply = (/** @type {Json} */ reply) => {
    const request = byId.get(reply.id);
    if (!request) return;
    const error = reply.errorCode && new RtmError(reply);
    if (reply.errorCode === RATE_LIMITED) {
      warnOfThrottling(error);
      pacing.onThrottled(request);
    }
    if (repeats(request, reply.errorCode))
      return backOff(request, reply.errorCode, Math.max(request.sends * backoffMs(), reply.retryAfterMs ?? 0));
    if (awaitsNewToken(request, reply.errorCode) || repeatsInTurn(request, reply)) return;
    request.endedWithoutEffect = hadNoEffect(reply);
    order.onAnswered(request, reply);
    if (!error) for (const acquire of order.acquiresRemovedBy(request)) changeFields(acquire, { create: undefined });
    forget(request);
    // Warn in the console, because the requests of handles and watchers have no caller that would see the error.
    if (LACKS_RIGHT.includes(reply.errorCode) && !request.mayLackRight)
      warnOnce(`${request.op} in the channel "${request.fields.channel}": ${error.message}`, `${request.op} ${error.message}`);
    if (!error && request.sends === 1 && request.sentAt && !request.fields.afterAcquire)
      roundTripMs = Math.max(0, Math.min(ROUND_TRIP_MS_MAX, since(request.sentAt) - (reply.waitedMs ?? 0)));
    if (error) request.onRefusal?.(request);
    try {
      if (error) throw error;
      const value = request.onReply ? request.onReply(reply, request) : reply;
      // Do not pass a promise to `resolve`: the request's promise would be tied to it, and could no longer be rejected in the meantime.
      if (value?.then) value.then(request.resolve, request.reject);
      else request.resolve(value);
    } catch (error) {
      request.reject(error);
    }
  };

  /**
   * Rejects a request's promise without waiting for the reply. An `acquireLock` that was already sent is also cancelled at the service. If
   * the lock is granted nevertheless, the request's `onReply` releases it.
   * @param {Request} request
   * @param {unknown} reason an error, or the message for a new error
   * @param {boolean} [isSessionOver]
   */
  const abandon = (request, reason, isSessionOver) => {
    const { op, fields, sends, isAbandoned, mustArrive } = request;
    if (!pending.has(request)) return;
    const mayBeGranted = !isSessionOver && sends && op === "acquireLock";
    if (!mayBeGranted && (isSessionOver || !mustArrive)) forget(request);
    if (isAbandoned) return;
    const waitsBefore = (/** @type {Request} */ each) => each.id < request.id && each.sends && !each.isAbandoned && each.fields.retry;
    if (mayBeGranted && !sentAcquiresOf(fields).some(waitsBefore)) cancel(fields, request.id);
    request.isAbandoned = true;
    clearTimeout(request.deadline);
    for (const key of keysOf(fields)) byLock.get(key)?.update(request);
    if (sends) pacing.remove(request);
    const errorCode = mustArrive || sends ? OUTCOME_UNKNOWN[0] : UNAVAILABLE;
    request.reject(typeof reason === "string" ? refusal(op, errorCode, reason) : reason);
  };

  /**
   * Cancels the wait of this acquire, without affecting a later one.
   * @param {Partial<Ref>} lock @param {number} acquireId @param {Partial<Request>} [more]
   */
  const cancel = (lock, acquireId, more) => void start("cancelAcquire", { ...lockRefOf(lock), acquireId }, more).promise.catch(ignore);

  /** Gives a request a new id, so that any reply to it belongs to its next attempt. */
  const renumber = (/** @type {Request} */ request, /** @type {number} */ id) => {
    if (request.op === "acquireLock") order.after(request, hasAcquireId).forEach((later) => followAcquire(later, request.id, id));
    byId.delete(request.id);
    Object.assign(request, { id, text: textOf(id, request.op, request.fields), sentAt: undefined });
    byId.set(id, request);
    return request;
  };

  /**
   * A release, a cancellation or a change affects only acquires up to its `acquireId`, which therefore has to follow an acquire's new id.
   * @param {Request} request @param {number} formerId @param {number} acquireId
   */
  const followAcquire = (request, formerId, acquireId) => {
    const coveredId = request.fields.acquireId ?? 0;
    if (coveredId < formerId || coveredId >= acquireId) return;
    changeFields(request, { acquireId });
  };

  /** @param {Request} request @param {Partial<Fields>} changes */
  const changeFields = (request, changes) => {
    request.fields = { ...request.fields, ...changes };
    request.text = textOf(request.id, request.op, request.fields);
  };

  return {
    renumber,
    get: (/** @type {number} */ id) => byId.get(id),
    isPostponed: order.isPostponed,
    all,
    matching,
    sentAcquiresOf,
    setAttempts,
    isCongested: pacing.isCongested,
    /** Whether a request for the lock is pending. @param {Fields} lock @param {string} [op] */
    has: (lock, op) => !!byLock.get(keyOf(lock))?.find(op ? ofOp(op) : undefined),
    /** Whether callers are waiting for many requests for one of these locks or, without locks, for the channel. @param {Fields} ref */
    hasMany: (ref) => keysOf(ref).some(isCrowded),
    start,
    transmit,
    transmitWith,
    onReply,
    abandon,
    cancel,
    ...createLastCalls({ all, transmit, abandon, cancel }, order),
    /** The request has reached no session that the client will use. @param {Request} request */
    markUnsent(request) {
      Object.assign(request, { sends: 0, sentAt: undefined });
      if (request.isAbandoned) forget(request);
    },
    /** Starts the usual deadline of a request that has been waiting without one. @param {Request} request */
    endWait(request) {
      clearTimeout(request.deadline);
      request.deadline = startTimer(() => abandon(request, "no answer"), timeoutMs);
    },
    /** The round-trip time of a recent request. */
    roundTripMs: () => roundTripMs,

    /**
     * Carries the pending requests over to a new session. A request that may already have taken effect fails, unless it is safe to repeat.
     * @param {(request: Request) => number} [idOf] gives new ids, for a session that has already seen the current ones
     */
    onNewSession(idOf = ({ id }) => id) {
      for (const request of all()) {
        const { op, sends, isAbandoned, mustArrive, fields } = request;
        const mayRepeat = !sends || IS_IDEMPOTENT.test(op) || fields.retry;
        const followsAcquire = order.firstBefore(request, ofOp("acquireLock")).length > 0;
        const isKept = mustArrive ? followsAcquire : mayRepeat && !isAbandoned;
        if (isKept) renumber(request, idOf(request));
        else abandon(request, "the session ended", true);
      }
    },
  };
}

/** @typedef {ReturnType<typeof createRequests>} Requests */
