// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that listeners and subscribers of one client disturb neither each other nor the service, and that they outlast a token.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { turn } from "./support/scripted-server.js";

const ignore = () => {};

const REACTIONS = { login: (rtm) => rtm.login(), getLock: (rtm) => rtm.lock.getLock(DOC) };

for (const [name, react] of Object.entries(REACTIONS))
  for (const errorCode of [-10009, -14009])
    test(
      `${name}InALinkStateListener_isPaced_whileLoginsFailWith${errorCode}`,
      inMemory(async ({ service, advance, alice, ops, context }) => {
        context.mock.method(console, "warn", ignore);
        for (let i = 0; i < 200; i++) service.refuseNext("login", errorCode);
        alice.addEventListener("linkState", () => react(alice).catch(ignore));
        alice.debug.dropConnection();
        await advance(60_000);
        const logins = ops().filter((op) => op === "login").length;
        assert.ok(logins >= 25 && logins <= 60, `${logins} logins in a minute`);
      }),
    );

test(
  "loginInALinkStateListener_ofAPageThatIsLeft_waitsUntilThePageIsBack",
  inWorld(async (world) => {
    const page = await world.page();
    const rtm = await page.loggedIn();
    rtm.addEventListener("linkState", () => rtm.login());
    page.fire("pagehide", { persisted: true });
    await turn();
    assert.equal(world.server.connections.length, 1);
    page.fire("pageshow", { persisted: true });
    await turn();
    assert.equal(world.server.connections.length, 2);
  }),
);

test(
  "reconnectOfTheTestService_needsNoClock_afterFailedLogins",
  inMemory(async ({ service, alice }) => {
    await service.disconnect("alice");
    for (let i = 0; i < 6; i++) await (alice.login().catch(ignore), turn());
    await service.reconnect("alice");
    assert.equal(alice.linkState, "CONNECTED");
  }),
);

test(
  "listeners_mayChangeWhatTheyGet",
  inMemory(async ({ advance, alice, bob }) => {
    await bob.lock.acquireLock({ ...DOC, mode: "shared", create: true });
    await alice.lock.acquireLock({ ...DOC, mode: "shared" });
    const seen = {};
    alice.addEventListener("lock", ({ snapshot }) => snapshot[0].holders.reverse());
    alice.addEventListener("lock", ({ snapshot }) => (seen.event = snapshot[0].holders[0].userId));
    const store = alice.lock.owner(DOC);
    store.subscribe(({ users }) => users.sort());
    store.subscribe(({ users }) => (seen.users = users));
    await advance(0);
    alice.lock.owner(DOC).state.users.sort();
    assert.deepEqual([seen, store.state.owner], [{ event: "bob", users: ["bob", "alice"] }, "bob"]);
  }),
);

test(
  "storageListener_getsTheWholeStorage_whileOnlyChangesAreSent",
  inMemory(async ({ service, advance, bob }) => {
    const [frames, seen] = [[], []];
    const carol = await service.login("carol", { onFrame: (way, text) => frames.push(text) });
    carol.addEventListener("storage", (event) => {
      seen.push([event.eventType, Object.keys(event.metadata), "removed" in event]);
      delete event.metadata.board;
    });
    const write = (key, value) => bob.storage.setChannelMetadata({ channel: "room", data: [{ key, value }] });
    await write("board", "unchanged");
    await carol.subscribe("room", { withStorage: true });
    await write("__proto__", "1");
    await write("shape", "2");
    await bob.storage.removeChannelMetadata({ channel: "room", data: [{ key: "__proto__" }] });
    await bob.storage.removeChannelMetadata({ channel: "room" });
    await advance(0);
    assert.deepEqual(seen, [
      ["SNAPSHOT", ["board"], false],
      ["UPDATE", ["board", "__proto__"], false],
      ["UPDATE", ["board", "__proto__", "shape"], false],
      ["UPDATE", ["board", "shape"], false],
      ["UPDATE", [], false],
    ]);
    assert.equal(frames.filter((text) => text.includes("unchanged")).length, 1);
  }),
);

// Subscriptions

for (const isAwaited of [true, false])
  test(
    `secondSubscribe_addsItsOptions_ifTheFirstIsAwaited${isAwaited}`,
    inMemory(async ({ advance, alice, bob }) => {
      const seen = {};
      alice.addEventListener("storage", ({ metadata }) => (seen.slide = metadata.slide?.value));
      alice.addEventListener("lock", ({ eventType }) => (seen.lock = eventType));
      const first = alice.subscribe(DOC.channel, { withLock: false, withStorage: true });
      if (isAwaited) await first;
      await alice.subscribe(DOC.channel);
      await bob.storage.setChannelMetadata({ channel: DOC.channel, data: [{ key: "slide", value: "2" }] });
      await bob.lock.setLock(DOC);
      await advance(0);
      assert.deepEqual(seen, { slide: "2", lock: "SET" });
    }),
  );

for (const isWatched of [false, true])
  test(
    `subscription_returnsWithItsRight_ifWatched${isWatched}`,
    inWorld(async (world) => {
      const rtm = await (await world.page()).loggedIn({ token: "t0", getToken: assert.fail });
      const node = world.last;
      const renew = async (token) => {
        rtm.renewToken(token);
        await turn();
        await node.reply(node.expect("renewToken"));
      };
      rtm.subscribe("c", { withStorage: true });
      if (isWatched) rtm.lock.watchOwners("c", ignore);
      await node.reply(node.expect("subscribe"));

      await node.say({ event: "session", type: "SUBSCRIPTION_ENDED", channel: "c", channelType: "MESSAGE" });
      if (isWatched) await node.reply(node.expect("subscribe", { withStorage: undefined }));
      await renew("still without the right");
      await node.refuse(node.expect("subscribe", { withStorage: true }), -14010);
      node.expectNothing();

      await renew("with the right");
      await node.reply(node.expect("subscribe", { withStorage: true }));
      await renew("another");
      node.expectNothing();
    }),
  );

test(
  "secondSubscribe_turnsOffOnlyWhatItSetsToFalse",
  inMemory(async ({ alice, sent }) => {
    await alice.subscribe(DOC.channel, { withStorage: true, withQueue: true });
    await alice.subscribe(DOC.channel, { withStorage: false });
    assert.deepEqual([sent.at(-1).withLock, sent.at(-1).withStorage, sent.at(-1).withQueue], [true, false, true]);
  }),
);

test(
  "listener_ofAnEndedSubscription_canSubscribeToFewerEvents",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    rtm.subscribe("c", { withStorage: true });
    await world.last.reply(world.last.expect("subscribe"));
    rtm.addEventListener("session", () => rtm.subscribe("c"));
    await world.last.say({ event: "session", type: "SUBSCRIPTION_ENDED", channel: "c", channelType: "MESSAGE" });
    await world.last.reply(world.last.expect("subscribe", { withStorage: undefined }));
    world.last.expectNothing();
  }),
);

// Tokens

test(
  "failedRenewal_isRepeated_untilItSucceeds",
  inWorld(async (world, context) => {
    context.mock.method(console, "error", ignore);
    let calls = 0;
    const getToken = () => (++calls < 3 ? Promise.reject(new Error("502")) : "next");
    await (await world.page()).loggedIn({ token: "first", getToken });
    await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
    await world.time.advance(3000);
    await world.last.reply(world.last.expect("renewToken", { token: "next" }));
    await world.time.advance(6000);
    assert.equal(calls, 3);
  }),
);

test(
  "failedRenewal_isNotRepeated_afterALogout",
  inWorld(async (world, context) => {
    context.mock.method(console, "error", ignore);
    let calls = 0;
    const rtm = await (await world.page()).loggedIn({ token: "first", getToken: () => Promise.reject(new Error(`call ${++calls}`)) });
    await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
    rtm.logout();
    await turn();
    await world.last.reply(world.last.expect("logout"));
    await world.time.advance(60_000);
    assert.equal(calls, 1);
  }),
);

test(
  "tokenWithALineBreak_isSentWithoutIt",
  inMemory(async ({ service }) => {
    const tokens = [];
    const onFrame = (way, text) => way === "out" && tokens.push(JSON.parse(text).token);
    const rtm = await service.login("carol", { getToken: () => "first\n", onFrame });
    await rtm.renewToken("second\r\n");
    assert.deepEqual(tokens, ["first", "second"]);
  }),
);
