// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLoginToken } from "../../main/js/session/login-token.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

test("tokenGivenDuringALoginWithoutOne_isUsedByTheNextLogin", () => {
  const token = createLoginToken({}, {});
  assert.equal(token.forLogin(), undefined);

  token.set("given");
  token.onLogin();

  assert.equal(token.forLogin(), "given");
});

const URLS = ["ws://one/rtm", "ws://two/rtm"];

/** A `getToken` that takes this long. `calls` has, for each call, how many were running when it began. */
function slowProvider(ms) {
  const calls = [];
  let running = 0;
  const getToken = async () => {
    const number = calls.push(running++);
    await new Promise((resolve) => setTimeout(resolve, ms));
    running--;
    return `t${number}`;
  };
  return { getToken, calls };
}

for (const [how, tokenMs, fail] of [
  ["refuses", 3000, (world) => world.last.hangUp(1006).then(() => world.time.advance(2000))],
  ["isSilent", 7000, (world) => world.time.advance(6500)],
])
  test(`firstUrl_${how}_aSlowGetTokenRunsOnce`, inWorld(async (world) => {
    const { getToken, calls } = slowProvider(tokenMs);
    (await world.page()).client({ url: URLS, getToken }).login();
    await fail(world);
    assert.equal(world.server.connections.length, 2);
    await world.last.accept();
    await world.time.advance(1000);
    world.last.expect("login", { token: "t1" });
    assert.deepEqual(calls, [0]);
  }));

test("getTokenThatHangs_isCalledAgain_afterAnOpenSocketHasWaitedInVain", inWorld(async (world) => {
  const answers = [new Promise(() => {}), "second"];
  (await world.page()).client({ url: URLS, getToken: () => answers.shift() }).login();
  await world.last.accept();
  await world.time.advance(6500);
  assert.equal((await world.last.welcome()).token, "second");
}));

test("tokenExpires_whileItsRenewalIsBeingFetched_theLoginSharesThatCall", inWorld(async (world) => {
  const { getToken, calls } = slowProvider(3000);
  await (await world.page()).loggedIn({ token: "old", getToken });
  await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
  await world.last.hangUp(4401);
  await world.time.advance(0);
  await world.last.accept();
  await world.time.advance(3000);
  world.last.expect("login", { token: "t1" });
  assert.deepEqual(calls, [0]);
}));

test("rightIsMissing_whileATokenIsBeingFetched_theNextCallFollowsThatOne", inWorld(async (world) => {
  const { getToken, calls } = slowProvider(1000);
  const rtm = await (await world.page()).loggedIn({ token: "old", getToken });
  await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
  rtm.lock.setLock(LOCK);
  await turn();
  await world.last.refuse(world.last.expect("setLock"), -14010);
  await world.time.advance(2000);
  assert.deepEqual(calls, [0, 0]);
}));

/** Starts a login whose first call of `getToken` hangs, and whose first socket fails. The second socket is open. */
async function afterAnOutage(world) {
  const answers = [new Promise(() => {}), "second"];
  const rtm = (await world.page()).client({ getToken: () => answers.shift() });
  rtm.login().catch(() => {});
  await world.last.hangUp(1006);
  await world.time.advance(1000);
  await world.last.accept();
  return { rtm, answers };
}

test("getTokenThatHangsSinceAnOutage_isCalledAgain_inTimeForTheLogin", inWorld(async (world) => {
  await afterAnOutage(world);
  await world.time.advance(5000);
  world.last.expect("login", { token: "second" });
}));

test("getTokenThatHangsSinceAnOutage_isNotCalledAgain_afterALogout", inWorld(async (world) => {
  const { rtm, answers } = await afterAnOutage(world);
  await rtm.logout();
  await world.time.advance(10_000);
  assert.deepEqual(answers, ["second"]);
}));

test("rightIsMissing_whileGetTokenHangs_itIsCalledAgain", inWorld(async (world) => {
  const answers = [new Promise(() => {}), "second"];
  const rtm = await (await world.page()).loggedIn({ token: "old", getToken: () => answers.shift() });
  await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
  rtm.lock.setLock(LOCK).catch(() => {});
  await turn();
  await world.last.refuse(world.last.expect("setLock"), -14010);
  await world.time.advance(5000);
  world.last.expect("renewToken", { token: "second" });
}));
