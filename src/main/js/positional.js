// SPDX-License-Identifier: Apache-2.0
/**
 * The adapter for apps that come from other SDKs; no other module knows their forms and names. Calls take names one by one, as in
 * `setLock(channelName, channelType, lockName, options)`, and resolve to the reply under the names of that form. Some calls, options and
 * events have a second name, and the constructor may begin with an app id.
 */

/** The names after those of the channel, where it is not just the lock's. @type {Record<string, string[]>} */
const NAMES = {
  revokeLock: ["lockName", "owner"],
  askForLock: ["lockName", "message"],
  getLock: [],
  setChannelMetadata: ["data"],
  updateChannelMetadata: ["data"],
  removeChannelMetadata: [],
  getChannelMetadata: [],
};

const inBothForms = (/** @type {string} */ method, /** @type {(fields: any) => Promise<any>} */ run) =>
  async (/** @type {any[]} */ ...args) => {
    if (typeof args[0] === "object") return run(args[0]);
    const keys = ["channel", "channelType", ...(NAMES[method] ?? ["lockName"])];
    const fields = { ...args[keys.length] };
    keys.forEach((key, i) => (fields[key] = args[i]));
    try {
      const { id, errorCode, channel: channelName, locks, ...reply } = await run(fields);
      return { channelName, ...reply, ...(locks && { lockDetails: locks }) };
    } catch (/** @type {any} */ error) {
      throw error?.error ? Object.assign(error, { operation: method }) : error;
    }
  };

/** The same calls, which also take names one by one. @param {any} api @returns {any} */
export const withPositionalForm = (api) =>
  Object.fromEntries(Object.entries(api).map(([method, run]) => [method, inBothForms(method, run)]));

/** The calls for locks in both forms and under all their names. @param {any} api @returns {any} */
export const withLockAliases = (api) => {
  // A grant of the positional form has `channelName`.
  const releaseLock = (/** @type {any} */ lock) => api.releaseLock({ channel: lock.channelName, ...lock });
  const lock = withPositionalForm({ ...api, releaseLock });
  return { ...lock, getLocks: lock.getLock, getLockLock: lock.getLock, revokeLockLock: lock.revokeLock, removeLockLock: lock.removeLock };
};

/** `withMetadata` is `withStorage`. @param {(channel: string, options: any) => Promise<any>} subscribe */
export const withSubscribeAlias = (subscribe) => (/** @type {string} */ channel, /** @type {any} */ options) =>
  subscribe(channel, { ...options, withStorage: options?.withStorage ?? options?.withMetadata });

/** @param {(type: string, event: any) => void} emit */
export const withEventAliases = (emit) => (/** @type {string} */ type, /** @type {any} */ event) => {
  if (type === "lock" || type === "storage") event.channelName = event.channel;
  emit(type, event);
  // Its listeners get the name of the channel whose token ends; the empty name means the token of the login.
  if (type === "tokenWillExpire") emit("tokenPrivilegeWillExpire", "");
};

/** The options of a client, from what its constructor was given. @returns {any} */
export const optionsOf = (/** @type {any} */ first, userId = "", more = {}) => (typeof first === "object" ? first : { ...more, userId });
