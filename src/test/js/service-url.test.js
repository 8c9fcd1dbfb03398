// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorld } from "./support/page.js";

/** The URL to which a client connects that was given `url`. */
const connectsTo = async (world, url) => {
  const page = await world.page();
  page.client({ url }).login().catch(() => {});
  return world.last.url;
};

test("urlOfThePageOrOfHttp_isThatOfTheWebSocket", inWorld(async (world) => {
  globalThis.location = { href: "https://shop.example/locks/demo.html", origin: "https://shop.example" };
  for (const [url, expected] of [
    ["ws://one/rtm", "ws://one/rtm"],
    ["https://one/rtm", "wss://one/rtm"],
    ["/rtm", "wss://shop.example/rtm"],
    ["rtm", "wss://shop.example/locks/rtm"],
    [undefined, "wss://shop.example/rtm"],
  ]) assert.equal(await connectsTo(world, url), expected);
}));

test("noUrlOutsideAPage_isNamedInTheError", inWorld(async (world) => {
  const { location } = globalThis;
  delete globalThis.location;
  assert.equal(await connectsTo(world), "(no url given)/rtm");
  globalThis.location = location;
}));

test("firstConnectionFails_isExplainedInTheConsole_once", inWorld(async (world) => {
  const { warn } = console;
  const said = [];
  console.warn = (text) => said.push(text);
  globalThis.location = { href: "https://shop.example/", protocol: "https:" };
  for (const [url, explanation] of [
    ["wss://one:8080", /cannot connect to wss:\/\/one:8080\/: the URL of a node must end with \/rtm/],
    ["ws://one/rtm", /must use a wss: URL/],
    ["wss://one/rtm", /to see why, open https:\/\/one\/rtm$/],
  ]) {
    await connectsTo(world, url);
    await world.last.hangUp(1006);
    await world.time.advance(500);
    await world.last.hangUp(1006);
    assert.match(said.shift(), explanation);
    assert.deepEqual(said, []);
  }
  console.warn = warn;
}));

test("freshTokensAreRefused_theConsoleSaysWhyOnce", (context) => inWorld(async (world) => {
  const { mock } = context.mock.method(console, "warn", () => {});
  (await world.page()).client({ getToken: async () => "wrong" }).login().catch(() => {});
  for (let attempt = 0; attempt < 3; attempt++) {
    await world.last.accept();
    await world.last.refuse(world.last.expect("login"), -10005, { reason: "no key matches the token" });
    await world.time.advance(1000);
  }
  assert.deepEqual(mock.calls.map((call) => call.arguments), [["rtm-locks: no key matches the token"]]);
})());

const query = async ({ name }) => (name === "local-network" ? { state: "denied" } : Promise.reject(new TypeError(name)));
const PERMISSION_DENIED = { permissions: { query } };

test("firstConnectionFails_thePageFindsOutWhy_andTheLoginSaysSo", inWorld(async (world) => {
  const { warn } = console;
  const navigator = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  console.warn = () => {};
  globalThis.location = { href: "https://shop.example/", protocol: "https:" };
  globalThis.document = {};
  for (const [found, cause, its = {}] of [
    [{ status: 502 }, /not an rtm-locks node \(HTTP status 502\)/],
    [undefined, /to see why, open https:\/\/one\/locks\/rtm/],
    [undefined, /the browser blocks this page's access to the local network/, PERMISSION_DENIED],
  ]) {
    const asked = new Set();
    globalThis.fetch = async (url) => (asked.add(url), found ?? Promise.reject(new TypeError("failed")));
    Object.defineProperty(globalThis, "navigator", { value: its, configurable: true });
    const login = (await world.page()).client({ url: "wss://one/locks/rtm", connectTimeoutMs: 3000 }).login();
    const refused = assert.rejects(login, { errorCode: -14009, reason: cause });
    for (let ms = 0; ms < 3000; ms += 100) {
      if (!world.last.readyState) await world.last.hangUp(1006);
      await world.time.advance(100);
    }
    await refused;
    assert.deepEqual([...asked], ["https://one/locks/rtm"]);
  }
  Object.assign(console, { warn });
  if (navigator) Object.defineProperty(globalThis, "navigator", navigator);
  else delete globalThis.navigator;
}));
