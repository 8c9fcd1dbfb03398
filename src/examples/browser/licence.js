// SPDX-License-Identifier: Apache-2.0
/**
 * A semaphore with three places. `maxHolders` applies only when the handle creates the lock. To change the limit later, call `setLock` with
 * `ifExists: "update"`. If you lower the limit, all current owners keep the lock.
 */
import { lockHandle } from "rtm-locks/handle";
import { rtm } from "./locks.js";

/** Calls `show` with whether this page has one of three places. */
export const takePlace = (show) =>
  lockHandle(rtm, { channel: "licences", lockName: "editor", mode: "shared", maxHolders: 3 }).subscribe(({ grant }) => show(!!grant));
