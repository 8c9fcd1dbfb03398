// SPDX-License-Identifier: Apache-2.0
import RTM from "../sdk/rtm-locks.js";

const LIST_EVERY_MS = 1000;
const SILENCE_MS = 2500;

/**
 * Opens the page's own session, which owns nothing and gets all events of the channel. Resolves when it is logged in, however long that
 * takes, and rejects if the login is refused. `onLink(isUp, reason)` reports the state of the connection.
 */
export async function observe(url, channel, { onLock, onList, onStorage = () => {}, onFrame, onLink }) {
  const rtm = new RTM({ url, shuffleUrls: false, userId: "the board", onFrame });
  rtm.addEventListener("lock", onLock);
  rtm.addEventListener("storage", onStorage);
  await connected(rtm, onLink);
  await rtm.subscribe(channel, { withLock: true, withQueue: true, withStorage: true });
  const list = async () => {
    const silence = setTimeout(() => onLink(false), SILENCE_MS);
    try {
      const { locks } = await rtm.lock.getLock({ channel, channelType: 1, withQueue: true });
      onList(locks);
      onLink(true);
    } finally {
      clearTimeout(silence);
    }
  };
  // Events do not say whether an owner is online, but the list does.
  setInterval(() => rtm.linkState === "CONNECTED" && list().catch(() => onLink(false)), LIST_EVERY_MS);
  await list();
  return rtm;
}

/** Waits for the connection also after login() has given up, because the client goes on trying. */
function connected(rtm, onLink) {
  return new Promise((resolve, reject) => {
    rtm.addEventListener("linkState", ({ currentState, reason }) => {
      if (currentState === "CONNECTED") return resolve();
      if (currentState === "FAILED") reject(new Error(reason));
      if (currentState !== "CONNECTING") onLink(false, reason);
    });
    rtm.login().catch(() => {});
  });
}
