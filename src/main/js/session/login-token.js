// SPDX-License-Identifier: Apache-2.0
/**
 * The login token of a client. With `getToken`, it is replaced when it is refused, when it expires, and when it lacks a right.
 *
 * Whoever needs a token while `getToken` is running shares that call, because a provider that rotates refresh tokens may sign the user
 * out if it gets two at once. That call may hang, for example since an outage, so the others wait for it only for half of
 * `connectTimeoutMs`. That leaves a login the other half.
 */
import { backoffMs } from "../base/backoff.js";
import { now, since, startTimer } from "../base/clock.js";
import { NOT_LOGGED_IN, UNDECIDED, codeOf } from "../base/errors.js";
import { ignore } from "../base/promises.js";
/** @import { Settings, Timer } from "../base/internal.js" */
/** @import { Reply } from "../rtm-locks.js" */

/** The pause before a failed renewal is repeated doubles from the first of these to the second. */
const RETRY_MS = 1000;
const RETRY_MS_MAX = 5000;

/** A token from a file often ends with a line break. The service refuses anything but a string. @template T @param {T} token */
const trimmed = (token) => (typeof token === "string" ? token.trim() : token);

/**
 * A call of `getToken`.
 * @typedef {object} Call
 * @property {number} startedAt
 * @property {Promise<string>} result
 * @property {boolean} isReplacement it has taken the place of a call that seems to hang
 * @property {Promise<unknown>} [waited] resolves when the call has ended, or others have waited long enough for it
 */

/**
 * @param {Pick<Settings, "token" | "getToken" | "connectTimeoutMs">} options
 * @param {object} hooks
 * @param {(token: string) => Promise<Reply>} hooks.send renews the token of the connection
 * @param {() => void} hooks.onAccepted called after every renewal
 * @param {() => void} hooks.onRenewed called after a renewal, unless a missing right caused it: the listeners would then repeat the refused
 *   request, and trigger renewals in an endless loop
 * @param {() => boolean} hooks.isOff whether the client has stopped connecting
 */
export function createLoginToken({ token, getToken, connectTimeoutMs }, { send, onAccepted, onRenewed, isOff }) {
  let needsToken = !token;
  /** A new token that the service has not yet accepted or refused. Logins try it first. @type {string | undefined} */
  let offered;
  /** The token of the latest connection. */
  let used = token;
  /** Whether the token of the current login attempt has just come from `getToken`. */
  let isFresh = false;
  /**
   * The most recent renewal that was started because a request lacked a right.
   * @type {{ startedAt: number, done: Promise<unknown> } | undefined}
   */
  let renewal;

  /** The latest call of `getToken`, until it ends. @type {Call | undefined} */
  let call;
  /** Set from the warning that the token will expire, until it is replaced or the connection ends. @type {{ retry?: Timer } | undefined} */
  let expiry;

  const endExpiry = () => {
    clearTimeout(expiry?.retry);
    expiry = undefined;
  };

  const runningCall = () => (call && since(call.startedAt) < connectTimeoutMs ? call : undefined);

  const waitFor = (/** @type {Call} */ running) =>
    (running.waited ??= new Promise((resolve) => {
      const timer = startTimer(resolve, connectTimeoutMs / 2, undefined);
      const onEnd = () => resolve(clearTimeout(timer));
      running.result.then(onEnd, onEnd);
    }));

  /** @param {() => string | Promise<string>} source `getToken` */
  const startCall = (source, isReplacement = false) => {
    const started = { startedAt: now(), result: (async () => source())(), isReplacement };
    const onEnd = () => call === started && (call = undefined);
    call = started;
    started.result.then(onEnd, onEnd);
    return started.result;
  };

  /** @param {() => string | Promise<string>} source `getToken` */
  const fetchFrom = (source) => {
    const running = runningCall();
    if (!running) return startCall(source);
    const afterWait = () => (call === running && !isOff() ? startCall(source, true) : (call ?? running).result);
    return Promise.race([running.result, waitFor(running).then(afterWait)]);
  };

  const current = () => offered ?? token;

  const accept = (/** @type {string | undefined} */ accepted) => {
    token = used = accepted;
    if (offered === accepted) offered = undefined;
  };

  const replace = async (/** @type {string | Promise<string>} */ renewed) => {
    const next = await renewed;
    if (next && typeof next === "string") offered = next;
    try {
      const reply = await send(trimmed(next));
      accept(next);
      endExpiry();
      onAccepted();
      return reply;
    } catch (error) {
      if (offered === next && ![...UNDECIDED, NOT_LOGGED_IN].includes(codeOf(error))) offered = undefined;
      throw error;
    }
  };

  const renew = async (/** @type {string | Promise<string>} */ renewed) => {
    const reply = await replace(renewed);
    onRenewed();
    return reply;
  };

  /** Renews a token that will expire, and repeats that until it succeeds. @param {() => string | Promise<string>} source `getToken` */
  const renewInTime = (source, failures = 0) => {
    const mine = (expiry ??= {});
    clearTimeout(mine.retry);
    renew(Promise.resolve(source).then(fetchFrom)).catch((error) => {
      if (!failures) console.error(error);
      if (expiry !== mine) return;
      clearTimeout(mine.retry);
      const pauseMs = backoffMs(RETRY_MS, failures, RETRY_MS_MAX) * (0.5 + Math.random());
      mine.retry = startTimer(renewInTime, pauseMs, source, failures + 1);
    });
  };

  return {
    renew,
    current,
    forLogin: () => trimmed((used = current())),
    isFresh: () => isFresh,

    onLogin() {
      isFresh = false;
      if (offered && used === offered) accept(used);
    },

    /** @param {string} [given] the token that the app has passed to `login` */
    set(given) {
      needsToken &&= !given;
      if (given !== undefined && given !== null) [token, offered] = [given, undefined];
    },

    async prepare() {
      isFresh = needsToken && !!getToken;
      if (needsToken && getToken) [token, offered] = [await fetchFrom(getToken), undefined];
      needsToken = false;
    },

    /** An open socket has waited for `getToken` until its attempt timed out, so the next attempt calls it again, unless that is done. */
    onTimeout() {
      if (!call?.isReplacement) call = undefined;
    },

    /** Discards a token that the service has refused. @returns whether the next login has another one */
    discard() {
      if (used === offered) offered = undefined;
      needsToken = !!getToken;
      return needsToken || current() !== used;
    },

    onWillExpire: () => void (getToken && renewInTime(getToken)),
    onDisconnect: endExpiry,

    /**
     * Renews the token after a request was refused for a missing right, because the user may have gained that right since the token was
     * issued. Requests that are refused together share one renewal.
     * @param {number} madeAt when the app made the request
     */
    onForbidden(madeAt) {
      const isRecent = renewal && renewal.startedAt > madeAt;
      if (!getToken || isRecent) return renewal?.done;
      // A call that is already running may have asked before the user gained the right.
      const running = runningCall();
      const renewed = Promise.resolve(running && waitFor(running)).then(() => fetchFrom(getToken));
      renewal = { startedAt: now(), done: replace(renewed).catch(ignore) };
      return renewal.done;
    },
  };
}
