// SPDX-License-Identifier: Apache-2.0
/**
 * Plays a random program twice: with clean arguments, and with loose ones and calls with a bad argument in between. Both runs must give the
 * same results and states, and each bad call must be refused by name.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { OWNERS, lockStore } from "../../main/js/hooks/lock-stores.js";
import { LockService } from "../../main/js/testing/index.js";
import { holdLock } from "../../main/js/using.js";
import { sleep } from "./support/in-memory.js";
import { LooseValues } from "./support/loose-values.js";
import { forEachSeed } from "./support/seeds.js";

const SEEDS = { quick: 8, full: 60, deep: 500 };
const STEPS = 40;
const HOLD_MS = 2500;
const USERS = ["1", "2"];

const BAD_NAMES = [1.5, NaN, "", true, ["0"], {}, "a\nb"];
const BAD_NUMBERS = ["soon", 1.5, true, {}];
const BAD_FLAGS = ["yes", 1];
const BAD = {
  channel: [...BAD_NAMES, null], channelType: [3, "2", "stream"], lockName: BAD_NAMES, lockNames: [["0", 1.5], [null, "7"]],
  ttl: [...BAD_NUMBERS, "30"], maxHoldSeconds: [...BAD_NUMBERS, -1], note: [7, "x".repeat(201)], keep: BAD_FLAGS, onlyIfFree: BAD_FLAGS,
  to: [1.5, NaN, {}], owner: [1.5, NaN, {}, null, undefined], majorRevision: [...BAD_NUMBERS, NaN], fencingToken: [...BAD_NUMBERS, NaN, 0],
  data: [null, [], "5", ["5"], [{}]], storage: ["5", [{ key: "5" }]], then: ["delete"], withStorage: BAD_FLAGS,
};

/** What a call or a state says, without times and tokens. */
const SHOWN = ["errorCode", "channel", "channelName", "channelType", "lockName", "lockNames", "owner", "ttl", "mode", "status", "mine",
  "otherTab", "locks", "waiters", "note", "metadata", "0", "5", "6", "7", "value", "totalCount", "cancelled"];

/** Shows the states of a store for a while, and rejects with its error. */
async function follow(subscribe, read, show) {
  const end = subscribe(() => show(read()));
  await sleep(HOLD_MS);
  const { error } = read();
  end();
  if (error) throw error;
}

/** Each call, as its options and a function that makes it. */
function drawCalls(pick) {
  const maybe = (...values) => pick(undefined, pick(...values));
  const channel = { channel: "9", channelType: pick("MESSAGE", "MESSAGE", "STREAM") };
  const lock = { ...channel, lockName: pick("0", "7") };
  const terms = { ttl: maybe(20), maxHoldSeconds: maybe(60), note: maybe("busy") };
  const acquire = { ...terms, create: true, mode: maybe("shared"), retry: maybe(true, false), timeoutMs: maybe(1500) };
  const page = { ...lock, ...terms, create: maybe(true), idleMs: maybe(800), wait: maybe(false), manual: maybe(false) };
  const data = [{ key: pick("5", "6"), value: pick("a", "b"), revision: maybe(-1, 0) }];
  const write = { ...pick(channel, lock), data, majorRevision: maybe(-1, 0) };
  const work = (grant) => sleep(HOLD_MS).then(() => grant);
  const isPositional = pick(true, false);
  const basic = (method) => (rtm, options) => {
    const { channel, channelType, lockName, ...rest } = options;
    return isPositional ? rtm.lock[method](channel, channelType, lockName, rest) : rtm.lock[method](options);
  };
  return [
    [{ ...lock, ...acquire }, basic("acquireLock")],
    [{ ...lock, ttl: maybe(20), ifExists: maybe("keep") }, basic("setLock")],
    [{ ...lock, keep: maybe(false), to: maybe(...USERS), fencingToken: undefined }, basic("releaseLock")],
    [{ ...lock, storage: data, then: maybe("remove"), majorRevision: maybe(0) }, basic("commitLock")],
    [{ ...lock, onlyIfFree: maybe(true) }, basic("removeLock")],
    [lock, basic("cancelAcquire")],
    [{ ...lock, owner: maybe(...USERS) }, (rtm, options) => rtm.lock.revokeLock(options)],
    [{ ...lock, ...acquire }, (rtm, options) => rtm.lock.withLock(options, work)],
    [{ ...channel, lockNames: ["0", "7", "0"], ...acquire }, (rtm, options) => rtm.lock.withLock(options, work)],
    [{ ...lock, ...acquire }, async (rtm, options) => (await holdLock(rtm, options).then(work))[Symbol.asyncDispose]()],
    [{ ...channel, ...terms, steal: maybe(true) }, (rtm, { channel, channelType, ...options }) =>
      rtm.locks(channel, { channelType }).request(7, options, work)],
    [write, (rtm, options) => rtm.storage.setChannelMetadata(options)],
    [write, (rtm, options) => rtm.storage.removeChannelMetadata(options)],
    [{ ...channel, withLock: maybe(true), withStorage: maybe(true) }, (rtm, { channel, ...options }) => rtm.subscribe(channel, options)],
    [channel, (rtm, { channel, ...options }) => rtm.unsubscribe(channel, options)],
    [{ ...lock, ...terms }, (rtm, options, show) => new Promise((resolve, reject) => {
      const end = rtm.lock.keepLock(options, (grant, reason) => (reason ? reject(reason) : show(grant)));
      sleep(HOLD_MS).then(end).then(resolve);
    })],
    [page, (rtm, options, show) => {
      const handle = lockHandle(rtm, options);
      return follow(handle.subscribe, () => handle.state, show).finally(() => handle.update(null));
    }],
    [page, (rtm, options, show) => {
      const store = lockStore(rtm, options);
      return follow(store.subscribe, () => ({ status: store.get().status, error: store.get().error }), show);
    }, "hook"],
    [{ ...lock, withQueue: maybe(true) }, (rtm, options, show) => {
      const store = rtm.lock.owner(options);
      return follow(store.subscribe, () => store.state, show);
    }],
    [channel, (rtm, options, show) => {
      const store = OWNERS.create(rtm, options.channel);
      return follow(store.subscribe, store.get, show);
    }, "hook"],
  ];
}

/** @param {number} seed @param {LooseValues} [loose] */
async function play(seed, loose) {
  const service = new LockService({ fakeTimers: true });
  const program = new LooseValues(seed);
  const pick = (...values) => program.pick(...values);
  const inForm = (options) => loose?.options(options) ?? JSON.parse(JSON.stringify(options));
  const [history, refusals] = [[], []];
  try {
    const onFrame = (way, text) => way === "out" && history.push(JSON.parse(text).op);
    const clients = USERS.map((user) => service.client(loose?.name(user) ?? user, { onFrame, ...inForm({ requestTimeoutMs: undefined }) }));
    for (let step = 0; step < STEPS; step++) {
      const show = (result) => void history.push(`${step}: ${JSON.stringify(result, SHOWN)}`);
      const [rtm, calls] = [pick(...clients), drawCalls(pick)];
      if (loose) {
        // A hook makes several of the other calls, and each is judged by itself.
        const [options, call] = loose.pick(...calls.filter(([, , kind]) => kind !== "hook"));
        const name = loose.pick(...Object.keys(options).filter((each) => BAD[each]));
        const refusal = { name, value: loose.pick(...BAD[name]) };
        refusals.push(refusal);
        call(rtm, { ...inForm(options), [name]: refusal.value }, () => {}).catch(({ reason }) => (refusal.reason = reason));
      }
      const [options, call] = pick(...calls);
      call(rtm, inForm(options), show).then(show, show);
      await service.advance(pick(0, 300, 1100));
      show(await rtm.lock.getLock({ channel: "9" }));
      show(await rtm.storage.getChannelMetadata({ channel: "9" }));
    }
    await service.advance(2 * HOLD_MS);
    for (const { name, value, reason } of refusals) assert.ok(reason?.includes(`'${name}'`), `${name}: ${value}, ${reason}`);
    return [...history];
  } finally {
    await service.stop();
  }
}

test("looseValue_actsLikeItsCleanForm_andABadOneIsRefusedWithoutAnyEffect", () =>
  forEachSeed(SEEDS, async (seed) => assert.deepEqual(await play(seed, new LooseValues(~seed)), await play(seed))));
