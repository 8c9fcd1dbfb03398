// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether an unknown option is ignored, causes a warning, or makes the call fail.
 *
 * Apps spread grants, replies and their own objects into calls, and a newer service may have more fields, so such an option usually gets a
 * warning at most. The exception is an option that looks like a misnamed safeguard against data loss, such as `fencingToken`. The call then
 * fails, unless it has the correctly named option too. A call that deletes is stricter: it fails for every option that might have been
 * meant to restrict what it deletes.
 */
import { CHECKS, malformed } from "./request-rules.js";
import { isOptions, withoutUnset } from "./values.js";
import { warnOnce } from "./warnings.js";
/** @import { Json } from "./internal.js" */

const TYPOS_MAX = 2;
/**
 * From this length on, an option's name is recognized with up to `TYPOS_MAX` typos. A shorter name may have only one, or it would match
 * unrelated words.
 */
const LONG_NAME_MIN = 10;

/** The names that some call accepts, or that occur in an object that the SDK returns. */
const KNOWN = new Set([
  ...Object.values(CHECKS).flat().map(({ field }) => field),
  ...[
    // Options of the SDK itself
    "url getToken connectTimeoutMs requestTimeoutMs suspendAfterMs onFrame WebSocket signal onWaiting onWanted ifAvailable steal",
    "load preview save autosave saveAfterMs onDraft manual value wait idleMs idleWarningMs onLost withTicket",
    "mergeResponse shuffleUrls",
    // Grants, replies and events
    "id errorCode timestamp channelName name waitedMs keptMs endsInMs previousToken changedHands validForMs handOver wanted locks",
    "lockDetails totalLocks seq cancelled totalCount metadata updated authorUid profile since ownerOnline expiresInMs holderCount holders",
    "waiters queue requestId position event eventType type cause next publisher previousOwner revokedBy snapshot",
    "online removedLocks removedKeys dropped droppedBy kept takenBy",
    // Options of Agora's SDK, which apps that were ported from it still pass
    "withMetadata withMessage withPresence beQuiet addTimeStamp addUserId logLevel logUpload useStringUserId presenceTimeout cloudProxy",
  ].flatMap((names) => names.split(" ")),
]);

const WRITE_SAFEGUARDS = ["channelType", "lockName", "fencingToken", "ticket", "majorRevision"];

/**
 * The options that protect against data loss, for each operation and for the objects inside a request.
 * @type {Record<string, string[] | undefined>}
 */
export const SAFEGUARDS = {
  setChannelMetadata: WRITE_SAFEGUARDS,
  updateChannelMetadata: WRITE_SAFEGUARDS,
  removeChannelMetadata: [...WRITE_SAFEGUARDS, "data"],
  commitLock: ["fencingToken", "majorRevision", "storage"],
  releaseLock: ["fencingToken"],
  revokeLock: ["channelType", "fencingToken", "owner"],
  removeLock: ["channelType", "fencingToken", "onlyIfFree"],
  setLock: ["moderated"],
  removeChannel: ["channelType"],
  item: ["revision"],
  takeOver: ["noticeSeconds", "own"],
};

const REMOVALS = ["removeChannel", "removeLock", "removeChannelMetadata"];

/** The options that restrict what some call does. Neither a grant nor a reply has them, so the app has passed them on purpose. */
const RESTRICTING_OPTIONS = ["onlyIfFree", "ifAvailable", "lockNames", "data", "revision", "only"];

/** Whether the app has spread the reply of a storage call into these options. @param {Record<string, Json>} options */
const includesStorageReply = (options) => "totalCount" in options;

/**
 * Whether a removal fails because of an option that it does not take. It tolerates only what comes from spreading a grant, a reply or the
 * options of another call. `removeChannel` tolerates nothing, because such an object describes only a part of the channel.
 * @param {string} call @param {string} name @param {Record<string, Json>} options
 */
function isRefusedByRemoval(call, name, options) {
  if (!REMOVALS.includes(call) || !(name in options)) return false;
  if (call === "removeChannel" || !KNOWN.has(name) || RESTRICTING_OPTIONS.includes(name)) return true;
  if (name === "majorRevision") return !includesStorageReply(options);
  // The `owner` of a grant or a listed lock comes with its fencing token, which is the stricter condition.
  return name === "owner" && options.owner !== "" && !("fencingToken" in options);
}

/**
 * Wrong names that developers are likely to use for the options in `SAFEGUARDS`, in lower case and without separators.
 * @type {Record<string, RegExp | undefined>}
 */
const SYNONYMS = {
  lockName: /^(if|under|requires?)?lock(id|key|ref)?$|^(grant|guard|options)$/,
  fencingToken: /^fenc|^(lock)?token$/,
  ticket: /^lockticket$/,
  majorRevision: /^(if|expected)?(major)?rev(ision)?$|^(if|expected|major)version$|^ifmatch$/,
  revision: /^(if|expected|major)?rev(ision)?$|^(if|expected)version$/,
  storage: /^(data|items?|metadata|entries|key|values|writes?)$/,
  owner: /^(if|only|expected)?(owner|user|holder)(id|name)?$|^(uid|from)$/,
  onlyIfFree: /^(only|(only)?(if|when))(free|available|unused|unlocked)$/,
  moderated: /^(is)?moderat/,
  noticeSeconds: /^notice|^seconds$/,
};

/**
 * Whether two names differ by at most `typos` typos. A typo adds, omits or replaces a letter, or swaps two.
 * @type {(a: string, b: string, typos: number) => boolean}
 */
const isWithinTypos = (a, b, typos) => {
  if (a === b) return true;
  if (a[0] === b[0]) return isWithinTypos(a.slice(1), b.slice(1), typos);
  // How many letters of `a` and of `b` each kind of typo consumes.
  const skips = [[1, 0], [0, 1], [1, 1], ...(a[0] === b[1] && a[1] === b[0] ? [[2, 2]] : [])];
  return typos > 0 && skips.some(([i, j]) => isWithinTypos(a.slice(i), b.slice(j), typos - 1));
};

/**
 * Whether the option `name` looks like a wrong name for the safeguard.
 * @param {string} safeguard @param {string} name @param {Record<string, Json>} options
 */
function isMeantAs(safeguard, name, options) {
  const value = options[name];
  // These names also occur in a reply or in the options of a client, which the app may have spread into the call.
  const isFromReply = name === "metadata" && includesStorageReply(options);
  const isClientUserId = name === "userId" && "url" in options;
  const isLoginToken = name === "token" && typeof value === "string" && !/^\d+$/.test(value);
  if (isFromReply || isClientUserId || isLoginToken) return false;
  // Without `data`, `removeChannelMetadata` removes every key. So treat any option that may have been meant to select keys as a misnamed
  // `data`, even `key: undefined`.
  if (safeguard === "data") {
    const mayNameKeys = !KNOWN.has(name) || /^(metadata|storage|only)$/.test(name) || (name === "name" && !options.lockName);
    return mayNameKeys && typeof value !== "boolean" && typeof value !== "function";
  }
  if (value === undefined) return false;
  const letters = name.toLowerCase().replace(/[-_ ]/g, "");
  if (SYNONYMS[safeguard]?.test(letters)) return true;
  const typos = safeguard.length < LONG_NAME_MIN ? 1 : TYPOS_MAX;
  return !KNOWN.has(name) && isWithinTypos(letters, safeguard.toLowerCase(), typos);
}

/**
 * The options that protect against data loss (`SAFEGUARDS`) which a call accepts but was not given. `lockName` and `ticket` are
 * alternatives, so either counts for both.
 * @param {string} call @param {Json} options
 */
const missingSafeguards = (call, options) => (SAFEGUARDS[call] ?? []).filter((safeguard) =>
  (safeguard === "lockName" || safeguard === "ticket" ? (options.lockName ?? options.ticket) : options[safeguard]) === undefined);

/**
 * Warns of unknown options. Throws a `Refusal` if one looks like a wrong name for an option that protects against data loss.
 * @param {string} call @param {Json} given @param {(string | undefined)[]} [accepted] the options that this call accepts
 */
export function checkUnknownOptions(call, given, accepted = []) {
  const options = withoutUnset(given);
  const missing = missingSafeguards(call, options);
  for (const name of Object.keys(given ?? {}).filter((each) => !accepted.includes(each))) {
    const safeguard = missing.find((each) => isMeantAs(each, name, options));
    if (safeguard) throw malformed(`unknown option '${name}': did you mean '${safeguard}'?`);
    if (isRefusedByRemoval(call, name, options)) throw malformed(`unknown option '${name}' of ${call}, which would delete regardless`);
    if (name in options && !KNOWN.has(name)) warnOnce(`unknown option '${name}' of ${call}`);
  }
}

/**
 * Like `checkUnknownOptions`, but for an extra argument that the call does not take.
 * @param {string} call @param {Json} extra @param {Json} options
 */
export function checkExtraArgument(call, extra, options) {
  if (extra === undefined || extra === null || extra === false) return;
  const missing = missingSafeguards(call, withoutUnset(options));
  const problem = `${call} has an argument that it does not take: pass all options in one object`;
  const misplacedSafeguard = () => malformed(`${problem}, such as { ${missing.at(-1)} }`);
  if (isOptions(extra)) {
    const names = Object.keys(extra);
    const hasSafeguard = missing.some((safeguard) => names.some((name) => name === safeguard || isMeantAs(safeguard, name, extra)));
    if (hasSafeguard) throw misplacedSafeguard();
    if (names.some((name) => isRefusedByRemoval(call, name, extra))) throw malformed(problem);
  } else {
    // Any other value may be meant as a missing safeguard, with two exceptions. `releaseLock` is often used as a callback, so it can get
    // arbitrary arguments. For `setLock`, only `true` can mean `moderated`; a number is meant as a ttl.
    const isHarmless = call === "releaseLock" || (call === "setLock" && extra !== true);
    if (missing.length > 0 && !isHarmless) throw misplacedSafeguard();
  }
  warnOnce(problem);
}
