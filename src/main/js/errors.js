// SPDX-License-Identifier: Apache-2.0
/** Error codes (protocol.md §4) and the errors of the SDK. */

export const TOKEN_REFUSED = [-10005, -10009];
export const NOT_LOGGED_IN = -10002;
export const RATE_LIMITED = -10021;
/** For the SDK itself: a refusal that another try does not change, and a lock that was lost. */
export const FAILED = -14001;
/** Another call of this client waits for the lock. */
export const WAITS_ALREADY = -14003;
export const BUSY = -14007;
export const NO_SUCH_LOCK = -14008;
export const UNAVAILABLE = -14009;
export const FORBIDDEN = -14010;
/** The request may have had its effect. */
export const OUTCOME_UNKNOWN = [-14002, -12018];

/** No shard has decided yet: the same request, with the same id, may still succeed. */
export const UNDECIDED = [...OUTCOME_UNKNOWN, UNAVAILABLE, RATE_LIMITED, -12019];

/** A refusal by the service, with the fields of its reply, or by the SDK. */
export class RtmError extends Error {
  name = "RtmError";
  error = true;

  /** @param {any} fields */
  constructor(fields) {
    super(fields.reason);
    this.code = fields.errorCode;
    this.retryable = UNDECIDED.includes(this.code);
    Object.assign(this, fields);
  }
}

/** A lock ended before its owner released it: `detail` says how, `result` is what the owner's function returned all the same. */
export class LockLostError extends RtmError {
  /** @param {{ cause: string, revokedBy?: string, reason?: string }} detail @param {any} [more] */
  constructor(detail, more) {
    const reason = `the lock was lost: ${detail.cause}`;
    super({ errorCode: FAILED, operation: "acquireLock", reason, detail, retryable: true, ...more });
  }
}

/**
 * A refusal by the SDK.
 * @param {string} operation
 * @param {number} errorCode
 * @param {string} reason
 * @param {string} [cause]
 */
export const refusal = (operation, errorCode, reason, cause) =>
  new RtmError({ errorCode, operation, reason, detail: cause ? { cause } : undefined });

/** Whether `changeWait` found no wait: it has ended, or its acquire has not arrived. */
export const isNotWaiting = (/** @type {any} */ error) => error?.detail?.cause === "NOT_WAITING" || error?.errorCode === NO_SUCH_LOCK;

export const requireFunction = (/** @type {unknown} */ value) => {
  if (typeof value !== "function") throw new TypeError(`not a function: ${value}`);
};
