// SPDX-License-Identifier: Apache-2.0
/** Shows who is viewing a document. Each viewer holds a second lock in shared mode, so the owners of that lock are the viewers. */
import { lockHandle } from "rtm-locks/handle";
import { rtm } from "./locks.js";

/** Calls `show` with the users who have the document open. Returns a function that ends the viewing. */
export function showViewers(id, show) {
  const lock = { channel: "documents", lockName: `viewers of ${id}` };
  const handle = lockHandle(rtm, { ...lock, mode: "shared" });
  // A user with two tabs holds the lock twice.
  const unsubscribe = rtm.lock.owner(lock).subscribe(({ users }) => show([...new Set(users)]));
  return () => {
    unsubscribe();
    handle.update(null);
  };
}
