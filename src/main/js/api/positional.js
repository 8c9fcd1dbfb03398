// SPDX-License-Identifier: Apache-2.0
/**
 * The adapter for apps that migrate from other SDKs. No other module knows their call forms and names. Calls take positional arguments, as
 * in `setLock(channelName, channelType, lockName, options)`, and resolve to a reply with the field names of those SDKs. Some calls, options
 * and events have an alias, and the constructor may take an app id as its first argument.
 */
import { readExtraArgument } from "../base/arguments.js";
import { RtmError } from "../base/errors.js";
import { isObject } from "../base/request-rules.js";
import { isOptions } from "../base/values.js";
/** @import { Emit } from "../base/events.js" */
/** @import { LockAnswer, LockEvent, LockRef, RTMOptions, SubscribeOptions } from "../rtm-locks.js" */

/**
 * An API method that takes one options object, and resolves to a reply.
 * @typedef {(fields: never) => Promise<import("../base/internal.js").Json>} Call
 */

/**
 * The arguments that follow the channel's name and type, for the calls where that is not just `lockName`.
 * @type {Record<string, string[]>}
 */
const NAMES = {
  revokeLock: ["lockName", "owner"],
  askForLock: ["lockName", "message"],
  getLock: [],
  setChannelMetadata: ["data"],
  updateChannelMetadata: ["data"],
  removeChannelMetadata: [],
  getChannelMetadata: [],
};

/**
 * In other SDKs, an item needs no value. An item with any other field may have a misnamed one, and must not empty its key.
 * @param {import("../base/internal.js").Json} item
 */
function withValue(item) {
  const fields = item?.toJSON?.() ?? item;
  const isOnlyKey = isObject(fields) && Object.keys(fields).every((name) => name === "key" || name === "revision");
  return isOnlyKey ? { ...fields, value: "" } : item;
}

/** @param {string} method @param {Call} run */
const inBothForms = (method, run) => async (/** @type {unknown[]} */ ...args) => {
  if (isOptions(args[0])) {
    // Complain about an extra argument only if there is exactly one. With two, the method is probably the callback of `map` or `forEach`,
    // which add an index and an array.
    if (args.length === 2) readExtraArgument(method, args[1], args[0]);
    return run(/** @type {never} */ (args[0]));
  }
  const keys = ["channel", "channelType", ...(NAMES[method] ?? ["lockName"])];
  const [options, extra] = args.slice(keys.length);
  const hasOptions = isOptions(options);
  /** @type {Record<string, unknown>} */
  const fields = hasOptions ? { ...Object(options) } : {};
  // Other SDKs use an empty `lockName` as the default of this option, where it means no lock.
  if (fields.lockName === "") delete fields.lockName;
  for (const [i, key] of keys.entries()) {
    // If the positional `owner` is omitted, keep the one in the options. Otherwise the call would revoke anybody's grant.
    const isOmittedOwner = key === "owner" && (args[i] === undefined || args[i] === null);
    if (!isOmittedOwner) fields[key] = args[i];
  }
  if (keys.includes("data") && Array.isArray(fields.data)) fields.data = fields.data.map(withValue);
  try {
    if (!hasOptions) readExtraArgument(method, options, fields);
    readExtraArgument(method, extra, fields);
    const { id, errorCode, channel: channelName, locks, ...reply } = await run(/** @type {never} */ (fields));
    return { channelName, ...reply, ...(locks && { lockDetails: locks }) };
  } catch (error) {
    throw error instanceof RtmError ? Object.assign(error, { operation: method }) : error;
  }
};

/** Wraps these calls so that they also accept positional arguments. @param {Record<string, Call>} api */
export const withPositionalForm = (api) =>
  Object.fromEntries(Object.entries(api).map(([method, run]) => [method, inBothForms(method, run)]));

/**
 * Returns the lock API with support for positional arguments, and with the aliases of its methods.
 * @param {import("./lock-api.js").LockApi["lock"]} api
 */
export const withLockAliases = (api) => {
  // The app may pass a grant from a positional call, which has `channelName` instead of `channel`.
  const releaseLock = (/** @type {LockRef & Partial<LockAnswer>} */ lock) =>
    api.releaseLock({ ...lock, channel: lock.channel ?? lock.channelName });
  const lock = withPositionalForm({ ...api, releaseLock });
  return { ...lock, getLocks: lock.getLock, getLockLock: lock.getLock, revokeLockLock: lock.revokeLock, removeLockLock: lock.removeLock };
};

/**
 * Accepts `withMetadata` as an alias of `withStorage`.
 * @param {(channel: string, options: SubscribeOptions) => Promise<unknown>} subscribe
 */
export const withSubscribeAlias = (subscribe) => (/** @type {string} */ channel, /** @type {SubscribeOptions | undefined} */ options) =>
  subscribe(channel, { ...options, withStorage: options?.withStorage ?? options?.withMetadata });

/** Adds the field in which other SDKs name the channel of a subscription. @param {string} channelName @param {Promise<object>} reply */
export const withChannelName = async (channelName, reply) => ({ ...(await reply), channelName });

/** @param {Emit} emit @returns {Emit} */
export const withEventAliases = (emit) => (type, event) => {
  const ofChannel = /** @type {LockEvent} */ (event);
  if (type === "lock" || type === "storage") ofChannel.channelName = ofChannel.channel;
  if (type === "linkState") Object.assign(Object(event), { serviceType: "MESSAGE" });
  emit(type, event);
  // In other SDKs, this event has the name of the channel whose token expires. An empty name means the login token.
  if (type === "tokenWillExpire") emit("tokenPrivilegeWillExpire", "");
};

/** The options of a client, from what its constructor was given. @param {RTMOptions | string} first @returns {RTMOptions} */
export const optionsOf = (first, userId = "", more = {}) => (first && typeof first === "object" ? first : { ...more, userId });
