// SPDX-License-Identifier: Apache-2.0

const LOST = { SESSION_LOST: "the service forgot us", TAKEN_OVER: "taken over by another tab", PAGE_HIDDEN: "the page was left" };

const WHAT = {
  SNAPSHOT: () => "sees all locks",
  SET: ({ lockName }) => `${lockName} was set`,
  ACQUIRED: ({ lockName, owner }) => `${owner} got ${lockName}`,
  REMOVED: ({ lockName }) => `${lockName} was removed`,
  EXPIRED: ({ lockName, previousOwner, cause }) =>
    `${lockName} expired: ${previousOwner} ${cause === "OFFLINE" ? "stayed offline" : "held it too long"}`,
  RELEASED: ({ lockName, previousOwner, publisher, cause, expiresInMs }) =>
    cause === "REVOKED"
      ? `${publisher} revoked ${lockName} from ${previousOwner}`
      : cause === "LOGOUT"
        ? `${previousOwner} left, ${lockName} is ${expiresInMs ? "kept" : "free"}`
        : `${previousOwner} released ${lockName}`,
  LOCK_LOST: ({ lockName, cause }) => `lost ${lockName} (${LOST[cause] ?? cause.toLowerCase()})`,
};

/** A lock event in a sentence. */
export const eventText = (event) => (WHAT[event.eventType ?? event.type] ?? (() => "something changed"))(event);

/** The state of the connection, with the name of the node. */
export function nodeText(linkState, node) {
  if (linkState === "CONNECTED") return `online at ${node}`;
  return linkState === "CONNECTING" ? `trying ${node}` : `no connection to ${node}`;
}

/** `again`: the lock that this page creates again, if any. */
export const goneText = (names, again) =>
  `The service is back, but ${names.length > 1 ? "these locks are" : "this lock is"} gone: ${names.join(", ")}. ` +
  `It keeps locks in memory, and was probably restarted. ${again ? `“${again}” is set again.` : ""}`;

export const unreachedText = (urls) =>
  `No answer from ${urls.join(" or ")}. Is the service running, and could a proxy or a browser extension be blocking ` +
  "WebSockets? Trying again …";

/** What a window without network tells a user who has a lock. */
export const KEPT_OFFLINE = "Your lock is kept for a moment. Reconnect to carry on.";

/** "14:03:59" */
export const clock = (utcMs) => new Date(utcMs).toLocaleTimeString();

/** "0:07", "12:41" */
export function duration(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

/** The last digits of a fencing token, which show that it has grown. */
export const shortToken = (token) => (token === undefined ? "none" : `…${String(token).slice(-7)}`);

/** "1st", "2nd", "11th" */
export function ordinal(n) {
  const teen = n % 100 > 10 && n % 100 < 14;
  return `${n}${(!teen && { 1: "st", 2: "nd", 3: "rd" }[n % 10]) || "th"}`;
}

/** "A1", "A1 and B2", "A1, A2 and B2" */
export const listText = (items) => items.join(", ").replace(/, ([^,]*)$/, " and $1");

/** The owner of a seat and the queue, without technical terms. */
export function seatText({ lockName, owner, offlineSince, queue = [] }, isKnown = true) {
  if (!isKnown) return `Asking who has seat ${lockName} …`;
  if (!owner) return `Seat ${lockName} is free.`;
  const has = offlineSince ? `${owner} is gone. ${lockName} is kept for a moment, in case it was a reload.` : `${owner} has ${lockName}.`;
  const [first, ...others] = queue.map(({ userId }) => userId);
  if (!first) return has;
  return `${has} ${first} is next${others.length ? `, then ${listText(others)}` : ""}.`;
}
