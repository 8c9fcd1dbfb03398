// SPDX-License-Identifier: Apache-2.0
/** Plays the scenarios that the Java client plays too. The README in their folder describes the steps. */
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { LockService } from "../../main/js/testing/index.js";
import { sleep } from "./support/in-memory.js";
import { testSize } from "./support/test-size.js";

const FOLDER = new URL("../resources/client-scenarios/", import.meta.url);
const channel = "room";
const TASK_SECONDS_MAX = 120;
/** One in so many sequences of plans is played. */
const STRIDE = testSize(37, 11, 1);

const listed = (words) => words.sort().join(" ") || "none";
const itemsOf = (values) => Object.entries(values).map(([key, value]) => ({ key, value }));

/** The outcome of a call so far, and its result. */
const track = (run) => {
  const call = { outcome: "pending" };
  (async () => run())().then(
    (result) => Object.assign(call, { outcome: typeof result === "string" ? result : "ok", result }),
    (error) => (call.outcome = `refused ${error.errorCode ?? error}`),
  );
  return call;
};

async function actionsOfUser(service, userId, subscribers) {
  const onFrame = (way, text) => {
    const op = way === "out" && JSON.parse(text).op;
    if (op === "subscribe") subscribers.add(userId);
    if (op === "unsubscribe" || op === "login") subscribers.delete(userId);
  };
  const { lock, storage, logout } = await service.login(userId, { onFrame });
  const acquires = new Map();
  const watches = [];
  const grantOf = (lockName) => acquires.get(lockName).result;
  const refOf = (lockName) => ({ channel, lockName, fencingToken: grantOf(lockName).fencingToken });
  const acquire = (lockName, fields) => {
    const granted = lock.acquireLock({ channel, lockName, create: true, ...fields });
    acquires.set(lockName, track(() => granted));
    return granted;
  };
  return {
    acquire: (lockName, fields) => acquire(lockName, { retry: true, ...fields }),
    try: acquire,
    renew: (lockName, fields) => lock.acquireLock({ channel, lockName, ...fields }),
    release: (lockName) => lock.releaseLock(refOf(lockName)),
    handOver: (lockName, { to }) => grantOf(lockName).handOver(to),
    commit: (lockName, values) => lock.commitLock({ ...refOf(lockName), storage: itemsOf(values) }),
    cancel: (lockName) => lock.cancelAcquire({ channel, lockName }),
    state(lockName) {
      const { outcome, result: grant } = acquires.get(lockName);
      if (!grant) return outcome;
      if (grant.validForMs() > 0) return "held";
      const { cause } = grant.signal.reason.detail;
      return cause === "RELEASED" ? "released" : `lost ${cause}`;
    },
    write: (lockName, values) => storage.setChannelMetadata({ ...refOf(lockName), data: itemsOf(values) }),
    send: (op, fields) => (lock[op] ?? storage[op])({ channel, ...fields }),
    watch: () => watches.push(lock.watchOwners(channel, () => {})),
    unwatch: () => watches.shift()(),
    disconnect: () => service.disconnect(userId),
    reconnect: () => service.reconnect(userId),
    logout: () => logout(),
  };
}

async function actionsOfService(service, subscribers) {
  const { lock, storage } = await service.login("observer");
  const locks = async () => (await lock.getLock({ channel })).locks;
  const field = (name) => async (wanted) => `${(await locks()).find(({ lockName }) => lockName === wanted)?.[name] ?? ""}` || "none";
  return {
    wait: () => {},
    revoke: (lockName) => service.revoke({ channel, lockName }),
    owner: field("owner"),
    note: field("note"),
    waiters: field("waiters"),
    locks: async () => listed((await locks()).map(({ lockName }) => lockName)),
    async storage() {
      const { metadata } = await storage.getChannelMetadata({ channel });
      return listed(Object.entries(metadata).map(([key, { value }]) => `${key}=${value}`));
    },
    subscriptions: () => listed([...subscribers]),
  };
}

const sequencesOf = (items, length) =>
  (length ? sequencesOf(items, length - 1).flatMap((start) => items.map((last) => [...start, last])) : [[]]);

/** Whether the tasks finish, each in the client that is given for it. */
async function areFinishing(service, plans, clients) {
  let isOver = false;
  const steps = async (rtm, [step, ...rest]) => {
    if (!step || step === "again") return;
    if (/^\d+$/.test(step)) return sleep(1000 * step).then(() => steps(rtm, rest));
    const names = step.includes("+") ? { lockNames: step.split("+") } : { lockName: step };
    await rtm.lock.withLock({ channel, create: true, ...names }, () => steps(rtm, rest));
  };
  const run = async (rtm, plan) => {
    do await steps(rtm, plan.split(","));
    while (plan.endsWith("again") && !isOver);
  };
  const areDoneInTime = async (tasks) => {
    for (let second = 0; second < TASK_SECONDS_MAX && tasks.some(({ outcome }) => outcome === "pending"); second++)
      await service.advance(1000);
    return tasks.every(({ outcome }) => outcome === "ok");
  };
  const tasks = [];
  for (const [i, plan] of plans.entries()) {
    tasks.push(track(() => run(clients[i], plan)));
    await service.advance(1000);
  }
  isOver = await areDoneInTime(tasks.filter((_, i) => !plans[i].endsWith("again")));
  return isOver && areDoneInTime(tasks);
}

/** @returns "ok", or the first tasks that do not finish */
async function finishTasks(service, count, plans) {
  const clients = [];
  for (const chosen of count === "all" ? [plans] : sequencesOf(plans, Number(count)).filter((_, i) => i % STRIDE === 0)) {
    while (clients.length < chosen.length) clients.push(await service.login(`worker-${clients.length}`));
    for (const division of [[...chosen.keys()], ...sequencesOf([0, 1], chosen.length).filter(([first]) => first === 0)])
      if (!(await areFinishing(service, chosen, division.map((i) => clients[i])))) return `${chosen.join(" ")} hang in ${division}`;
  }
  return "ok";
}

async function play(service, steps) {
  const subscribers = new Set();
  const actors = { service: await actionsOfService(service, subscribers) };
  for (const step of steps) {
    const [command, expected = "ok"] = step.replace(/x\*(\d+)/g, (_, count) => "x".repeat(count)).split(" -> ");
    const [who, action, subject, ...pairs] = command.split(" ");
    const fields = Object.fromEntries(pairs.map((pair) => pair.split("=")).map(([name, json]) => [name, JSON.parse(json)]));
    if (who === "tasks") {
      assert.equal(await finishTasks(service, subject, fields.of), expected);
      continue;
    }
    actors[who] ??= await actionsOfUser(service, who, subscribers);
    const act = actors[who][action] ?? assert.fail(`unknown action: ${step}`);
    const call = track(() => act(subject, fields));
    await service.advance(1000 * ({ wait: subject, reconnect: 5 }[action] ?? 0));
    assert.equal(expected === "refused" ? call.outcome.split(" ")[0] : call.outcome, expected, `${step}, but was ${call.outcome}`);
  }
}

for (const file of readdirSync(FOLDER).filter((name) => name.endsWith(".txt"))) {
  for (const scenario of readFileSync(new URL(file, FOLDER), "utf8").split(/^# /m).slice(1)) {
    const [title, ...steps] = scenario.split(/\r?\n/).filter(Boolean);
    test(title, (context) => {
      const service = new LockService({ fakeTimers: true });
      context.after(service.stop);
      context.mock.method(console, "warn", () => {});
      return play(service, steps);
    });
  }
}
