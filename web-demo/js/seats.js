// SPDX-License-Identifier: Apache-2.0
import { ChannelView } from "./channel-view.js";
import { setText } from "./dom.js";
import { observe } from "./observer.js";
import { createSeatWindow } from "./seat-window.js";
import { seatText } from "./words.js";
/** @import { User } from "./user.js" */

const CHANNEL = "seats";
const SEATS = ["A1", "A2", "A3", "B1", "B2", "B3"];
const WANTED = "B2";
const SOFA = { lockName: "Sofa", maxHolders: 2 };
const BOX = "Box";
const SEATED_MS = 2000;

/** The options of a `User` who picks seats. Any request can create the sofa's lock, so each one states its limit. */
export const SEAT_OPTIONS = {
  channel: CHANNEL,
  terms: { [SOFA.lockName]: { mode: "shared", maxHolders: SOFA.maxHolders }, [BOX]: { keepSeconds: 60 } },
  withWaiters: true,
  reclaims: true,
};

/**
 * The scene in which people want the same seats. Each seat is a lock.
 * @param {HTMLElement} story says who has the seat that everybody wants
 * @param {HTMLElement} everybody the button that lets everybody ask for it
 * @param {() => void} changed
 */
export function createSeats(story, everybody, changed) {
  const view = new ChannelView();
  /** @type {User[]} */
  const users = [];
  everybody.addEventListener("click", () => users.filter(({ state }) => state === "online").forEach(visit));

  return {
    /** @param {User} user @returns {import("./window.js").PersonWindow} */
    add(user) {
      users.push(user);
      return createSeatWindow(user, view, [...SEATS, BOX], SOFA);
    },
    /** Rejects if the service refuses the page. @param {string[]} urls @param {(isUp: boolean) => void} onLink */
    async connect(urls, onLink) {
      const onLock = (/** @type {object} */ event) => {
        view.on(event, Date.now());
        changed();
      };
      const onList = (/** @type {object[]} */ locks) => view.onList(locks, Date.now());
      await observe(urls, CHANNEL, { onLock, onList, onLink });
    },
    update: () => setText(story, seatText(view.lock(WANTED) ?? { lockName: WANTED }, view.hasSnapshot)),
  };
}

/** Asks for the seat, keeps it for a moment, and gives it back. @param {User} user */
async function visit(user) {
  if (user.grants.has(WANTED) || user.places.has(WANTED)) return;
  await user.acquire(WANTED, { retry: true, create: true });
  await new Promise((resolve) => setTimeout(resolve, SEATED_MS));
  if (user.grants.has(WANTED)) await user.release(WANTED);
}
