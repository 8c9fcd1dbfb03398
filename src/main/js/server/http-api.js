// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the calls of `HttpApi` into HTTP requests. The service checks the fields. This file refuses only what would get lost or changed
 * on the way there.
 * @format
 */
import { asJson, asRef } from "../base/values.js";
import { requireName } from "./arguments.js";
/** @import { Json } from "../base/internal.js" */
/** @import { HttpApi } from "../server.js" */
/** @import { ApiRequest, GetToken, Send } from "./http-client.js" */
/** @import { operations, paths } from "./openapi.js" */

/** @type {Record<keyof operations | keyof HttpApi, [method: string, path: keyof paths]>} */
const ROUTES = {
  takeLease: ["POST", "/v1/channels/{channel}/leases"],
  getLease: ["GET", "/v1/channels/{channel}/leases/{leaseId}"],
  extendLease: ["PATCH", "/v1/channels/{channel}/leases/{leaseId}"],
  commitLease: ["POST", "/v1/channels/{channel}/leases/{leaseId}/commit"],
  endLease: ["DELETE", "/v1/channels/{channel}/leases/{leaseId}"],
  listLocks: ["GET", "/v1/channels/{channel}/locks"],
  getLock: ["GET", "/v1/channels/{channel}/locks/{lockName}"],
  setLock: ["PUT", "/v1/channels/{channel}/locks/{lockName}"],
  removeLock: ["DELETE", "/v1/channels/{channel}/locks/{lockName}"],
  revokeLock: ["POST", "/v1/channels/{channel}/locks/{lockName}/revoke"],
  admitWaiter: ["POST", "/v1/channels/{channel}/locks/{lockName}/admit"],
  moveWaiter: ["POST", "/v1/channels/{channel}/locks/{lockName}/move"],
  dropWaiter: ["POST", "/v1/channels/{channel}/locks/{lockName}/drop"],
  removeChannel: ["DELETE", "/v1/channels/{channel}"],
  readJournal: ["GET", "/v1/channels/{channel}/journal"],
  listHolds: ["GET", "/v1/channels/{channel}/journal/holds"],
  readStorage: ["GET", "/v1/channels/{channel}/storage"],
  writeStorage: ["PATCH", "/v1/channels/{channel}/storage"],
  removeFromStorage: ["POST", "/v1/channels/{channel}/storage/remove"],
  signOut: ["POST", "/v1/users/{userId}/sign-out"],
};

/** Without one of these fields, a call does more or checks less, so an unset variable must not remove it. */
const GUARDS = ["data", "fencingToken", "lockName", "owner", "ticket"];

/** `fetch` and proxies rewrite other segments of a path, such as `..` or one with `%2F`. The API also accepts a name in the query. */
const PLAIN_SEGMENT = /^[\w-][\w.-]*$/;
const IDEMPOTENCY_KEY = /^[ -~]{1,255}$/;

/** JSON has null for such a number, and the service takes null for an absent condition. @type {(value: unknown) => boolean} */
const hasInvalidNumber = (value) =>
  value && typeof value === "object" ? Object.values(value).some(hasInvalidNumber) : typeof value === "number" && !Number.isFinite(value);

/** @param {Record<string, unknown>} given @returns {Record<string, Json>} the fields that are set, as JSON values */
function fieldsOf(given) {
  const entries = Object.entries(given).flatMap(([name, value]) => {
    const isUnset = value === undefined || value === null;
    if (isUnset && !GUARDS.includes(name)) return [];
    const json = name === "channelType" ? asRef({ channelType: value }).channelType : asJson(value);
    if (json === undefined) throw new TypeError(`'${name}' is ${value}: pass a valid value, or leave the option out`);
    if (hasInvalidNumber(value)) throw new TypeError(`'${name}' contains a number that is not finite`);
    return [[name, json]];
  });
  return Object.fromEntries(entries);
}

/** `URLSearchParams` would replace half a surrogate pair, and so address another lock. @param {[string, Json]} field */
function queryPartsOf([name, value]) {
  const values = [value].flat();
  if (!values.length) throw new TypeError(`'${name}' must not be empty`);
  return values.map((each) => {
    if (typeof each === "object" || /\p{Surrogate}/u.test(each)) throw new TypeError(`'${name}' cannot be ${JSON.stringify(each)}`);
    return `${encodeURIComponent(name)}=${encodeURIComponent(each)}`;
  });
}

/** @param {keyof typeof ROUTES} operation @param {Json} options @returns {ApiRequest} */
export function requestOf(operation, options) {
  const { idempotencyKey, signal, ...given } = options ?? {};
  const key = idempotencyKey ?? crypto.randomUUID();
  if (!IDEMPOTENCY_KEY.test(key) || typeof key === "object")
    throw new TypeError(`'idempotencyKey' must have 1 to 255 printable ASCII characters, but is ${key}`);

  const [method, template] = ROUTES[operation];
  const { channelType, ...fields } = fieldsOf(given);
  /** @type {Record<string, Json>} */
  const query = channelType === undefined ? {} : { channelType };
  const path = template.replace(/\{(\w+)\}/g, (_, parameter) => {
    const name = requireName(parameter, fields[parameter]);
    delete fields[parameter];
    if (PLAIN_SEGMENT.test(name)) return name;
    query[parameter] = name;
    return "-";
  });
  const hasBody = method !== "GET" && method !== "DELETE";
  const queryParts = Object.entries(hasBody ? query : { ...query, ...fields }).flatMap(queryPartsOf);
  return {
    operation,
    method,
    target: queryParts.length ? `${path}?${queryParts.join("&")}` : path,
    body: hasBody ? JSON.stringify(fields) : undefined,
    idempotencyKey: method === "GET" ? undefined : `${key}`,
    waitMs: fields.waitMs > 0 ? Math.ceil(fields.waitMs) : 0,
    signal,
  };
}

/** @param {Send} send @param {GetToken} getToken @returns {HttpApi} */
export function createHttpApi(send, getToken) {
  const names = /** @type {(keyof typeof ROUTES)[]} */ (Object.keys(ROUTES));
  const calls = names.map((name) => [name, async (/** @type {unknown} */ options) => send(requestOf(name, options), getToken)]);
  return Object.fromEntries(calls);
}
