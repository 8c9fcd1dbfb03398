// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers and reports why logins fail. Handles, watchers and hooks keep retrying, so there may be no caller who sees the error. A failure
 * that repeats is reported with the same error object, so that listeners can ignore it.
 * @format
 */
import { FAILED, TOKEN_REFUSED, UNAVAILABLE, refusal } from "../base/errors.js";
import { warnOnce } from "../base/warnings.js";
import { BAD_FRAMES, COMES_BACK, TOKEN_EXPIRED } from "./close-codes.js";
/** @import { RtmError } from "../base/errors.js" */

/** @param {import("./connection.js").Hooks["token"]} token */
export function createLoginFailures(token) {
  let lastReason = "";
  /** Set if the latest attempt to connect failed because `getToken` threw. @type {RtmError | undefined} */
  let tokenError;
  /** The first refusal of a fresh token since the latest login. @type {RtmError | undefined} */
  let tokenRefusal;
  /** The first refusal of the page's origin since the latest login. @type {RtmError | undefined} */
  let originRefusal;
  /**
   * These learn of failures that retries are unlikely to fix: the service has repeatedly refused fresh tokens, or refuses the origin.
   * @type {Set<(error: RtmError) => void>}
   */
  const listeners = new Set();

  return {
    listeners,
    tokenError: () => tokenError,
    clearTokenError: () => void (tokenError = undefined),
    onLogin: () => void (tokenRefusal = originRefusal = undefined),

    /**
     * @param {string} reason
     * @param {unknown} cause what `getToken` threw
     */
    onTokenError(reason, cause) {
      if (tokenError?.reason !== reason) tokenError = Object.assign(refusal("login", UNAVAILABLE, reason, "NO_TOKEN"), { cause });
    },

    /** @param {string} url */
    onOriginRefused(url) {
      const reason = `${url} refuses pages from ${globalThis.location?.origin}: add this origin to http.allowedOrigins on the nodes`;
      warnOnce(reason);
      originRefusal ??= refusal("login", FAILED, reason);
      for (const listener of listeners) listener(originRefusal);
    },

    /**
     * @param {RtmError} error the service's reply to a login
     * @param {(code: number) => void} endAttempt gets the close code that has the same meaning
     */
    onRefused(error, endAttempt) {
      const isTokenRefused = TOKEN_REFUSED.includes(error.code);
      // The login may succeed with a different token, if one is available.
      if (isTokenRefused && token.discard()) error.retryable = true;
      if (token.isFresh() && lastReason !== error.reason) console.warn(`rtm-locks: ${(lastReason = error.reason)}`);
      if (!isTokenRefused) return endAttempt(error.retryable ? COMES_BACK : BAD_FRAMES);
      endAttempt(TOKEN_EXPIRED);
      if (!token.isFresh()) return;
      if (tokenRefusal) for (const listener of listeners) listener(tokenRefusal);
      tokenRefusal ??= error;
    },
  };
}
