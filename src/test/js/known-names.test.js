// SPDX-License-Identifier: Apache-2.0
/** Names that apps bring from Agora's SDK (migrate-from-agora.md). */
import { test } from "node:test";
import { inWorld } from "./support/page.js";
import { turn } from "./support/scripted-server.js";

test("subscribe_withMetadata_isWithStorage_alsoAfterAReconnect", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const subscribed = rtm.subscribe("c", { withMetadata: true, withLock: false });
  await turn();
  await world.last.reply(world.last.expect("subscribe", { withStorage: true, withLock: false }));
  await subscribed;
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack();
  world.last.expect("subscribe", { withStorage: true });
}));

test("tokenPrivilegeWillExpire_hasNoChannel", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn({ token: "a" });
  rtm.addEventListener("tokenPrivilegeWillExpire", (channelName) => channelName || rtm.renewToken("b"));
  await world.last.say({ event: "session", type: "TOKEN_WILL_EXPIRE", expiresAt: 7, timestamp: 1 });
  world.last.expect("renewToken", { token: "b" });
}));
