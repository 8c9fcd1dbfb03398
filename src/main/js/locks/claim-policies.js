// SPDX-License-Identifier: Apache-2.0
/**
 * A claim is one request of the app for a lock. There are three kinds: basic calls, tasks and page claims. Everything that differs between
 * them is in this file, and the state machine (lock-machine.js) and its driver (claims.js) consult the claim's policy.
 *
 * | policy | made by | who releases | after a loss |
 * | --- | --- | --- | --- |
 * | `CALL` | `acquireLock` | the app | the claim ends, but only for the lost lock |
 * | `TASK` | `withLock` and Web Locks | the SDK, when the function ends | the claim ends |
 * | `PAGE` | `keepLock` and handles | the SDK, when the app ends the claim | the claim asks again |
 */
import { NO_SUCH_LOCK, WAITS_ALREADY, causeOf, inUse } from "../base/errors.js";
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Grant, RtmError } from "../rtm-locks.js" */
/** @import { Claim, ClaimRequest } from "./lock-turns.js" */

/**
 * @typedef {object} ClaimPolicy
 * @property {boolean} isManaged the claim takes turns with the client's other claims, and the SDK releases its grant
 * @property {boolean} isStanding the claim outlasts its grants, and lasts until the app ends it, logs out or reaches a deadline. The
 * app can change its options meanwhile, and a grant with `keepSeconds` can stay reserved for the user after it has ended
 * @property {boolean} admitsGuests `withLock` calls of the same client may use its grant
 * @property {(options: ClaimOptions, isShared: boolean) => Pick<ClaimRequest, "takeOver" | "readerKey">} requestOf
 * @property {(claim: Claim, options: ClaimOptions) => Fields & { renew?: false }} fieldsOf overrides fields of the request
 * @property {(grant: Grant, options: ClaimOptions) => boolean} isLastGrant whether the claim ends when this grant's time is up
 * @property {(claim: Claim, cause: string) => "LEAVE_LOCK" | "REMOVE" | "END" | "RETRY" | "PAUSE"} afterLoss
 * @property {(claim: Claim, error: RtmError) => "END" | "RETRY" | "RELEASE_AND_RETRY" | "PAUSE"} afterRefusal
 * @property {(claim: Claim, error: RtmError) => RtmError} errorOf the error for the app when a refusal ends the claim
 */

/** After a loss with one of these causes, the service may still regard this client as the owner. */
const MAY_STILL_OWN = ["UNCERTAIN", "PAGE_HIDDEN", "SESSION_LOST"];

/** Whether the lock was removed during the wait, and another acquire would create it again. @param {Claim} claim @param {RtmError} error */
const canRecreate = ({ waits, creates }, error) => waits && creates && error.errorCode === NO_SUCH_LOCK;

/**
 * A take-over has to wait for its notice period, so it sets `retry` even if the claim would not wait otherwise.
 * @param {Claim} claim @param {ClaimOptions} options
 */
const takeOverFieldsOf = ({ takeOver }, { retry }) => ({ takeOver, retry: retry || !!takeOver });

/** If the session is already waiting for the lock, a claim that does not wait reports the lock as in use. @type {ClaimPolicy["errorOf"]} */
const inUseIfWaiting = ({ waits }, error) => (!waits && error.errorCode === WAITS_ALREADY ? inUse() : error);

/**
 * A key that is equal for readers (claims in shared mode) that can share one acquire request. Only readers of the same lock are compared,
 * so the key leaves out the lock's name. A reader with `onWaiting` or `onWanted` gets no key, because it needs its own request.
 * @param {ClaimOptions} options
 */
const readerKeyOf = ({ channel, channelType, lockName, signal, onWaiting, onWanted, ...fields }) => {
  if (onWaiting || onWanted) return undefined;
  return JSON.stringify(Object.fromEntries(Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1))));
};

/** @type {ClaimPolicy} */
export const CALL = {
  isManaged: false,
  isStanding: false,
  admitsGuests: false,
  requestOf: () => ({}),
  fieldsOf: () => ({}),
  isLastGrant: () => false,
  afterLoss: () => "LEAVE_LOCK",
  afterRefusal: () => "END",
  errorOf: (_claim, error) => error,
};

/** @type {ClaimPolicy} */
export const TASK = {
  isManaged: true,
  isStanding: false,
  admitsGuests: false,
  requestOf: (options, isShared) => ({ readerKey: isShared ? readerKeyOf(options) : undefined }),
  // All shared-mode calls of a client use one grant, so a further call must not restart that grant's time limits.
  fieldsOf: (claim, options) => ({ ...(claim.isShared && { renew: false }), ...(claim.takeOver && takeOverFieldsOf(claim, options)) }),
  isLastGrant: () => false,
  afterLoss: () => "REMOVE",
  afterRefusal(claim, error) {
    if (canRecreate(claim, error)) return "RETRY";
    if (causeOf(error) === "PARTLY_OWNED" && !claim.hasCleared) return "RELEASE_AND_RETRY";
    return claim.waits && claim.isShared && error.errorCode === WAITS_ALREADY ? "PAUSE" : "END";
  },
  errorOf: inUseIfWaiting,
};

/** @type {ClaimPolicy} */
export const PAGE = {
  isManaged: true,
  isStanding: true,
  admitsGuests: true,
  requestOf: ({ takeOver }) => ({ takeOver }),
  // If the session already has the grant, asking again must not restart its time limits. They restart only if the app changes them.
  fieldsOf: (claim, options) => ({ renew: false, ...takeOverFieldsOf(claim, options) }),
  isLastGrant: (grant, options) => grant.renewable === false || !!options.keepSeconds,
  afterLoss({ waits, isLast }, cause) {
    if (!waits || cause === "DEADLINE" || (cause === "MAX_HOLD" && isLast)) return "END";
    return MAY_STILL_OWN.includes(cause) ? "RETRY" : "PAUSE";
  },
  afterRefusal(claim, error) {
    if (canRecreate(claim, error)) return "RETRY";
    const isTemporary = error.errorCode === WAITS_ALREADY || (error.retryable && !["CANCELLED", "DEADLINE"].includes(causeOf(error)));
    return claim.waits && isTemporary ? "PAUSE" : "END";
  },
  errorOf: inUseIfWaiting,
};
