// SPDX-License-Identifier: Apache-2.0
/** Normalizes the values that an app passes. Nothing here throws: a value that cannot be normalized is left for a later check to refuse. */
import { tryTo } from "./storage.js";
/** @import { Json } from "./internal.js" */
/** @import { LockRef } from "../rtm-locks.js" */

/** @param {string} _key @param {unknown} value */
const replaceBigint = (_key, value) => {
  if (typeof value !== "bigint") return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
};

/** Copies a value through JSON. Returns `undefined` for null and for values that JSON cannot represent. @type {(value: unknown) => Json} */
export const asJson = (value) => {
  if (typeof value === "string" || typeof value === "boolean" || value === undefined) return value;
  return tryTo(() => JSON.parse(JSON.stringify(value, replaceBigint) ?? "null")) ?? undefined;
};

/** Copies the arrays and objects of a frame, so that the app may change them. @template T @param {T} value @returns {T} */
export function deepCopy(value) {
  if (!value || typeof value !== "object") return value;
  if (Array.isArray(value)) return /** @type {T} */ (value.map(deepCopy));
  const copy = /** @type {Json} */ ({ ...value });
  for (const key of Object.keys(copy)) copy[key] = deepCopy(copy[key]);
  return copy;
}

/** Converts an integer to a string, and returns any other value unchanged. @type {(value: unknown) => Json} */
export const digitsOf = (value) => (typeof value === "number" && /^-?\d+$/.test(`${value}`) ? `${value}` : value);

/** Normalizes a name to the string that replies and events will contain. @type {(value: unknown) => string} */
export const asName = (value) => digitsOf(asJson(value));

/** Whether the value is an options object, as opposed to a list or a name. A name may be an object with `toJSON`. @param {Json} value */
export function isOptions(value) {
  if (!value || typeof value !== "object") return false;
  const isName = () => value instanceof Number || (!!value.toJSON && typeof asJson(value) !== "object");
  return "channel" in value || !(Symbol.iterator in value || isName());
}

/** The lock that these options name. A bare name is taken as the name of a channel. @param {Json} given @returns {LockRef} */
export function asRef(given) {
  const { channel, channelType, lockName } = isOptions(given) ? given : /** @type {Json} */ ({ channel: given });
  const type = asJson(channelType);
  return { channel: asName(channel), channelType: type === 1 ? "MESSAGE" : type === 2 ? "STREAM" : type, lockName: asName(lockName) };
}

/** A key that identifies the lock and the mode in these options. Unlike `keyOf`, it accepts invalid names. @param {Json} given */
export function identityOf(given) {
  const { channel, channelType = "MESSAGE", lockName } = asRef(given);
  return JSON.stringify([channel, channelType, lockName, asJson(given.mode) ?? "exclusive"]);
}

/** The properties that are neither `undefined` nor null. @param {Json} options @returns {Record<string, Json>} */
export function withoutUnset(options) {
  /** @type {Record<string, Json>} */
  const copy = {};
  // Every call passes through here several times, and this loop is many times as fast as `Object.fromEntries`.
  for (const name of Object.keys(options ?? {})) {
    const value = options[name];
    if (value !== undefined && value !== null && name !== "__proto__") copy[name] = value;
  }
  return copy;
}
