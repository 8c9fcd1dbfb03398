// SPDX-License-Identifier: Apache-2.0
// Not run: each way in which TypeScript finds a package gives the same types.
import RTM, { LockLostError, RtmError, type Grant, type LockEvent } from "rtm-locks";
import { HttpSocket } from "rtm-locks/http";
import { withLocks } from "rtm-locks/several";
import { LockService } from "rtm-locks/testing";

export async function save(url: string, write: (grant: Grant) => Promise<void>): Promise<void> {
  const rtm = new RTM({ url, userId: "alice" });
  await rtm.login();
  try {
    await rtm.lock.withLock({ channel: "room", lockName: "seat-12" }, write);
  } catch (error) {
    if (error instanceof LockLostError) error.detail.cause satisfies string;
    else if (error instanceof RtmError) error.errorCode satisfies number;
  }
}

export const namesOf = (event: LockEvent): string[] =>
  event.eventType === "SNAPSHOT" ? event.snapshot.map(({ lockName }) => lockName) : [event.lockName];

// @ts-expect-error a user id is needed
new RTM({ url: "" });

export const isLost = async (): Promise<boolean> => {
  const service = new LockService({ fakeTimers: true });
  const alice: RTM = await service.login("alice");
  const grant = await alice.lock.acquireLock({ channel: "room", lockName: "seat-12", create: true });
  await service.revoke(grant);
  await service.stop();
  return grant.signal.aborted;
};

export const tokensOf = (rtm: RTM): Promise<number[]> =>
  withLocks(rtm, { channel: "room", lockNames: ["a", "b"] }, ({ locks }) => locks.map(({ fencingToken }) => fencingToken));

export const overHttp = () => new RTM({ userId: "alice", WebSocket: HttpSocket });
