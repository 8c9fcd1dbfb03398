// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";
import type { AcquireOptions, LocksGrant, LocksRef, Loose } from "./rtm-locks.js";

export type { LocksGrant, LocksRef };

/**
 * Equivalent to calling `rtm.lock.withLock` with `lockNames`.
 * @example
 * await withLocks(rtm, { channel: "shop", lockNames: ["cart", "stock"], create: true }, async ({ locks: [cart, stock] }) => {
 *   await move(cart.fencingToken, stock.fencingToken);
 * });
 */
export function withLocks<T>(rtm: RTM, locks: Loose<LocksRef & AcquireOptions>, run: (grant: LocksGrant) => T | Promise<T>): Promise<T>;
