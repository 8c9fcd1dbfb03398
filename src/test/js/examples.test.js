// SPDX-License-Identifier: Apache-2.0
/** The examples that an editor shows run on a fresh node. There is only what a call is about, such as a lock to release. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { documentAt, lockHandle, unsavedEdits } from "../../main/js/handle.js";
import RTM, { LockLostError } from "../../main/js/rtm-locks.js";
import { LockService } from "../../main/js/testing/index.js";

const AsyncFunction = (async () => {}).constructor;
const CART = { channel: "shop", lockName: "cart", create: true };
const TITLE = { channel: "shop", data: [{ key: "title", value: "Open" }] };

const examplesIn = (file) => {
  const comments = readFileSync(new URL(`../../main/js/${file}`, import.meta.url), "utf8").match(/\/\*\*[^]*?\*\//g);
  const withoutTypes = (comment) => comment.slice(0, -2).replace(/\n *\* ?/g, "\n").replace(": LockWantedEvent", "");
  return comments.flatMap((comment) => withoutTypes(comment).split("@example").slice(1));
};

const nothing = () => {};

/** What is there before a call, by the end of its name. */
const SCENES = {
  releaseLock: async ({ alice }) => ({ grant: await alice.lock.acquireLock(CART) }),
  handOver: async ({ alice, service }) => {
    const grant = await alice.lock.acquireLock(CART);
    (await service.login("carol")).lock.acquireLock({ ...CART, retry: true }).catch(nothing);
    return { grant };
  },
  ticket: async ({ alice }) => ({ grant: await alice.lock.acquireLock(CART) }),
  revokeLock: ({ bob }) => bob.lock.acquireLock(CART),
  removeLock: ({ alice }) => alice.lock.setLock(CART),
  cancelAcquire: ({ alice }) => alice.lock.setLock(CART),
  async askForLock({ alice, bob }) {
    await bob.lock.acquireLock(CART);
    await new Promise((onWaiting) => alice.lock.acquireLock({ ...CART, retry: true, onWaiting }).catch(nothing));
  },
  async Waiter({ alice, bob }) {
    const stage = { channel: "class", lockName: "stage" };
    await alice.lock.setLock({ ...stage, moderated: true });
    await new Promise((onWaiting) => bob.lock.acquireLock({ ...stage, retry: true, onWaiting }).catch(nothing));
  },
  takeOver: ({ bob }) => bob.lock.acquireLock(CART),
  setChannelMetadata: async ({ alice }) => ({ grant: await alice.lock.acquireLock(CART) }),
  async updateChannelMetadata({ alice }) {
    for (let revision = 0; revision < 3; revision++) await alice.storage.setChannelMetadata(TITLE);
  },
  removeChannelMetadata: ({ alice }) => alice.storage.setChannelMetadata(TITLE),
};

/** What the app has. */
const APP = {
  RTM, LockLostError, lockHandle, documentAt, unsavedEdits,
  token: "token", fetchToken: () => "token", fetch: async () => new Response("{}"),
  show: nothing, later: nothing, save: async () => {}, move: nothing, warn: nothing, badge: nothing, render: nothing,
};

/** The scene for the first call of an example that needs one. */
function sceneFor(example) {
  if (example.includes("takeOver:")) return SCENES.takeOver;
  if (/const grant|acquireLock\(/.test(example)) return undefined;
  const name = Object.keys(SCENES).find((each) => new RegExp(`${each}(Lock)?\\(`).test(example));
  return SCENES[name];
}

for (const example of ["rtm-locks.d.ts", "handle.d.ts"].flatMap(examplesIn)) {
  test(`example: ${example.trim().split("\n")[0]}`, async (t) => {
    const service = new LockService({ fakeTimers: true });
    t.after(service.stop);
    const [alice, bob] = [await service.login("alice"), await service.login("bob")];
    const names = { ...APP, rtm: alice, ...(await sceneFor(example)?.({ alice, bob, service })) };
    let outcome;
    const running = new AsyncFunction(...Object.keys(names), example)(...Object.values(names));
    running.then(() => (outcome = "done"), (error) => (outcome = error));
    for (let seconds = 0; seconds < 60 && !outcome; seconds++) await service.advance(1000);
    assert.equal(outcome, "done");
  });
}
