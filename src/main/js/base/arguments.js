// SPDX-License-Identifier: Apache-2.0
/**
 * Validates and normalizes the arguments of all calls, before a call changes anything. The other modules therefore see names only as
 * strings, no unset options, and only requests that follow the service's rules (request-rules.js). The result is a copy, so the app cannot
 * change it later. A bad argument causes the error that the service would have sent.
 */
import { TIMER_MS_MAX } from "./backoff.js";
import { BUSY, RtmError, refusal } from "./errors.js";
import { guardedListener } from "./events.js";
import { lockRefOf, locksIn } from "./lock-ref.js";
import { CHECKS, Refusal, isObject, malformed, mismatch, operationOf } from "./request-rules.js";
import { SAFEGUARDS, checkExtraArgument, checkUnknownOptions } from "./unknown-options.js";
import { asJson, asName, asRef, withoutUnset } from "./values.js";
import { warnOnce } from "./warnings.js";
/** @import { ClaimOptions, Json, Ref } from "./internal.js" */
/** @import { CommitOptions, LockRef, ReleaseOptions, RTMOptions, TakeOver } from "../rtm-locks.js" */

/** @typedef {Record<string, Json>} Options */

const CLIENT_TIMES = { connectTimeoutMs: 10_000, requestTimeoutMs: 30_000, suspendAfterMs: 120_000 };

/** The names of the fields of each request. */
const FIELDS = Object.fromEntries(Object.entries(CHECKS).map(([op, checks]) => [op, checks.map(({ field }) => field)]));

const WRITE_GUARDS = ["lockName", "fencingToken", "ticket"];
/**
 * The options without which a call would do more than the app has meant, such as remove every key. They may be omitted, but not be unset,
 * as in `lockName: grant?.lockName`.
 * @type {Record<string, string[] | undefined>}
 */
const NEVER_UNSET = {
  setChannelMetadata: WRITE_GUARDS,
  updateChannelMetadata: WRITE_GUARDS,
  removeChannelMetadata: [...WRITE_GUARDS, "data"],
  commitLock: ["lockName", "fencingToken"],
  revokeLock: ["owner", "fencingToken"],
  removeLock: ["fencingToken"],
};

/** @template T @param {string} op @param {() => T} read */
function asCall(op, read) {
  try {
    return read();
  } catch (error) {
    throw error instanceof Refusal ? refusal(operationOf(op), error.errorCode, error.reason) : error;
  }
}

/**
 * Calls `read`, and returns an `RtmError` instead of throwing it. This is for calls that report errors to a listener.
 * @template T @param {() => T} read @returns {T | RtmError}
 */
function orRefusal(read) {
  try {
    return read();
  } catch (error) {
    if (error instanceof RtmError) return error;
    throw error;
  }
}

/**
 * Copies the options as JSON would, so `NaN`, `Infinity` and functions become unset. An option that protects data, such as `fencingToken`
 * (see `SAFEGUARDS`), keeps its invalid value, so that the call is refused instead of running unprotected.
 * @param {string} call @param {Json} given @param {(string | undefined)[]} accepted @returns {Options}
 */
function copyOf(call, given, accepted = FIELDS[call]) {
  const options = withoutUnset(given);
  checkUnknownOptions(call, given, accepted);
  const unset = NEVER_UNSET[call]?.find((name) => Object.keys(given ?? {}).includes(name) && !(name in options));
  if (unset) throw malformed(`'${unset}' is ${given[unset]}: pass a value, or leave the option out`);
  const copyItem = (/** @type {Json} */ item) =>
    isObject(item) ? copyOf("item", item.toJSON?.() ?? item, ["key", "value", "revision"]) : item;
  for (const [name, value] of Object.entries(options)) {
    const isItems = (name === "data" || name === "storage") && accepted.includes(name) && Array.isArray(value);
    if (isItems) options[name] = Array.from(value, copyItem);
    else if (name === "takeOver" && isObject(value)) options[name] = copyOf(name, value, ["noticeSeconds", "reason", "own"]);
    else options[name] = asJson(value) ?? (SAFEGUARDS[call]?.includes(name) || name === "to" ? value : undefined);
  }
  return withoutUnset(options);
}

/** Removes the defaults that the checks have added, so that the service applies its own. @type {(full: Json, given: Json) => Json} */
const withoutDefaults = (full, given) => {
  if (full === given || typeof full !== "object") return full;
  if (Array.isArray(full)) return full.map((item, i) => withoutDefaults(item, given[i]));
  const kept = withoutUnset(given);
  for (const name of Object.keys(kept)) kept[name] = withoutDefaults(full[name], kept[name]);
  return kept;
};

/** Checks the fields of a request, and returns them in normalized form. @param {string} op @param {Options} fields @returns {Json} */
function checked(op, fields) {
  const frame = { ...fields };
  for (const check of CHECKS[op]) check(frame);
  return withoutDefaults(frame, fields);
}

/** The distinct names in `lockNames`, or else `lockName`. @param {Options} fields @returns {string[]} */
function namesIn({ lockName, lockNames = [] }) {
  if (!Array.isArray(lockNames)) throw new TypeError(`'lockNames' is not a list: ${lockNames}`);
  return [...new Set((lockNames.length ? lockNames : [lockName]).map(asName))];
}

/** The fields that name these locks in a request: `lockName` for one, and `lockNames` for several. @param {string[]} names */
const naming = (names) => (names.length > 1 ? { lockName: undefined, lockNames: names } : { lockName: names[0], lockNames: undefined });

/**
 * Reads a duration that only the SDK uses, and warns if it is invalid.
 * @param {string} name @param {unknown} given @returns {number | undefined}
 */
export function readDuration(name, given) {
  const value = typeof given === "number" ? given : asJson(given);
  const duration = typeof value === "string" && value.trim() ? Number(value) : value;
  if (duration === undefined || (typeof duration === "number" && !Number.isNaN(duration))) return duration;
  warnOnce(`'${name}' is not a number, so its default applies`);
  return undefined;
}

/**
 * Reads the options of a client. The user id and the token are left for the service to check at the login.
 * @param {Json} given @returns {RTMOptions & typeof CLIENT_TIMES}
 */
export function readClient(given) {
  const options = withoutUnset(given);
  checkUnknownOptions("RTM", options);
  const times = Object.entries(CLIENT_TIMES).map(([name, standard]) => [name, readDuration(name, options[name]) ?? standard]);
  return { ...options, ...Object.fromEntries(times), userId: asName(options.userId) };
}

/** @param {Json} given @returns {{ token?: string }} */
export function readLogin(given) {
  if (isObject(given)) checkUnknownOptions("login", given);
  else checkExtraArgument("login", given, {});
  return { token: asJson(given?.token) };
}

/** @param {string} op @param {unknown} extra an extra argument that the call does not take @param {unknown} options */
export const readExtraArgument = (op, extra, options) => asCall(op, () => checkExtraArgument(op, extra, options));

/** Validates the options of a call that maps directly to one request. @param {string} op @param {Json} given @returns {Json} */
export const readRequest = (op, given) => asCall(op, () => checked(op, copyOf(op, given)));

/** @param {unknown} channel @param {Json} options @returns {Json} */
export function readChannelRemoval(channel, options) {
  if (!isObject(options)) readExtraArgument("removeChannel", options, {});
  return readRequest("removeChannel", { ...options, channel });
}

/** Validates the options of a storage write or removal. @param {string} op @param {Json} given @returns {Json} */
export const readWrite = (op, given) => asCall(op, () => {
  const fields = copyOf(op, { ...given });
  // In a call such as `setChannelMetadata({ ...grant, data })`, `ticket` is the grant's method and not a ticket, so drop it.
  if (typeof fields.ticket === "function" && "lockName" in fields) delete fields.ticket;
  return checked(op, fields);
});

/**
 * Validates the options of any call that acquires a lock.
 * @param {Json} given @param {Partial<ClaimOptions>} [defaults] @returns {ClaimOptions}
 */
export const readClaim = (given, defaults) => asCall("acquireLock", () => {
  const { signal, onWaiting, onWanted, ...rest } = withoutUnset(given);
  if (signal !== undefined && !signal.addEventListener) throw new TypeError("'signal' is not an AbortSignal");
  for (const [name, callback] of Object.entries({ onWaiting, onWanted }))
    if (callback && typeof callback !== "function") throw mismatch(`'${name}' must be a function`, callback);
  const fields = { ...defaults, ...copyOf("acquireLock", rest) };
  if (rest.moderated) throw malformed("'moderated' is an option of setLock: an acquire cannot create a moderated lock");
  // A timeout that is too long for a timer means no timeout. `NaN` and `-Infinity` are kept, so that they are refused.
  if (Number(fields.timeoutMs) > TIMER_MS_MAX) delete fields.timeoutMs;
  if (fields.retry && (Number.isNaN(rest.timeoutMs) || rest.timeoutMs === -Infinity)) fields.timeoutMs = rest.timeoutMs;
  const names = namesIn(fields);
  const options = checked("acquireLock", Object.assign({}, fields, naming(names)));
  if (fields.lockNames) options.lockNames = names;
  options.signal = signal;
  options.onWaiting = onWaiting ? guardedListener(onWaiting) : undefined;
  options.onWanted = onWanted ? guardedListener(onWanted) : undefined;
  return options;
});

/**
 * Reads the options of `keepLock` or a handle. `takeOver` is not checked here, because an invalid take-over must not fail the whole call:
 * after the service has refused the take-over, the call continues as an ordinary waiter.
 * @param {Json} given
 */
export const readPageClaim = (given) => orRefusal(() => {
  const { takeOver, renew, signal, ...rest } = given;
  if (rest.retry === false) warnOnce("a handle or keepLock ignores 'retry: false', and waits: give a handle 'wait: false' instead");
  if (Number.isFinite(rest.timeoutMs))
    warnOnce("a handle or keepLock ignores 'timeoutMs', and waits until you end it: use withLock for a wait with a timeout");
  return /** @type {ClaimOptions} */ ({ ...readClaim({ ...rest, retry: true }), takeOver: asJson(takeOver) });
});

/**
 * Picks the options of a take-over. It ignores other properties, because the argument may be a click event.
 * @param {Json} how @returns {TakeOver}
 */
export const readTakeOver = (how) => ({ noticeSeconds: asJson(how?.noticeSeconds), reason: asJson(how?.reason), own: asJson(how?.own) });

/** Reads the argument of `owner` or `watchOwners`. @param {Json} given @param {boolean} isOfLock @returns {LockRef | RtmError} */
export const readWatch = (given, isOfLock) => orRefusal(() => asCall("subscribe", () => {
  if (given?.channel !== undefined) checkUnknownOptions(isOfLock ? "owner" : "watchOwners", given);
  // For a lock, use the checks of `getTicket`, which requires a lock's name and nothing else.
  return checked(isOfLock ? "getTicket" : "subscribe", asRef(given));
}));

/**
 * Validates the options of `releaseLock`, and returns one request for each lock.
 * @param {Json} given @returns {(Ref & ReleaseOptions)[]}
 */
export const readReleases = (given) => asCall("releaseLock", () => {
  const fields = copyOf("releaseLock", given);
  const { keep, to, lockNames, locks = lockNames && locksIn({ ...fields, lockNames: namesIn(fields) }) } = fields;
  if (Array.isArray(locks)) return locks.map((lock) => checked("releaseLock", { ...lockRefOf(withoutUnset(lock)), keep }));
  // An app may hand the lock over with `to: event.next`, which is an empty string if no waiter is online.
  if (to === "") throw refusal("releaseLock", BUSY, "nobody is waiting for the lock", "NOT_WAITING");
  return [checked("releaseLock", { ...lockRefOf(fields), keep, to })];
});

/** @param {Json} given @returns {Ref & CommitOptions} */
export const readCommit = (given) => asCall("commitLock", () => {
  const { locks, ...fields } = copyOf("commitLock", given);
  const names = namesIn(Array.isArray(locks) ? { lockNames: locks.map((lock) => lock?.lockName) } : fields);
  // A grant of several locks carries the fencing token of the first one, which does not apply to the others.
  if (locks?.length > 1) delete fields.fencingToken;
  return checked("commitLock", { ...fields, ...naming(names) });
});
