// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the submission of a form inside `<rtm-lock>`. Its row stores no fencing token, so this asks the service who owns the lock.
 * @format
 */
import { asRef } from "../base/values.js";
import { refuseUnknown } from "./arguments.js";
import { nodeUrlsOf } from "./tickets.js";
import { VerificationError } from "./verification-error.js";
/** @import { Json } from "../base/internal.js" */
/** @import { Backend, BackendOptions } from "../server.js" */

const TIMEOUT_MS = 10_000;
const NOT_FOUND = 404;

/** @param {Json} fields @param {string} name */
function fieldOf(fields, name) {
  const value = typeof fields?.get === "function" ? fields.get(name) : fields?.[name];
  return typeof value === "string" ? value : "";
}

/** Asks the nodes in turn. @param {string[]} urls @param {string} token @returns {Promise<Json>} nothing if there is no such lock */
async function fetchLock(urls, token) {
  let failure;
  for (const url of urls) {
    try {
      const response = await fetch(url, { headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(TIMEOUT_MS) });
      const text = await response.text();
      if (response.status === NOT_FOUND) return undefined;
      if (response.ok) return JSON.parse(text);
      failure = new Error(`status ${response.status}: ${text}`);
    } catch (error) {
      failure = error;
    }
  }
  throw new VerificationError("SERVICE_UNAVAILABLE", "the lock service did not say who has the lock", failure);
}

/**
 * @param {Pick<Backend, "loginToken" | "verifyTicket">} backend
 * @param {BackendOptions["url"]} url
 * @returns {Backend["verifyForm"]}
 */
export const createFormVerifier =
  ({ loginToken, verifyTicket }, url) =>
  async (fields, { userId, channel, channelType, lockName, version, claims, ...others }) => {
    refuseUnknown("verifyForm", others);
    if (!["string", "number", "bigint"].includes(typeof version))
      throw new TypeError(`'version' must be the stored version as the form shows it, but is ${version}`);
    const fencingToken = await verifyTicket(fieldOf(fields, "lock_ticket"), { userId, channel, channelType, lockName });

    const basedOn = fieldOf(fields, "lock_version");
    if (!basedOn) throw new VerificationError("VERSION_MISSING", "the form has no field lock_version");
    if (basedOn !== `${version}`) throw new VerificationError("VERSION_OUTDATED", "the document has changed");

    const lock = asRef({ channel, channelType, lockName });
    const path = `/v1/channels/${encodeURIComponent(lock.channel)}/locks/${encodeURIComponent(lock.lockName)}`;
    const urls = nodeUrlsOf(url).map((node) => `${node}${path}?channelType=${lock.channelType ?? "MESSAGE"}`);
    const current = await fetchLock(urls, await loginToken({ userId, channels: [channel], claims }));
    const isOwner = current?.owner && current.fencingToken === fencingToken;
    if (!isOwner) throw new VerificationError("TICKET_OUTDATED", "the user does not have the lock any more");
  };
