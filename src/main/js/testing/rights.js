// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of a login token's claim `allow`, and which requests they permit (protocol/tokens.md#rights, `auth/Rights.java`).
 * @format
 */
import { FORBIDDEN } from "../base/errors.js";
import { GatewayRefusal } from "./requests.js";
/** @import { Json } from "../base/internal.js" */
/** @import { Session } from "./session.js" */

/** These are granted only by a rule for all locks of the channel. */
const OF_CHANNELS = ["subscribe", "get", "storage.read", "storage.write"];
/** What `*` stands for. `set` includes `create`. */
const OF_SESSIONS = [...OF_CHANNELS, "set", "acquire", "release", "revoke", "remove"];
const KNOWN = [...OF_SESSIONS, "create", "delegate", "journal", "signOut"];

/** @type {Record<string, string[]>} */
const NEEDED = {
  subscribe: ["subscribe"],
  unsubscribe: [],
  getLock: ["get"],
  setLock: ["set"],
  acquireLock: ["acquire"],
  cancelAcquire: ["acquire"],
  askForLock: ["acquire"],
  changeWait: ["acquire"],
  getTicket: ["acquire"],
  releaseLock: ["release"],
  commitLock: ["release"],
  revokeLock: ["revoke"],
  admitWaiter: ["revoke"],
  moveWaiter: ["revoke"],
  dropWaiter: ["revoke"],
  removeLock: ["remove"],
  removeChannel: ["remove", "storage.write"],
  getChannelMetadata: ["storage.read"],
  setChannelMetadata: ["storage.write"],
  updateChannelMetadata: ["storage.write"],
  removeChannelMetadata: ["storage.write"],
};

/** `CHANNEL=RIGHTS` or `CHANNEL/LOCK=RIGHTS`. A backslash escapes the next character, and stands for itself at the end. */
const RULE = /^(?<channel>(?:\\.|[^\\/]|\\(?==[^=]*$))+)(?:\/(?<lock>(?:\\.|[^\\/]|\\(?==[^=]*$))+))?=(?<rights>[^=]+)$/s;

/** @param {string} pattern in which `*` matches any characters */
function globOf(pattern) {
  const literal = (/** @type {string} */ char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const source = pattern.replace(/\\?./gs, (part) => (part === "*" ? ".*" : literal(part.slice(-1))));
  return new RegExp(`^${source}$`, "s");
}

/** @param {string} text */
function parseRule(text) {
  const { channel, lock = "*", rights } = RULE.exec(text)?.groups ?? {};
  if (!rights) throw new TypeError(`the rule "${text}" is neither CHANNEL=RIGHTS nor CHANNEL/LOCK=RIGHTS`);
  const names = rights.split(",").flatMap((name) => (name === "*" ? OF_SESSIONS : [name]));
  const unknown = names.find((name) => !KNOWN.includes(name));
  if (unknown !== undefined) throw new TypeError(`"${unknown}" in the rule "${text}" is not a known right`);
  return { channel: globOf(channel), lock: globOf(lock), rights: names.includes("set") ? [...names, "create"] : names };
}

/** @param {Json} request @returns {string[]} */
function neededFor({ op, create, then, storage, takeOver, withStorage }) {
  const ofOptions = {
    create: op === "acquireLock" && create,
    remove: op === "commitLock" && then === "remove",
    "storage.write": op === "commitLock" && storage?.length,
    revoke: (op === "acquireLock" || op === "changeWait") && takeOver && !takeOver.own,
    "storage.read": op === "subscribe" && withStorage,
  };
  return [...NEEDED[op], ...Object.entries(ofOptions).flatMap(([right, isNeeded]) => (isNeeded ? [right] : []))];
}

/** @param {Json} request @returns {string[]} the empty name, which only a pattern for all locks matches, stands for a whole channel */
function lockNamesOf({ op, lockName, lockNames }) {
  if (op === "removeChannel") return [""];
  return ["acquireLock", "releaseLock", "commitLock"].includes(op) && lockNames ? lockNames : [lockName];
}

export class Rights {
  static ALL = new Rights(["*=*"]);

  /** Throws a `TypeError` if a node would refuse a token with these rules. @param {readonly string[]} rules */
  constructor(rules) {
    if (!Array.isArray(rules)) throw new TypeError(`a user's rules must be a list such as ["room=subscribe,get"], but are ${rules}`);
    this.rules = rules.map(parseRule);
  }

  /** @param {string} right @param {string} channel */
  has(right, channel, lockName = "") {
    const name = OF_CHANNELS.includes(right) ? "" : lockName;
    return this.rules.some((rule) => rule.rights.includes(right) && rule.channel.test(channel) && rule.lock.test(name));
  }

  /**
   * Throws unless the session may send the request. It can release what it holds or may acquire.
   * @param {Session} session @param {Json} request
   */
  check(session, request) {
    const needed = neededFor(request);
    const lockNames = lockNamesOf(request);
    const missing = needed.filter((right) => !lockNames.every((name) => this.has(right, request.channel, name)));
    if (!missing.length) return;
    const { locks } = session.service.channel(request);
    const isInvolved = (/** @type {string} */ name) => locks.get(name)?.ownerOf(session) ?? locks.get(name)?.waiterOf(session);
    const mayOwn = (/** @type {string} */ name) => this.has("acquire", request.channel, name) || isInvolved(name);
    if (missing.join() === "release" && lockNames.every(mayOwn)) return;
    throw new GatewayRefusal(FORBIDDEN, `your token does not grant the required rights for this channel or lock: ${needed.join(", ")}`);
  }
}
