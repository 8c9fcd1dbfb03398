// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";
import type { ChannelRef, Grant, KeepOptions, LockLostError, LockRef, QueueEntry, RtmError, TakeOver } from "./rtm-locks.js";

/** The lock that `useLock` should hold. It is compared by value, so you can pass a new object on each render. */
export type KeptLockRef = LockRef & Omit<KeepOptions, "onWaiting" | "onWanted" | "withWaiters" | "takeOver">;

/** The state of a lock in `useLock`, which waits for the lock, holds it, and joins the queue again if it is lost. */
export interface LockState {
  /** Whether you hold the lock. */
  mine: boolean;
  /** The grant, with its `fencingToken`, `signal` and `ticket()`, or null if you do not hold the lock. */
  grant: Grant | null;
  /** The user ID of the owner, or an empty string if the lock is free. */
  owner: string;
  /** Whether the owner is online. This is checked every 5 seconds while you wait. An owner that stays offline loses the lock. */
  ownerOnline: boolean;
  /** Your position in the queue: 1 if you are next, and 0 if you are not waiting. */
  position: number;
  /** The waiters and their messages, while you hold the lock. The messages come from other users, so never render them as HTML. */
  waiters: QueueEntry[];
  /** Whether the service is reachable. */
  online: boolean;
  /** Why you lost the lock, or why you cannot get it. */
  reason?: LockLostError | RtmError;
  /** Sends a message to the owner while you are waiting for the lock. */
  ask(message: string): Promise<void>;
  /** Takes the lock from its owner, ahead of all other waiters. Call it while you are waiting. Requires the right to revoke the lock. */
  takeOver(how?: TakeOver): void;
  /** Hands the lock that you hold over to a user who is waiting for it. */
  give(userId: string): Promise<unknown>;
}

/**
 * Waits for a lock and holds it while the component is mounted. Components that ask for the same lock share one grant.
 * @example const { mine, owner } = useLock(rtm, { channel: "room", lockName: "seat-12" });
 */
export function useLock(rtm: RTM, lock: KeptLockRef): LockState;

/**
 * Returns an object that maps the name of each lock in a channel to its owner, or to an empty string if the lock is free.
 * @example const owners = useOwners(rtm, "documents");
 */
export function useOwners(rtm: RTM, channel: string | ChannelRef): Record<string, string>;

/**
 * Returns the users who have mounted a component with the same lock, including this user, up to a maximum of 100. Each of them holds the
 * lock in shared mode, so do not use that lock for anything else.
 * @example const viewers = useViewers(rtm, { channel: "documents", lockName: "readers of 7" });
 */
export function useViewers(rtm: RTM, lock: LockRef): string[];

/**
 * Returns whether the service is reachable.
 * @example const online = useOnline(rtm);
 */
export function useOnline(rtm: RTM): boolean;
