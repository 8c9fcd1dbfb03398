// SPDX-License-Identifier: Apache-2.0
/**
 * The three kinds of claim. All that differs between them is here; the machine (lock-machine.js) and its driver (claims.js) ask a
 * claim's policy.
 *
 * | policy | made by | who releases | after a loss |
 * | --- | --- | --- | --- |
 * | `CALL` | `acquireLock` | the app | it ends, for that lock |
 * | `TASK` | `withLock` and Web Locks | the SDK, when the function ends | it ends |
 * | `PAGE` | `keepLock` and handles | the SDK, when the app ends the claim | it asks again |
 */
import { NO_SUCH_LOCK, WAITS_ALREADY, causeOf, inUse } from "../base/errors.js";
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Grant, RtmError } from "../rtm-locks.js" */
/** @import { Claim, ClaimRequest } from "./lock-turns.js" */

/**
 * @typedef {object} ClaimPolicy
 * @property {boolean} isManaged it takes turns with the client's other claims, and the SDK releases its grant
 * @property {boolean} isStanding it lasts as long as the app wants, over any number of grants, but not beyond a logout or a deadline. The
 * app can change its options meanwhile, and a grant with `keepSeconds` can stay reserved for the user after it has ended
 * @property {boolean} admitsGuests tasks of the same client may use its grant
 * @property {(options: ClaimOptions, isShared: boolean) => Pick<ClaimRequest, "takeOver" | "readerKey">} requestOf
 * @property {(claim: Claim, options: ClaimOptions) => Fields & { renew?: false }} fieldsOf what it changes in the app's acquire
 * @property {(grant: Grant, options: ClaimOptions) => boolean} isLastGrant whether it must not ask again after this grant's latest end
 * @property {(claim: Claim, cause: string) => "LEAVE_LOCK" | "REMOVE" | "END" | "RETRY" | "PAUSE"} afterLoss
 * @property {(claim: Claim, error: RtmError) => "END" | "RETRY" | "RELEASE_AND_RETRY" | "PAUSE"} afterRefusal
 * @property {(claim: Claim, error: RtmError) => RtmError} errorOf the error that the app gets for a refusal that ends it
 */

/** After these losses the service may still have the lock for this client. */
const MAY_STILL_OWN = ["UNCERTAIN", "PAGE_HIDDEN", "SESSION_LOST"];

/** The lock was removed during the wait, and the next acquire creates it again. @param {Claim} claim @param {RtmError} error */
const canRecreate = ({ waits, creates }, error) => waits && creates && error.errorCode === NO_SUCH_LOCK;

/** A take-over waits for its notice, even if the claim does not wait otherwise. @param {Claim} claim @param {ClaimOptions} options */
const takeOverFieldsOf = ({ takeOver }, { retry }) => ({ takeOver, retry: retry || !!takeOver });

/** To a claim that does not wait, another wait of its session means that the lock is in use. @type {ClaimPolicy["errorOf"]} */
const inUseIfWaiting = ({ waits }, error) => (!waits && error.errorCode === WAITS_ALREADY ? inUse() : error);

/**
 * Only readers of one lock are compared, so the key leaves out how they name it. One that listens to the queue needs an acquire of its own.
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
  // Readers share a grant, and one that arrives must not restart its times.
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
  // Only the app itself restarts the times of a grant that the session has.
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
