// SPDX-License-Identifier: Apache-2.0
/// <reference lib="esnext.disposable" />
import type RTM from "./rtm-locks.js";
import type { AcquireOptions, Grant, LockRef, Loose } from "./rtm-locks.js";

/**
 * Acquires a lock for an `await using` declaration, which releases it however the block is left. The call waits for the lock unless `retry`
 * is false. Where a browser lacks that syntax, compile the code with TypeScript 5.2 or later.
 * @example
 * await using grant = await holdLock(rtm, { channel: "nightly", lockName: "backup", create: true });
 * await backUp(grant.fencingToken, grant.signal);
 */
export function holdLock(rtm: RTM, lock: Loose<LockRef & AcquireOptions>): Promise<Grant & AsyncDisposable>;
