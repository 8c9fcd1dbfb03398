// SPDX-License-Identifier: Apache-2.0
import { LockService } from "../../../main/js/testing/index.js";

export const DOC = { channel: "documents", lockName: "7" };

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs a test against the service in memory, in virtual time. Alice's `sent` has her frames other than heartbeats. */
export const inMemory = (story, options) => async (context) => {
  const service = new LockService({ fakeTimers: true, ...options });
  context.after(service.stop);
  const sent = [];
  const onFrame = (way, text) => way === "out" && !text.includes('"heartbeat"') && sent.push(JSON.parse(text));
  const [alice, bob] = [await service.login("alice", { onFrame }), await service.login("bob")];
  sent.length = 0;
  const look = async () => (await bob.lock.getLock({ ...DOC, withQueue: true })).locks.find(({ lockName }) => lockName === DOC.lockName);
  const ownerNow = async () => (await look())?.owner ?? "";
  const ops = () => sent.splice(0).map(({ op }) => op);
  await story({ service, advance: service.advance, alice, bob, sent, ops, look, ownerNow, context });
};
