// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";
import type { Draft, HandleOptions, HandleState, LockHandle, LockPhase, LockStatus, Loose, Versioned } from "./rtm-locks.js";

export type { Draft, HandleOptions, HandleState, LockHandle, LockPhase, LockStatus, Versioned };

/**
 * Creates the handle of a lock for a page or a component. Unless it is `manual`, it logs in, waits for the lock, and asks again whenever
 * the lock is lost. A lock that does not exist is created, unless `create` is false. With `null`, the handle does nothing until `update`.
 * @example
 * const lock = lockHandle(rtm, { channel: "shop", lockName: "cart", saveAfterMs: 1000, save: (grant, { value }) => save(grant, value) });
 * lock.subscribe(render);
 * await lock.acquire();
 * lock.edit("three apples");
 * await lock.release();
 */
export function lockHandle(rtm: RTM, options?: Loose<HandleOptions> | null): LockHandle;

/** Deletes the drafts of all users and locks in this tab, those of handles and those of `<rtm-lock>`. Call it at sign-out. */
export function clearDrafts(): void;
