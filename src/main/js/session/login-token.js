// SPDX-License-Identifier: Apache-2.0
/**
 * The login token of a client. With `getToken`, it is replaced when it is refused, when it expires, and when it lacks a right.
 *
 * Whoever needs a token while `getToken` is running shares that call, because a provider that rotates refresh tokens may sign the user
 * out if it gets two at once. That call may hang, for example since an outage, so the others wait for it only for half of
 * `connectTimeoutMs`. That leaves a login the other half.
 */
import { now, since, startTimer } from "../base/clock.js";
import { NOT_LOGGED_IN, UNDECIDED, codeOf } from "../base/errors.js";
import { ignore } from "../base/promises.js";
/** @import { Settings } from "../base/internal.js" */
/** @import { Reply } from "../rtm-locks.js" */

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
 * @param {(token: string) => Promise<Reply>} send renews the token of the connection
 * @param {() => void} onRenewed called after a renewal, unless a missing right caused it: the listeners would then repeat the refused
 *   request, and trigger renewals in an endless loop
 * @param {() => boolean} isOff whether the client has stopped connecting
 */
export function createLoginToken({ token, getToken, connectTimeoutMs }, send, onRenewed, isOff) {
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
      const reply = await send(next);
      accept(next);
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

  return {
    renew,
    current,
    forLogin: () => (used = current()),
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

    onWillExpire: () => void (getToken && renew(Promise.resolve(getToken).then(fetchFrom)).catch(console.error)),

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
