// SPDX-License-Identifier: Apache-2.0
/**
 * `keepLock`: a lock for as long as a page is shown. It logs in by itself, and retries after temporary failures.
 *
 * | state of a lock that is kept | what happens | next state | the app |
 * | --- | --- | --- | --- |
 * | WAITING | granted | OWNED | gets the grant |
 * | WAITING | the lock is removed, the node is away, a token is refused | WAITING | |
 * | WAITING | fresh tokens are refused again and again | WAITING | gets null and the refusal, once until the next login |
 * | WAITING | `takeOver` (take-over.js) | WAITING at the head of the queue; where it was, if that is refused | gets null and the refusal |
 * | OWNED | no longer certain, or the page was in the browser's cache | WAITING, before everybody else | gets null and the reason |
 * | OWNED | revoked, removed, at the end of its longest time | WAITING, from `PAUSE_MS` later on | the same |
 * | WAITING | refused for good: no right, a wrong name, a wrong origin | ended | the same |
 * | any | the app logs out, or a script has replaced the page | ended; released | gets null and the reason, if it had the grant |
 * | any | the app ends it | ended; released | gets null without a reason, if it had the grant |
 *
 * One with `keepSeconds` is not released at the end, but left to the user.
 */
import { inItsZone, startTimer } from "./clock.js";
import { keyOf } from "./lock-ref.js";
import { PAUSE_MS, pause, persist, untilEnded } from "./persist.js";
import { deferred } from "./promises.js";
import { createTakeOver } from "./take-over.js";

/** The service may still have the lock for this client. */
const KEPT_AFTER = ["UNCERTAIN", "PAGE_HIDDEN", "SESSION_LOST"];
/** Why the signal of a kept lock aborts when the app ends it: that is no loss. */
const BY_APP = {};

/** Resolves when one of the signals aborts. @param {AbortSignal[]} signals */
const anyAborted = async (signals) => {
  const { promise, resolve } = deferred();
  for (const signal of signals) signal.aborted ? resolve() : signal.addEventListener("abort", resolve);
  await promise;
  for (const signal of signals) signal.removeEventListener("abort", resolve);
};

const addressNow = () => globalThis.location?.href.split("#")[0];

/** Tells whether another page has taken the place of what the document shows now. Turbo and others replace its content. */
function watchPage() {
  const address = addressNow();
  const elements = [.../** @type {any} */ (globalThis).document?.body?.children ?? []];
  const isReplaced = () => !!elements.length && elements.every(({ isConnected }) => !isConnected);
  return { isReplaced, isLeft: () => isReplaced() && addressNow() !== address };
}

/** @param {{ session: import("./session.js").Session, lockApi: import("./lock-api.js").LockApi }} options */
export function createKeepLock({ session, lockApi }) {
  const { acquireInTurn, releaseUnshared, localQueue } = lockApi;
  /** The locks that the page keeps. @type {Set<{ key: string, page: ReturnType<typeof watchPage>, end: () => void }>} */
  const kept = new Set();

  /**
   * @param {any} wish
   * @param {ReturnType<typeof createTakeOver>} takeOver
   * @param {(grant: any, reason?: any) => void} onChange
   * @param {() => boolean} isOver
   */
  const keep = async (wish, takeOver, onChange, isOver) => {
    const { signal } = wish;
    const call = localQueue.enter(wish);
    /** @type {unknown} */
    let reported;
    /** The latest grant, while the service may have it although the client does not trust it. @type {any} */
    let distrusted;
    const onTokensRefused = (/** @type {unknown} */ error) => {
      if (error !== reported && !isOver() && !session.grants.get(wish)) onChange(null, (reported = error));
    };
    session.connection.tokenListeners.add(onTokensRefused);
    try {
      while (!isOver()) {
        const grant = await persist(session, () => takeOver.around(() => acquireInTurn(wish, call)), isOver);
        // Synchronous, so that the app's next request follows the release.
        const release = () => releaseUnshared({ ...grant, keep: grant.keptMs > 0 }, call);
        signal.addEventListener("abort", release);
        if (signal.aborted) release();
        // The end of a grant may have come before its reply.
        const isShown = !grant.signal.aborted;
        if (isShown) onChange(grant);
        await anyAborted([signal, grant.signal]);
        signal.removeEventListener("abort", release);
        const { reason } = grant.signal;
        distrusted = reason?.detail.cause !== "RELEASED" && grant;
        if (isShown) onChange(null, signal.reason === BY_APP && !distrusted ? undefined : reason);
        if (!isOver() && !KEPT_AFTER.includes(reason.detail.cause)) await pause();
      }
    } finally {
      session.connection.tokenListeners.delete(onTokensRefused);
      if (distrusted && !session.grants.hasEnded(distrusted)) session.releases.giveBack(distrusted, distrusted.keptMs > 0);
      // Calls that ended while this one paused have left the shared lock to it.
      if (call.isShared && call.isRunning && session.grants.get(wish)) releaseUnshared(wish, call);
      localQueue.leave(call);
    }
  };

  /** Polls while a lock is kept, because no event says that a script has replaced the page. */
  const endLeft = () => {
    for (const { page, end } of kept) if (page.isLeft()) end();
    if (kept.size) startTimer(endLeft, PAUSE_MS);
  };

  return (/** @type {any} */ lock, /** @type {any} */ onChange) => {
    const { signal, end, isOver } = untilEnded(session);
    const tell = inItsZone((/** @type {any[]} */ ...news) => {
      try {
        onChange(...news);
      } catch (error) {
        console.error(error);
      }
    });
    const keeper = { key: keyOf(lock), page: watchPage(), end };
    // The same page again, in the place of the former one.
    for (const { key, page, end } of kept) if (key === keeper.key && page.isReplaced()) end();
    if (!kept.size) startTimer(endLeft, PAUSE_MS);
    kept.add(keeper);
    const wish = { retry: true, create: true, ...lock, signal };
    const takeOver = createTakeOver({ session, wish, isOver, onRefusal: (error) => tell(null, error) });
    keep(wish, takeOver, tell, isOver)
      .catch((error) => isOver() || tell(null, error))
      .finally(() => kept.delete(keeper));
    return Object.assign(() => end(BY_APP), { takeOver: takeOver.request });
  };
}
