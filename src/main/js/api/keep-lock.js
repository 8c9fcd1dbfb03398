// SPDX-License-Identifier: Apache-2.0
/** Implements `keepLock`, which holds a lock and asks for it again after a loss, until the app stops it or a script replaces the page. */
import { readPageClaim } from "../base/arguments.js";
import { startTimer } from "../base/clock.js";
import { LockLostError } from "../base/errors.js";
import { guarded } from "../base/events.js";
import { keyOf } from "../base/lock-ref.js";
import { ignore } from "../base/promises.js";
import { createKeeper } from "./keeper.js";
/** @import { Timer } from "../base/internal.js" */
/** @import { LockApi, RtmError } from "../rtm-locks.js" */

const PAGE_CHECK_MS = 1000;

const addressNow = () => globalThis.location?.href.split("#")[0];

/** Remembers the document's current content, to detect later that a script such as Turbo has replaced it with another page. */
function watchPage() {
  const address = addressNow();
  const elements = Array.from(globalThis.document?.body?.children ?? []);
  const isReplaced = () => !!elements.length && elements.every(({ isConnected }) => !isConnected);
  return { isReplaced, isLeft: () => isReplaced() && addressNow() !== address };
}

/**
 * Creates the result of a `keepLock` call with a bad argument. The error is reported asynchronously, as a refusal by the service would be,
 * unless the app calls the returned stop function first.
 * @param {() => void} report
 */
function refused(report) {
  const timer = startTimer(report, 0);
  return Object.assign(() => clearTimeout(timer), { takeOver: ignore, cancelTakeOver: ignore });
}

/** @param {import("../session/session.js").Session} session @returns {LockApi["keepLock"]} */
export function createKeepLock(session) {
  /** @type {Set<{ key: string, page: ReturnType<typeof watchPage>, end: (reason?: RtmError) => void }>} */
  const kept = new Set();
  /** @type {Timer} */
  let timer;

  /**
   * Ends the `keepLock` calls of pages that the user has left. It polls while any lock is kept, because no event reports that a script has
   * replaced the page.
   */
  const endLeft = () => {
    for (const { page, end } of kept) if (page.isLeft()) end(new LockLostError({ cause: "RELEASED" }));
    clearTimeout(timer);
    if (kept.size) timer = startTimer(endLeft, PAGE_CHECK_MS);
  };

  return (lock, onChange) => {
    const tell = guarded(onChange);
    const options = readPageClaim(lock);
    if (options instanceof Error) return refused(() => tell(null, options));
    const key = keyOf(options);
    // If a script has replaced the page's content, end the `keepLock` call that the old content made for this lock.
    for (const other of kept) if (other.key === key && other.page.isReplaced()) other.end(new LockLostError({ cause: "RELEASED" }));

    const onError = (/** @type {RtmError | undefined} */ error) => error && kept.has(entry) && tell(null, error);
    let isShown = false;
    const showLoss = (/** @type {RtmError | undefined} */ reason) => {
      if (!isShown) return;
      isShown = false;
      tell(null, reason);
    };
    const keeper = createKeeper(session, options, {
      onGrant: (grant) => (isShown = kept.has(entry)) && tell(grant),
      onLoss: showLoss,
      onRefusal: onError,
      onEnd(error) {
        onError(error);
        kept.delete(entry);
      },
    });
    const end = (/** @type {RtmError | undefined} */ reason = undefined) => {
      if (!kept.delete(entry)) return;
      keeper.end(true).then((refusal) => refusal && tell(null, refusal));
      queueMicrotask(() => showLoss(reason));
    };
    const entry = { key, page: watchPage(), end };
    if (kept.add(entry).size === 1) endLeft();
    return Object.assign(() => end(), { takeOver: keeper.takeOver, cancelTakeOver: keeper.cancelTakeOver });
  };
}
