// SPDX-License-Identifier: Apache-2.0
import type { Ref } from "vue";
import type { KeptLockRef, LockState } from "./react.js";
import type RTM from "./rtm-locks.js";
import type { ChannelRef, LockRef } from "./rtm-locks.js";

export type { KeptLockRef, LockState };

/**
 * Waits for a lock and holds it while the component is mounted. Components that ask for the same lock share one grant.
 * @example const seat = useLock(rtm, { channel: "room", lockName: "seat-12" });
 */
export function useLock(rtm: RTM, lock: KeptLockRef): Readonly<Ref<LockState>>;

/**
 * Returns an object that maps the name of each lock in a channel to its owner, or to an empty string if the lock is free.
 * @example const owners = useOwners(rtm, "documents");
 */
export function useOwners(rtm: RTM, channel: string | ChannelRef): Readonly<Ref<Record<string, string>>>;

/**
 * Returns the users who have mounted a component with the same lock, including this user, up to a maximum of 100. Each of them holds the
 * lock in shared mode, so do not use that lock for anything else.
 * @example const viewers = useViewers(rtm, { channel: "documents", lockName: "readers of 7" });
 */
export function useViewers(rtm: RTM, lock: LockRef): Readonly<Ref<string[]>>;

/**
 * Returns whether the service is reachable.
 * @example const online = useOnline(rtm);
 */
export function useOnline(rtm: RTM): Readonly<Ref<boolean>>;
