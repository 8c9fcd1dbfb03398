// SPDX-License-Identifier: Apache-2.0
/**
 * `watchOwners`: the owners of the locks of a channel, until the app ends the watch.
 *
 * A lock that goes from one owner to the next is free between two events. So it is shown as free only when nobody has it for `FREE_MS`.
 */
import { startTimer } from "./clock.js";
import { channelKeyOf } from "./lock-ref.js";
import { persist, untilEnded } from "./persist.js";

/** The service holds the event of the next owner back for at most 200 ms. */
const FREE_MS = 250;

const usersOf = (/** @type {any} */ { owner, holders = owner ? [{ userId: owner }] : [] }) =>
  holders.map((/** @type {any} */ { userId }) => userId);

/** @param {{ session: import("./session.js").Session, events: import("./events.js").Events }} options @returns {any} */
export const createWatchOwners = ({ session, events }) => (/** @type {any} */ channel, /** @type {any} */ show) => {
  const ref = typeof channel === "object" ? channel : { channel };
  const { end, isOver } = untilEnded(session);
  /** Who has each lock, by its name. @type {Record<string, string[]>} */
  let users = {};
  /** @type {Record<string, any>} */
  const freeing = {};

  const change = (/** @type {Record<string, string[]>} */ next) => {
    users = next;
    show(Object.fromEntries(Object.entries(users).map(([lockName, [owner = ""]]) => [lockName, owner])), users);
  };

  const onLock = (/** @type {any} */ event) => {
    const { eventType, lockName, snapshot } = event;
    const before = users[lockName];
    // Of a lock that exists, SET tells only the settings.
    if (channelKeyOf(event) !== channelKeyOf(ref) || eventType === "QUEUE" || (eventType === "SET" && before)) return;
    if (snapshot) return change(Object.fromEntries(snapshot.map((/** @type {any} */ lock) => [lock.lockName, usersOf(lock)])));
    clearTimeout(freeing[lockName]);
    const next = usersOf(event);
    const changeOne = () => isOver() || change({ ...users, [lockName]: next });
    if (before?.length && !next.length) freeing[lockName] = startTimer(changeOne, FREE_MS);
    else changeOne();
  };
  events.add("lock", onLock);
  persist(session, () => isOver() || session.subscribe(ref.channel, ref), isOver).catch((error) => isOver() || console.error(error));
  return () => {
    end();
    events.remove("lock", onLock);
  };
};
