// SPDX-License-Identifier: Apache-2.0
/** How a lock and a channel are named, whether the name comes from the app, a reply, an event or a grant. */

/** The fields that name a lock and one grant of it. The first of `lockNames` stands for all. @param {any} from @returns {any} */
export const lockRefOf = ({ channel, channelType, lockNames, lockName = lockNames?.[0], fencingToken }) =>
  ({ channel, channelType, lockName, fencingToken });

/**
 * The locks that the app names, each once: one in `lockName`, or several of a channel in `lockNames`.
 * @param {any} from
 * @returns {any[]}
 */
export const locksIn = ({ lockName, lockNames = [lockName], ...channel }) => {
  // A text would be the locks of its letters.
  if (!Array.isArray(lockNames)) throw new TypeError(`not a list: ${lockNames}`);
  return [...new Set(lockNames)].map((name) => lockRefOf({ ...channel, lockName: name }));
};

/**
 * The reply to an acquire, as one reply for each of its locks.
 * @template {object} Lock
 * @param {Lock & { locks?: Lock[] }} reply
 */
export const repliesIn = ({ locks, ...reply }) => (locks ?? [reply]).map((lock) => ({ ...reply, ...lock }));

/** @param {{ mode?: string }} from */
export const modeOf = ({ mode = "exclusive" }) => mode;

/** @param {any} from */
export const channelRefOf = ({ channel, channelType }) => ({ channel, channelType });

/** Equal for equal locks; for references without a lock, equal for equal channels. @param {any} ref */
export const keyOf = ({ channel, channelType, lockNames, lockName = lockNames?.[0] }) =>
  `${channelType == 2 || channelType === "STREAM"}/${channel}/${lockName}`;

/** @param {any} ref */
export const channelKeyOf = (ref) => keyOf(channelRefOf(ref));

/** @param {any} ref @returns {string[]} */
const namesIn = ({ lockName, lockNames }) => (Array.isArray(lockNames) ? lockNames : [lockName]);

/** The key of each lock that a reference names. @param {any} ref */
export const keysOf = (ref) => namesIn(ref).map((lockName) => keyOf({ ...channelRefOf(ref), lockName }));

/** Whether two references have a lock in common; without locks, whether they name the same channel. @param {any} a @param {any} b */
export const overlap = (a, b) => namesIn(a).some((name) => namesIn(b).includes(name)) && channelKeyOf(a) === channelKeyOf(b);
