// SPDX-License-Identifier: Apache-2.0
/** @format */
import { colourOf } from "./colour.js";
import { el, keyed, setText } from "./dom.js";
import { createWindow } from "./window.js";
import { ordinal } from "./words.js";
/** @import RTM, { HandleState, LockHandle, QueueUser, RtmError } from "../sdk/rtm-locks.js" */
/** @import { Tab } from "./shared-text.js" */
/** @import { User } from "./user.js" */
/** @import { PersonWindow } from "./window.js" */

const STAGE = { channel: "demo-room", lockName: "stage" };
const SEATS = 2;

/**
 * One person's view of a room: who is on the stage, and whose hand is up.
 * @param {User} user
 * @param {boolean} isHost whether the window has the buttons that run the queue
 * @param {() => void} changed
 * @returns {PersonWindow}
 */
export function createRoomWindow(user, isHost, changed) {
  /** Undefined while the window is closed. @type {{ rtm: RTM, seat: LockHandle } | undefined} */
  let page;
  /** @type {{ owners: QueueUser[], waiters: QueueUser[] }} */
  let queue = { owners: [], waiters: [] };
  const speakers = el("ul.people", { "aria-label": "On stage" });
  const hands = el("ol.people", { "aria-label": "Raised hands" });
  const seatCount = el("span");
  const status = el("p.standing", { role: "status" });
  const refusal = el("p.refusal", { role: "status" });
  const hand = el("button", { type: "button", onclick: () => attempt(toggleHand) });
  const frame = createWindow(
    user,
    `${user.name}’s room`,
    el("div.podium", {}, el("p.caption", {}, el("span", {}, "On stage"), seatCount), speakers),
    el("div", {}, el("p.caption", {}, "Raised hands"), hands),
    el("div.own-seat", {}, status, refusal, el("div.buttons", {}, hand)),
  );

  user.onTab((/** @type {Tab | undefined} */ tab) => {
    page = tab && { rtm: tab.rtm, seat: tab.lockHandle(tab.rtm, { ...STAGE, create: false, mode: "shared", manual: true }) };
    page?.seat.subscribe(changed);
    page?.rtm.lock.queue(STAGE).subscribe((state) => {
      queue = state;
      changed();
    });
  });

  /** @param {(page: { rtm: RTM, seat: LockHandle }) => Promise<unknown>} action */
  async function attempt(action) {
    setText(refusal, "");
    try {
      if (page) await action(page);
    } catch (error) {
      const { detail, message } = /** @type {RtmError} */ (error);
      setText(refusal, detail?.cause === "BUSY" ? "The stage is full. Mute somebody first." : `That failed: ${message}`);
    }
  }

  /** The demo has no backend that would create the stage, and a development node forgets it at a restart. */
  async function toggleHand(/** @type {{ rtm: RTM, seat: LockHandle }} */ { rtm, seat }) {
    if (seat.status !== "idle") return seat.release();
    await rtm.lock.setLock({ ...STAGE, moderated: true, maxHolders: SEATS, ifExists: "keep" });
    return seat.acquire();
  }

  /** @param {string} text @param {string} label @param {(lock: RTM["lock"]) => Promise<unknown>} call */
  function hostButton(text, label, call) {
    function onclick() {
      // This button is about to disappear or move with its row.
      hand.focus({ preventScroll: true });
      attempt(({ rtm }) => call(rtm.lock));
    }
    return el("button", { type: "button", "aria-label": label, onclick }, text);
  }

  /** @param {string} userId */
  const speakerButtons = (userId) => [hostButton("Mute", `Mute ${userId}`, (lock) => lock.revokeLock({ ...STAGE, owner: userId }))];

  /** @param {string} userId */
  const handButtons = (userId) => [
    hostButton("Admit", `Admit ${userId}`, (lock) => lock.admitWaiter({ ...STAGE, userId })),
    hostButton("First", `Put ${userId} first`, (lock) => lock.moveWaiter({ ...STAGE, userId, position: 1 })),
    hostButton("Drop", `Drop ${userId}`, (lock) => lock.dropWaiter({ ...STAGE, userId })),
  ];

  /** @param {HTMLElement} list @param {QueueUser[]} people @param {(userId: string) => HTMLElement[]} buttonsOf */
  function showPeople(list, people, buttonsOf) {
    const createRow = (/** @type {string} */ id) => el(`li.${colourOf(id)}`, {}, el("bdi.name"), ...(isHost ? buttonsOf(id) : []));
    const userIds = people.map(({ userId }) => userId);
    keyed(list, userIds, createRow).forEach((row, i) => {
      setText(row.firstChild, people[i].online ? userIds[i] : `${userIds[i]} · offline`);
      for (const button of row.querySelectorAll("button")) button.disabled = user.state !== "online";
    });
  }

  return {
    element: frame.element,
    update() {
      const state = page?.seat.state;
      const position = queue.waiters.findIndex(({ userId }) => userId === user.name) + 1;
      frame.update();
      showPeople(speakers, queue.owners, speakerButtons);
      showPeople(hands, queue.waiters, handButtons);
      setText(seatCount, `${queue.owners.length} of ${SEATS}`);
      setText(status, state ? seatText(state, position) || (isHost ? "You are the host." : "You are listening.") : "");
      setText(hand, { idle: "Raise hand", held: "Leave the stage" }[state?.status ?? "idle"] ?? "Lower hand");
      hand.className = state?.status === "held" ? "own" : "";
      hand.disabled = user.state !== "online";
    },
  };
}

/** Empty if there is nothing to say. @param {HandleState} state @param {number} position among the raised hands, or 0 */
function seatText({ status, lost, error }, position) {
  if (status === "held") return "You are speaking.";
  if (status !== "idle") return position ? `Your hand is up, ${ordinal(position)} in line.` : "Your hand is up.";
  const { droppedBy } = /** @type {RtmError | undefined} */ (error)?.detail ?? {};
  if (droppedBy) return `${droppedBy} has lowered your hand.`;
  return lost?.detail.revokedBy ? `${lost.detail.revokedBy} has muted you.` : "";
}
