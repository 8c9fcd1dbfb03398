// SPDX-License-Identifier: Apache-2.0
// Not run: each way in which TypeScript finds a package gives the same types.
import RTM, { LockLostError, RtmError, type Draft, type Grant, type LockEvent, type LockRef } from "rtm-locks";
import { documentAt, lockHandle, type LockHandle } from "rtm-locks/handle";
import { HttpSocket } from "rtm-locks/http";
import { useLock } from "rtm-locks/react";
import { RtmError as BackendError, VerificationError, createBackend } from "rtm-locks/server";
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
  rtm.lock.withLock({ channel: "room", lockNames: ["a", "b"] }, ({ locks }) => locks.map(({ fencingToken }) => fencingToken));

export const overHttp = () => new RTM({ userId: "alice", WebSocket: HttpSocket });

export function handles(rtm: RTM, row: { id: number; body: string; version: number }): LockHandle[] {
  const lock = { channel: "documents", lockName: "7" };
  const load = async () => ({ value: row.body, version: 1 });
  lockHandle(rtm, { ...lock, load }).state.value satisfies string;
  const text = lockHandle<string>(rtm, { ...lock, load, save: (_, { value }) => value.length });
  text.state.value satisfies string | undefined;
  // @ts-expect-error the value is a string
  text.edit(7);
  // @ts-expect-error the value is a string
  lockHandle<number>(rtm, { ...lock, ...documentAt("/documents/7") });
  lockHandle<typeof row>(rtm, { ...lock, ...documentAt("/documents/7", { json: true }) }).state.drafts[0].value.id satisfies number;

  // @ts-expect-error the text instead of { value, version }
  lockHandle<string>(rtm, { ...lock, load: async () => row.body });
  // @ts-expect-error the row
  lockHandle<string>(rtm, { ...lock, load: async () => ({ id: row.id, body: row.body }) });
  // @ts-expect-error the response
  lockHandle<string>(rtm, { ...lock, load: () => fetch("/documents/7") });
  // @ts-expect-error the text, without a promise
  lockHandle<string>(rtm, { ...lock, preview: () => row.body });

  // @ts-expect-error a row has no value, even if it has a version
  lockHandle(rtm, { ...lock, load: async () => row });
  // @ts-expect-error the app passes its text to edit
  lockHandle(rtm, { ...lock, onConflict() {} });

  const untyped = lockHandle(rtm, { ...lock, value: "", save: (_, { saveId }) => saveId?.length });
  untyped.edit(untyped.state.value.length);
  return [text, untyped, lockHandle(rtm, { ...lock, load: () => ({ value: row, version: row.version, saveId: "none" }) })];
}

export function derivedTypes(handle: LockHandle, hook: ReturnType<typeof useLock<string>>) {
  handle.state.value.title satisfies string;
  const wrapped: typeof useLock = (rtm, options) => useLock(rtm, options);
  // @ts-expect-error the value is a string
  hook.edit(7);
  return wrapped;
}

export function functionalEdits<Value>(rtm: RTM, wrap: <Wrapped>(handle: LockHandle<Wrapped>) => LockHandle<Wrapped>) {
  lockHandle(rtm).edit((current) => ({ ...current, title: "" }));
  useLock<{ count: number }>(rtm, null).edit(({ count }) => ({ count: count + 1 }));
  // @ts-expect-error the value is a string
  lockHandle<string>(rtm).edit((text) => text.length);
  wrap(lockHandle<string>(rtm)).edit((text: string) => text);

  let [text, untyped, generic] = [lockHandle<string>(rtm), lockHandle(rtm), lockHandle<Value>(rtm)];
  [text, untyped, generic] = [wrap(text), wrap(untyped), wrap(generic)];
  "" satisfies Parameters<typeof text.edit>[0];
  const setState: (text: string) => void = text.edit;
  return [setState, untyped, generic];
}

export function inferredFromEdit(handle: LockHandle<string>, initial: <Value>(onChange: (value: Value) => void) => Value) {
  return initial(handle.edit).trim();
}

export const textOf = (draft: Draft<string>, untyped: Draft): string => draft.value + untyped.value.title;

export const generic = <Value,>(rtm: RTM, lock: LockRef, value: Value): LockHandle<Value> =>
  lockHandle<Value>(rtm, { ...lock, load: async () => ({ value, version: 1 }) });

export async function statusOf({ headers }: Request): Promise<number> {
  const locks = createBackend({ url: "http://localhost:8080", secret: new Uint8Array(32) });
  (await locks.loginToken({ userId: 7, channels: ["documents"], extraRights: ["revoke"] })) satisfies string;
  (await locks.verifyWebhook("{}", headers))[0].id satisfies string;
  try {
    (await locks.verifyTicket(headers.get("Lock-Ticket"), { userId: 7, channel: "documents", lockName: "7" })) satisfies number;
    return 200;
  } catch (error) {
    return error instanceof VerificationError ? error.status : 500;
  }
}

export async function sell(seats: number[]): Promise<number> {
  const locks = createBackend({ url: ["http://one", "http://two"], getToken: async () => "token" });
  try {
    const lease = await locks.takeLease({ channel: "hall", lockNames: seats, for: 7, seconds: 900, idempotencyKey: "order-17" });
    await locks.commitLease({ channel: "hall", leaseId: lease.id, then: "remove" });
    (await locks.listHolds({ channel: "hall", lock: 1 })).holds[0].owner satisfies string;
    // @ts-expect-error a lease needs its seconds
    await locks.takeLease({ channel: "hall", lockName: "s1" });
    // @ts-expect-error the operation has no such field
    await locks.removeLock({ channel: "hall", lockName: "s1", owner: "alice" });
    return lease.locks[0].fencingToken;
  } catch (error) {
    return error instanceof BackendError ? error.errorCode : 0;
  }
}
