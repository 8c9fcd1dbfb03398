// SPDX-License-Identifier: Apache-2.0
/** Reads a frame as a request with its defaults, or refuses it as a gateway does (protocol.md §1, §3 and §4). */
import { BUSY, UNDECIDED } from "../base/errors.js";

const RETRYABLE = [...UNDECIDED, BUSY];
/** Storage has codes of its own for three errors. */
const STORAGE_CODES = /** @type {Record<number, number>} */ ({ [-14002]: -12018, [-14009]: -12019, [-14010]: -12020 });
const NAME_BYTES_MAX = 256;
const TOKEN_LENGTH_MAX = 8192;
const SHOWN_LENGTH_MAX = 40;
const MESSAGE_LENGTH_MAX = 200;
const HOLD_SECONDS_MAX = 31_536_000;
const KEEP_SECONDS_MAX = 86_400;
const HOLDERS_MAX = 1_000_000;
const LOCK_NAMES_MAX = 100;
const NOTICE_SECONDS_MAX = 60;
const ATTEMPT_MAX = 1000;

/** Why a request is refused: the fields of the reply that depend on the reason. */
export class Refusal {
  /** @param {number} errorCode @param {string} reason @param {object} [detail] @param {string} [lockName] which of several it is about */
  constructor(errorCode, reason, detail, lockName) {
    Object.assign(this, { errorCode, reason, detail });
    this.lockName = lockName;
  }
}

/** A refusal without a shard: its reply does not repeat the channel and the lock. */
export class GatewayRefusal extends Refusal {}

const isOperation = (/** @type {unknown} */ op) => typeof op === "string" && Object.hasOwn(CHECKS, op);

/** Refusals name `setLock` as `RTMSetLockOperation`. @param {string} op */
const nameOf = (op) => (op === "acquireLock" ? "RTMAcquireOperation" : `RTM${op[0].toUpperCase()}${op.slice(1)}Operation`);

/** The reply to a refused request, as far as a gateway writes it. @param {any} request @param {any} refusal */
export const refusalFrame = ({ id, op }, { errorCode, reason, detail }) => {
  const operation = isOperation(op) ? nameOf(op) : "RTMOperation";
  const code = operation.includes("ChannelMetadata") ? STORAGE_CODES[errorCode] ?? errorCode : errorCode;
  return { id, errorCode: code, operation, reason, detail, retryable: RETRYABLE.includes(code) };
};

const isObject = (/** @type {unknown} */ value) => !!value && typeof value === "object" && !Array.isArray(value);

const malformed = (/** @type {string} */ reason) => new Refusal(-10014, reason);

const describe = (/** @type {unknown} */ value) => {
  if (typeof value === "string") return value.length > SHOWN_LENGTH_MAX ? "a long string" : `the string "${wellFormed(value)}"`;
  if (Array.isArray(value)) return value.length ? "a list" : "an empty list";
  if (value === undefined) return "missing";
  return isObject(value) ? "an object" : String(value);
};

/** @param {string} expected @param {unknown} value */
const mismatch = (expected, value, errorCode = -10014) => new Refusal(errorCode, `${expected}, but is ${describe(value)}`);

const wellFormed = (/** @type {string} */ text) => text.replace(/\p{Surrogate}/gu, "\ufffd");

/** An id of the application may be a number. @param {unknown} value */
const digitsOf = (value) => (Number.isInteger(value) ? String(value) : value);

/** PHP writes an empty object as an empty list. @param {unknown} value @param {string} expected @returns {any} */
const objectOf = (value, expected) => {
  if (Array.isArray(value) && !value.length) return {};
  if (!isObject(value)) throw mismatch(expected, value);
  return withoutNulls(/** @type {object} */ (value));
};

/** @param {object} fields @param {string[]} kept */
const withoutNulls = (fields, kept = []) =>
  Object.fromEntries(Object.entries(fields).filter(([field, value]) => value !== null || kept.includes(field)));

// Fields

/** jsdom has no `TextEncoder`. */
export const utf8Length = (/** @type {string} */ text) =>
  [...text].reduce((bytes, char) => bytes + (char < "\x80" ? 1 : char < "\u0800" ? 2 : char.length === 1 ? 3 : 4), 0);

/** The user in whose name operators act. No client can have this name. */
export const OPERATOR = "_admin";

/** @param {string | undefined} text @returns {string | undefined} what is wrong with a name */
const faultOfName = (text) => {
  if (text === undefined) return "is missing";
  if (!text) return "is empty";
  if (text === OPERATOR) return "is reserved";
  const found = /[\p{Control}\p{Surrogate}]/u.exec(text);
  const number = found && found[0].charCodeAt(0);
  const code = number?.toString(16).toUpperCase().padStart(4, "0");
  if (found)
    return `has ${Number(number) < 256 ? "a control character" : "an unpaired surrogate"} (U+${code}) at position ${found.index + 1}`;
  const bytes = utf8Length(text);
  return bytes > NAME_BYTES_MAX ? `has ${bytes} bytes in UTF-8, but the limit is ${NAME_BYTES_MAX}` : undefined;
};

/** @typedef {(frame: any) => void} Check throws a refusal, or sets a default */

/** @param {unknown} value @param {string} label @param {number} errorCode */
const nameIn = (value, label, errorCode) => {
  const text = digitsOf(value);
  if (text !== undefined && typeof text !== "string") throw mismatch(`${label} must be a string or an integer`, value, errorCode);
  const fault = faultOfName(text);
  if (fault) throw new Refusal(errorCode, `${label} ${fault}`);
  return text;
};

/** @type {(field: string, errorCode: number) => Check} */
const name = (field, errorCode) => (frame) => {
  frame[field] = nameIn(frame[field], `'${field}'`, errorCode);
};

/** @type {(field: string) => Check} */
const required = (field) => (frame) => {
  if (frame[field] === undefined) throw malformed(`'${field}' is missing`);
};

/** @type {(field: string, standard?: boolean) => Check} */
const flag = (field, standard = false) => (frame) => {
  if (frame[field] === undefined) frame[field] = standard;
  if (typeof frame[field] !== "boolean") throw mismatch(`'${field}' must be true or false`, frame[field]);
};

/** @type {(field: string, min?: number, max?: number, range?: string) => Check} */
const integer = (field, min = -Number.MAX_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER, range = ` from ${min} to ${max}`) =>
  (frame) => {
    const value = frame[field];
    const isLegal = value === undefined || (Number.isSafeInteger(value) && value >= min && value <= max);
    if (!isLegal) throw mismatch(`'${field}' must be an integer${range}`, value);
  };

/** @type {(field: string, lengthMax?: number) => Check} */
const text = (field, lengthMax = Infinity) => (frame) => {
  const value = frame[field];
  if (value === undefined) return;
  if (typeof value !== "string") throw mismatch(`'${field}' must be a string`, value);
  const { length } = [...value];
  if (length > lengthMax) throw malformed(`'${field}' has ${length} characters, but the limit is ${lengthMax}`);
  frame[field] = wellFormed(value);
};

/** @type {(field: string) => Check} */
const identifier = (field) => (frame) => {
  frame[field] = digitsOf(frame[field]);
  text(field)(frame);
};

/** @type {(field: string, words: string[]) => Check} */
const word = (field, words) => (frame) => {
  const listed = words.map((each) => `"${each}"`).join(", ").replace(/, ([^,]*)$/, " or $1");
  frame[field] ??= words[0];
  if (!words.includes(frame[field])) throw mismatch(`'${field}' must be ${listed}`, frame[field]);
};

/** @type {Check} */
const channel = (frame) => {
  const { channelType = 1 } = frame;
  if (![1, 2, "MESSAGE", "STREAM"].includes(channelType))
    throw mismatch("'channelType' must be 1, 2, \"MESSAGE\" or \"STREAM\"", channelType, -10019);
  frame.channelType = channelType === 2 || channelType === "STREAM" ? "STREAM" : "MESSAGE";
  name("channel", -10008)(frame);
};

/** The first name of a list stands for the request. @type {Check} */
const list = (frame) => {
  const { lockNames } = frame;
  if (lockNames === undefined) return;
  if (frame.lockName !== undefined) throw malformed("'lockName' and 'lockNames' cannot be used together");
  const expected = `'lockNames' must be a list of 1 to ${LOCK_NAMES_MAX} names`;
  if (!Array.isArray(lockNames)) throw mismatch(expected, lockNames);
  if (!lockNames.length || lockNames.length > LOCK_NAMES_MAX) throw malformed(`${expected}, but has ${lockNames.length}`);
  frame.lockNames = [];
  for (const [i, value] of lockNames.entries()) {
    const each = nameIn(value, `name ${i + 1} of 'lockNames'`, -14005);
    if (frame.lockNames.includes(each)) throw malformed(`'lockNames' has '${each}' twice`);
    frame.lockNames.push(each);
  }
  frame.lockName = frame.lockNames[0];
};

/** @type {Check} */
const tokenOfOneLock = (frame) => {
  if (frame.lockNames && frame.fencingToken !== undefined)
    throw malformed("'fencingToken' can be used with 'lockName', but not with 'lockNames'");
};

/** @type {Check} */
const heir = (frame) => {
  if (frame.to === undefined) return;
  name("to", -10014)(frame);
  if (frame.lockNames) throw malformed("'to' can be used with 'lockName', but not with 'lockNames'");
};

/** @type {Check} */
const guard = (frame) => {
  if (frame.lockNames !== undefined) throw malformed("a write can be guarded by only one lock: use 'lockName' instead of 'lockNames'");
  text("ticket", TOKEN_LENGTH_MAX)(frame);
  if (frame.ticket !== undefined && frame.lockName !== undefined)
    throw malformed("'lockName' and 'ticket' cannot be used together in a write");
  if (frame.lockName !== undefined) lockName(frame);
  else if (frame.fencingToken !== undefined) throw malformed("'fencingToken' requires 'lockName'");
};

/** @type {(field: "data" | "storage") => Check} */
const items = (field) => (frame) => {
  const isRemoval = frame.op === "removeChannelMetadata";
  const { [field]: given } = frame;
  const isEmpty = Array.isArray(given) && !given.length;
  if (field === "storage" ? given === undefined || isEmpty : isRemoval && given === undefined) return;
  if (!Array.isArray(given) || isEmpty) throw mismatch(`'${field}' must be a list of at least one item {key, value, revision?}`, given);
  frame[field] = given.map((value) => {
    const item = objectOf(value, `an item of '${field}' must be an object`);
    identifier("key")(item);
    text("value")(item);
    const missing = (isRemoval ? ["key"] : ["key", "value"]).find((each) => item[each] === undefined);
    if (missing) throw malformed(`an item of '${field}' has no '${missing}'`);
    revision("revision")(item);
    return item;
  });
};

/** @type {Check} */
const takeOverTerms = (frame) => {
  if (frame.takeOver === undefined) return;
  const terms = (frame.takeOver = objectOf(frame.takeOver, "'takeOver' must be an object {noticeSeconds?, reason?}"));
  integer("noticeSeconds", 0, NOTICE_SECONDS_MAX)(terms);
  text("reason", MESSAGE_LENGTH_MAX)(terms);
  flag("own")(terms);
};

/** Which acquires may take a lock over. @type {Check} */
const takeOver = ({ takeOver: terms, mode, lockNames, retry }) => {
  if (terms === undefined) return;
  if (mode === "shared" || lockNames) throw malformed("'takeOver' cannot be used with several locks or with the mode \"shared\"");
  if (terms.noticeSeconds && !retry) throw malformed("'noticeSeconds' requires 'retry', because the request has to wait");
};

/** A lock outlives its session for one reason, and for one owner. @type {Check} */
const outliving = (frame) => {
  for (const field of ["keepSeconds", "minHoldSeconds"]) integer(field, 1, KEEP_SECONDS_MAX)(frame);
  const { keepSeconds, minHoldSeconds, mode } = frame;
  if (keepSeconds && minHoldSeconds) throw malformed("'keepSeconds' and 'minHoldSeconds' cannot be used together");
  if ((keepSeconds || minHoldSeconds) && mode === "shared")
    throw malformed(`'${keepSeconds ? "keepSeconds" : "minHoldSeconds"}' cannot be used with the mode "shared"`);
};

const revision = (/** @type {string} */ field) => integer(field, -1, undefined, " of at least -1");
const lockName = name("lockName", -14005);
const ttl = integer("ttl", undefined, undefined, "");
/** @type {Check} */
const fencingToken = (frame) => {
  if (typeof frame.fencingToken === "string" && /^\d{1,18}$/.test(frame.fencingToken)) frame.fencingToken = Number(frame.fencingToken);
  integer("fencingToken", 1)(frame);
};
const acquireId = integer("acquireId", 1);
const mode = word("mode", ["exclusive", "shared"]);
const write = [channel, guard, items("data"), revision("majorRevision"), fencingToken, mode];

/** The fields of each operation beside `id`, in the order in which they are checked. */
const CHECKS = /** @type {Record<string, Check[]>} */ ({
  login: [name("userId", -10006), text("token"), text("resumeToken", TOKEN_LENGTH_MAX),
    integer("attempt", 1, ATTEMPT_MAX), integer("reloadMs", 0, 60_000), flag("announcesLeave"), flag("withHeld"), flag("urgent")],
  logout: [],
  renewToken: [text("token")],
  ping: [],
  heartbeat: [flag("visible"), required("n"), integer("n", 0)],
  subscribe: [channel, flag("withLock", true), flag("withStorage"), flag("withQueue"), flag("compact")],
  unsubscribe: [channel],
  setLock: [channel, lockName, ttl, word("ifExists", ["error", "keep", "update"]), integer("maxHoldSeconds", 0, HOLD_SECONDS_MAX),
    integer("maxHolders", 0, HOLDERS_MAX), (frame) => frame.renewable === undefined || flag("renewable")(frame)],
  acquireLock: [channel, list, lockName, mode, integer("maxHoldSeconds", 1, HOLD_SECONDS_MAX), flag("withWaiters"), outliving,
    text("note", MESSAGE_LENGTH_MAX), flag("renew", true), flag("retry"), integer("timeoutMs", 1, 3_600_000), flag("withPosition"),
    flag("create"), ttl, integer("maxHolders", 0, HOLDERS_MAX), takeOverTerms, takeOver],
  cancelAcquire: [channel, lockName, acquireId],
  changeWait: [channel, lockName, acquireId, takeOverTerms],
  askForLock: [channel, lockName, text("message", MESSAGE_LENGTH_MAX)],
  releaseLock: [channel, list, tokenOfOneLock, heir, lockName, flag("keep"), fencingToken, acquireId],
  commitLock: [channel, list, tokenOfOneLock, lockName, fencingToken, items("storage"), revision("majorRevision"),
    word("then", ["release", "remove"])],
  revokeLock: [channel, lockName, identifier("owner"), text("reason", MESSAGE_LENGTH_MAX)],
  getLock: [channel, flag("withQueue"), (frame) => frame.only === undefined || name("only", -14005)(frame)],
  removeLock: [channel, lockName, flag("onlyIfFree")],
  getTicket: [channel, lockName, fencingToken],
  setChannelMetadata: write,
  updateChannelMetadata: write,
  removeChannelMetadata: write,
  getChannelMetadata: [channel],
});

/** The frame as an object. @param {string} frame @returns {any} */
export const parse = (frame) => {
  let parsed;
  try {
    parsed = JSON.parse(frame.replace(/^\ufeff/, ""));
  } catch {
    throw malformed("the frame is not JSON");
  }
  if (!isObject(parsed)) throw malformed("a frame must be a single JSON object");
  // Without `data` a removal removes every key, and without `ticket` a write has no guard.
  return withoutNulls(parsed, "lockName" in parsed ? ["data"] : ["data", "ticket"]);
};

/** Throws when the frame is no request at all. @param {any} frame */
export const checkShape = ({ id, op }) => {
  if (!isOperation(op)) throw malformed("'op' is not a known operation");
  if (op !== "heartbeat" && !(Number.isSafeInteger(id) && id >= 1)) throw mismatch("'id' must be an integer from 1 to 2^53-1", id);
};

/** The request with its defaults. Throws for the first thing that is wrong with it. @param {any} frame @returns {any} */
export const readRequest = (frame) => {
  const request = { ...frame };
  for (const check of CHECKS[frame.op]) check(request);
  return request;
};
