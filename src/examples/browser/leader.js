// SPDX-License-Identifier: Apache-2.0
/**
 * Elects one leader among the tabs and devices of a user. For one leader among all users, use a fixed channel name. A tab that loses the
 * lock joins the queue again.
 *
 * No tab is the leader during a long outage of the service. A leader in a background tab may run late, because browsers slow down its
 * timers.
 */
import { lockHandle } from "rtm-locks/handle";
import { rtm } from "./locks.js";

/** Calls `poll` every five seconds while this tab leads. Returns a function that leaves the election. */
export function pollAsLeader(poll) {
  const handle = lockHandle(rtm, { channel: `tabs-${rtm.userId}`, lockName: "leader", onLost: (reason) => console.warn(reason.message) });
  const timer = setInterval(() => {
    const { grant } = handle.state;
    if (grant && !grant.signal.aborted) poll(grant);
  }, 5000);
  return () => {
    clearInterval(timer);
    return handle.release();
  };
}
