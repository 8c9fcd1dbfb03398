// SPDX-License-Identifier: Apache-2.0
/** Functions that extract and compare the names of locks and channels in options, replies, events and grants. */
/** @import { ChannelRef, LockMode, LockRef } from "../rtm-locks.js" */
/** @import { Acquired, AcquireReply, GrantRef, Ref } from "./internal.js" */

/**
 * Picks the fields that identify a lock and its grant. If `from` names several locks, the first of `lockNames` is used.
 * @template {Partial<Ref>} T
 * @param {T} from
 */
export const lockRefOf = ({ channel, channelType, lockNames, lockName = lockNames?.[0], fencingToken }) =>
  /** @type {T extends GrantRef ? GrantRef : LockRef & Ref} */ ({ channel, channelType, lockName, fencingToken });

/**
 * The locks that the app names: one in `lockName`, or several of a channel in `lockNames`.
 * @param {Partial<Ref>} from
 */
export const locksIn = (from) => namesIn(from).map((lockName) => lockRefOf({ ...from, lockName }));

/** The reply to an acquire, as one reply for each of its locks. @param {AcquireReply} reply @returns {Acquired[]} */
export const repliesIn = ({ locks, ...reply }) => (locks ?? [reply]).map((lock) => ({ ...reply, ...lock }));

/** @param {{ mode?: LockMode }} from */
export const modeOf = ({ mode = "exclusive" }) => mode;

/** @param {ChannelRef} from @returns {ChannelRef} */
export const channelRefOf = ({ channel, channelType }) => ({ channel, channelType });

/** A key that identifies a channel. No valid name contains the separator. @param {Partial<ChannelRef>} ref */
export const channelKeyOf = ({ channel, channelType }) => `${channelType === "STREAM"}\n${channel}`;

/** @param {Partial<Ref>} ref */
const namesIn = ({ lockName, lockNames }) => (Array.isArray(lockNames) ? lockNames : [lockName]);

/** A key that identifies a lock. @param {Partial<Ref>} ref */
export const keyOf = (ref) => `${channelKeyOf(ref)}\n${ref.lockName ?? ref.lockNames?.[0]}`;

/** The reverse of `keyOf`. @param {string} key @returns {LockRef} */
export function lockOfKey(key) {
  const [isStream, channel, lockName] = key.split("\n");
  return { channel, channelType: isStream === "true" ? "STREAM" : undefined, lockName };
}

/** Extracts the key of the channel from the key of a lock. @param {string} key */
export const channelKeyIn = (key) => key.slice(0, key.lastIndexOf("\n"));

/** The key of each lock that a reference names. @param {Partial<Ref>} ref */
export const keysOf = (ref) => namesIn(ref).map((lockName) => `${channelKeyOf(ref)}\n${lockName}`);
