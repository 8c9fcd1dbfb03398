// SPDX-License-Identifier: Apache-2.0
/** @import RTM, { Grant, HandleOptions, LockHandle, LockRef, OwnerState } from "../sdk/rtm-locks.js" */
/** @import { User } from "./user.js" */

const CHANNEL = "demo-texts";

/**
 * A person's page, with the locks that its session holds and waits for from the page before it.
 * @typedef {{ rtm: RTM, lockHandle: typeof import("../sdk/handle.js").lockHandle, held: LockRef[], waiting: LockRef[] }} Tab
 */

/**
 * A text in channel storage that only the owner of its lock can write, as one person's page sees it. The lock and the key have the same
 * name. It starts afresh whenever the person's window is opened.
 */
export class SharedText {
  /** Undefined while the window is closed. @type {LockHandle | undefined} */
  handle;
  /** @type {OwnerState | undefined} */
  lock;
  /** Undefined until somebody has written it. @type {{ value: string, updated: number } | undefined} */
  stored;

  /**
   * @param {User} user
   * @param {string} lockName
   * @param {object} options
   * @param {string} [options.firstText] what the handle loads until somebody has written a text. Without it, the handle loads nothing.
   * @param {() => void} options.changed
   * @param {Partial<HandleOptions>} [options.terms] further options of the handle
   */
  constructor(user, lockName, { firstText, changed, terms = {} }) {
    const lock = { channel: CHANNEL, lockName };
    user.onTab((/** @type {Tab | undefined} */ tab) => {
      this.handle = this.lock = undefined;
      if (!tab) return;
      const { rtm, lockHandle, held, waiting } = tab;
      const save = async (/** @type {Grant} */ { fencingToken }, /** @type {{ value: string }} */ edited) => {
        await rtm.storage.setChannelMetadata({ ...lock, fencingToken, data: [{ key: lockName, value: edited.value }] });
      };
      const load = async () => {
        const { metadata } = await rtm.storage.getChannelMetadata({ channel: CHANNEL });
        return { value: metadata[lockName]?.value ?? firstText };
      };
      const options = { ...lock, ...terms, manual: true, load: firstText ? load : undefined, save, saveAfterMs: 0 };
      const handle = (this.handle = lockHandle(rtm, options));
      handle.subscribe(changed);
      // After a reload, the person carries on with a text that people wait for, and lets go of any other.
      if ([...held, ...waiting].some((each) => each.channel === CHANNEL && each.lockName === lockName)) {
        handle.acquire().then(() => terms.wait === false && handle.release());
      }
      rtm.lock.owner({ ...lock, withQueue: true }).subscribe((state) => {
        this.lock = state;
        changed();
      });
      rtm.addEventListener("storage", ({ metadata }) => {
        this.stored = metadata[lockName];
        changed();
      });
    });
  }

  /** Whether this page has the lock. */
  get isMine() {
    return Boolean(this.handle?.state.grant);
  }

  /** Whether another page has the lock, as far as this one knows. */
  get isTaken() {
    return Boolean(this.lock?.owner) && !this.lock?.mine && !this.isMine;
  }
}

/** Subscribes each page of this person to the texts. @param {User} user @param {(error: Error) => void} onError */
export function followTexts(user, onError) {
  user.onTab((/** @type {Tab | undefined} */ tab) => tab?.rtm.subscribe(CHANNEL, { withStorage: true }).catch(onError));
}
