// SPDX-License-Identifier: Apache-2.0
/** Tickets (protocol/tokens.md#tickets). They have all claims, but no signature that a backend can verify. */
import { GatewayRefusal, Refusal } from "./requests.js";

/** @typedef {import("./channel.js").Channel} Channel @typedef {{ sub: string, lockName: string, fencingToken: number }} Claims */

const LIFE_MS_MAX = 60_000;
const CLOCK_DIFFERENCE_MS = 2000;
const LEEWAY_MS = 3_600_000;
const EXPIRED = "the token has expired: get a new one. If it was just issued, check the clocks of the issuer and this server";

const refused = (/** @type {string} */ reason) => new GatewayRefusal(-12008, `the ticket was refused: ${reason}`);

const base64Url = (/** @type {unknown} */ part) => {
  const ascii = JSON.stringify(part).replace(/[\u0080-\uffff]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
  return btoa(ascii).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
};

const claimsOf = (/** @type {string} */ ticket) => {
  try {
    return JSON.parse(atob(ticket.split(".")[1].replace(/-/g, "+").replace(/_/g, "/")));
  } catch {
    throw refused(ticket ? "it was not issued by this service" : "it is empty");
  }
};

export const ticketOf = (/** @type {import("./owner.js").Owner} */ owner) => {
  const { service: { now }, session, lock, token, ttl } = owner;
  if (owner.isUnsubscribed) throw new GatewayRefusal(-14001, "you unsubscribed from the channel, so the lock will expire: subscribe again");
  const lifeMs = Math.min(LIFE_MS_MAX, ttl * 1000, owner.endsInMs() ?? Infinity) - CLOCK_DIFFERENCE_MS;
  if (lifeMs < 1000) {
    const reason = `the lock has a ttl of ${ttl} s or is about to reach its maximum hold time, but a ticket needs at least 3 s`;
    throw new GatewayRefusal(-14001, reason);
  }
  const times = { iat: Math.floor(now / 1000), exp: Math.floor((now + lifeMs) / 1000) };
  const mayWriteStorage = session.rights.has("storage.write", lock.ref.channel);
  const claims = { sub: session.userId, iss: "rtm-locks", ...lock.ref, fencingToken: token, mayWriteStorage, ...times };
  return [{ alg: "ES256", typ: "JWT" }, claims, "unsigned"].map(base64Url).join(".");
};

/** Checks the ticket of a write as a gateway does. @param {any} request @param {Channel} channel @returns {Claims} */
export const readTicket = (request, { service, ref }) => {
  const { sub, exp, channel, channelType, lockName, fencingToken, mayWriteStorage } = claimsOf(request.ticket);
  if (exp * 1000 + LEEWAY_MS <= service.now) throw refused(EXPIRED);
  if (channel !== ref.channel || channelType !== ref.channelType) throw refused("it is for another channel");
  if (!mayWriteStorage) throw new GatewayRefusal(-14010, "the ticket's user is not allowed to write to this storage");
  // Add the lock's name to the request, so that an error reply to the write can include it.
  request.lockName = lockName;
  return { sub, lockName, fencingToken };
};

/** Returns the ticket's user, and throws if the ticket's grant has ended. @param {Claims} claims @param {Channel} channel */
export const userOfTicket = ({ sub, lockName, fencingToken }, { locks }) => {
  const [owner] = locks.get(lockName)?.owners ?? [];
  if (owner?.token !== fencingToken || owner.session.userId !== sub)
    throw new Refusal(-12008, `the ticket is outdated: '${sub}' does not own the lock '${lockName}' with the ticket's fencing token`);
  return sub;
};
