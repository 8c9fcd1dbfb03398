// SPDX-License-Identifier: Apache-2.0
/**
 * How the calls of the HTTP API in `rtm-locks/server` fail, with a scripted `fetch`. recipes/backend-calls.js tests them with a real node.
 * @format
 */
import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { createBackend } from "../../main/js/server.js";
import { FakeTimers } from "../../main/js/testing/fake-timers.js";

const LOCK = { channel: "c", lockName: "l" };
const never = () => new Promise(() => {});
const problem = (status, errorCode, headers) => () => Response.json({ status, errorCode, detail: "refused" }, { status, headers });
const page = (status) => () => new Response("<html>", { status });
const fails = (cause) => () => Promise.reject(new TypeError("fetch failed", { cause }));
const refused = fails({ code: "ECONNREFUSED", errors: [{ syscall: "connect" }, { syscall: "connect" }] });
const untrusted = fails({ code: "DEPTH_ZERO_SELF_SIGNED_CERT" });
const paused = () => Response.json({ status: 503, errorCode: -14009, detail: "paused", cause: "GRANTS_PAUSED" }, { status: 503 });
const success = () => Response.json({ ttl: 10 });

/** The nodes answer with the `answers` in turn, and repeat the last one. */
function setUp(context, answers, options) {
  const clock = new FakeTimers().install();
  context.after(() => clock.restore());
  const startedAt = Date.now();
  const requests = [];
  context.mock.method(globalThis, "fetch", async (url, { headers, signal }) => {
    requests.push({ node: new URL(url).host, key: headers.get("Idempotency-Key"), atMs: Date.now() - startedAt });
    return answers[Math.min(requests.length, answers.length) - 1](signal);
  });
  async function outcomeOf(call) {
    let outcome;
    call.then(
      (result) => (outcome = result),
      (error) => (outcome = error),
    );
    await clock.advance(30_000);
    return outcome;
  }
  return { locks: createBackend({ url: ["http://one", "http://two"], ...options }), requests, outcomeOf };
}

test("nodeThatHangs_usesUpAThirdOfTheTime", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [never, success]);
  assert.deepEqual(await outcomeOf(locks.setLock(LOCK)), { ttl: 10 });
  const { key } = requests[0];
  assert.deepEqual(requests[1], { node: "two", key, atMs: 10_000 });
  await outcomeOf(locks.setLock(LOCK));
  assert.deepEqual([requests[2].node, requests[2].key === key], ["two", false]);
});

test("nodeThatHangs_isLeftAfterTheAppsOwnTimeLimit", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [never, success]);
  const controller = new AbortController();
  setTimeout(() => controller.abort("enough"), 1000);
  await outcomeOf(locks.setLock({ ...LOCK, signal: controller.signal }));
  await outcomeOf(locks.setLock(LOCK));
  assert.equal(requests[1].node, "two");
});

test("nodeThatHangs_doesNotUseUpTheWait", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [never, success]);
  assert.deepEqual(await outcomeOf(locks.takeLease({ ...LOCK, waitMs: 60_000 })), { ttl: 10 });
  assert.deepEqual(requests[1], { node: "two", key: requests[0].key, atMs: 10_000 });
});

test("longWait_keepsTwoAttemptsOpen_untilOneIsAnswered", async (context) => {
  const signals = [];
  const waits = (signal) => (signals.push(signal), never());
  const openAttempts = () => signals.map(({ aborted }) => !aborted);
  let openAtTheGrant;
  const granted = (signal) => {
    signals.push(signal);
    return new Promise((resolve) => setTimeout(() => ((openAtTheGrant = openAttempts()), resolve(success())), 25_000));
  };
  const { locks, outcomeOf } = setUp(context, [granted, waits], { timeoutMs: 21_000 });
  assert.deepEqual(await outcomeOf(locks.takeLease({ ...LOCK, waitMs: 60_000 })), { ttl: 10 });
  assert.deepEqual([openAtTheGrant, openAttempts().includes(true)], [[true, true, false, true], false]);
});

for (const [name, laterToken] of Object.entries({ expires: () => "expired", cannotBeFetched: () => Promise.reject("no provider") })) {
  test(`longWait_goesOn_ifTheToken_${name}`, async (context) => {
    const granted = () => new Promise((resolve) => setTimeout(() => resolve(success()), 25_000));
    let tokens = 0;
    const getToken = () => (tokens++ ? laterToken() : "valid");
    const { locks, outcomeOf } = setUp(context, [granted, problem(401, -10009)], { getToken });
    assert.deepEqual([await outcomeOf(locks.takeLease({ ...LOCK, waitMs: 60_000 })), tokens], [{ ttl: 10 }, 3]);
  });
}

test("pauseOfGrants_isWaitedOutForWaitMs", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [paused]);
  assert.equal((await outcomeOf(locks.takeLease({ ...LOCK, waitMs: 5000 }))).detail.cause, "GRANTS_PAUSED");
  assert.ok(requests.at(-1).atMs >= 5000 && requests.at(-1).atMs <= 7000);
});

test("withLease_duringAnOutage_failsOnlyIfTheLeaseMayHaveExpired", async (context) => {
  const lease = (ms) => () => Response.json({ channel: "c", id: "1", expiresAt: Date.now() + ms, locks: [{}] });
  const { locks, outcomeOf } = setUp(context, [lease(60_000), untrusted, untrusted, lease(0), untrusted]);
  assert.equal(await outcomeOf(locks.withLease(LOCK, () => "done")), "done");
  const { errorCode, result } = await outcomeOf(locks.withLease(LOCK, () => "done"));
  assert.deepEqual([errorCode, result], [-14001, "done"]);
});

test("rateLimit_delaysTheNextAttempt", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [problem(429, -10021, { "Retry-After": "3" }), success]);
  await outcomeOf(locks.setLock(LOCK));
  assert.equal(requests[1].atMs, 3000);
});

for (const [name, answers, call, errorCode, [attemptsMin, attemptsMax], message = /./] of [
  ["unavailable", [problem(503, -14009)], "setLock", -14009, [20, 80]],
  ["unavailableAfterAnUnknownOutcome", [problem(504, -14002), problem(503, -14009)], "setLock", -14002, [20, 80]],
  ["silence", [never], "setLock", -14002, [3, 3]],
  ["silenceAtAWrite", [never], "writeStorage", -12018, [3, 3]],
  ["silenceAtARead", [never], "getLock", -14009, [3, 3]],
  ["longRateLimit", [problem(429, -10021, { "Retry-After": "60" })], "setLock", -10021, [1, 1]],
  ["refusal", [problem(403, -14010)], "setLock", -14010, [1, 1]],
  ["pageOfAnotherServer", [page(200), page(404)], "setLock", -14001, [2, 2]],
  ["redirect", [page(302)], "getLock", -14001, [2, 2]],
  ["longUrl", [page(414)], "listLocks", -14001, [2, 2], /URL is too long/],
  ["untrustedCertificate", [untrusted], "setLock", -14001, [2, 2], /certificate/],
  ["untrustedCertificateAfterSilence", [never, untrusted], "setLock", -14002, [3, 80], /certificate/],
  ["refusedConnection", [refused], "setLock", -14009, [20, 80], /ECONNREFUSED/],
  ["brokenConnection", [fails({ code: "ECONNRESET", syscall: "read" })], "setLock", -14002, [20, 80], /ECONNRESET/],
  ["rateLimitOfAProxy", [page(429)], "setLock", -14009, [20, 80], /429/],
  ["refusedTokenAfterSilence", [never, problem(403, -14010)], "setLock", -14002, [2, 2]],
  ["pauseOfGrants", [paused], "takeLease", -14009, [1, 1]],
]) {
  test(`${name}_endsTheCallWithItsCode`, async (context) => {
    const { locks, requests, outcomeOf } = setUp(context, answers);
    const error = await outcomeOf(locks[call](LOCK));
    assert.deepEqual([error.name, error.errorCode, error.operation], ["RtmError", errorCode, call]);
    assert.match(error.message, message);
    assert.ok(requests.length >= attemptsMin && requests.length <= attemptsMax, `${requests.length} attempts`);
  });
}

test("getToken_thatHangsOrFails_endsTheCall", async (context) => {
  let getToken = never;
  const { locks, requests, outcomeOf } = setUp(context, [success], { getToken: () => getToken() });
  assert.equal((await outcomeOf(locks.setLock(LOCK))).errorCode, -14009);
  getToken = () => Promise.reject("no provider");
  assert.deepEqual([await outcomeOf(locks.getLock(LOCK)), requests], ["no provider", []]);
});

test("signal_stopsTheCall_andKeepsNoListener", async (context) => {
  const { locks, requests, outcomeOf } = setUp(context, [never]);
  const controller = new AbortController();
  const { signal } = controller;
  setTimeout(() => controller.abort("enough"), 1000);
  assert.equal(await outcomeOf(locks.setLock({ ...LOCK, signal })), "enough");
  assert.equal(await outcomeOf(locks.setLock({ ...LOCK, signal })), "enough");
  assert.deepEqual([requests.length, getEventListeners(signal, "abort")], [1, []]);
});

test("argumentThatWouldGetLostOrChanged_isRefused", async (context) => {
  const { locks, requests } = setUp(context, [success]);
  for (const [call, options, message] of [
    ["listLocks", undefined, /'channel' must be/],
    ["removeLock", { channel: "c" }, /'lockName' must be/],
    ["removeLock", { ...LOCK, fencingToken: undefined }, /'fencingToken' is undefined/],
    ["revokeLock", { ...LOCK, owner: null }, /'owner' is null/],
    ["removeFromStorage", { channel: "c", data: undefined }, /'data' is undefined/],
    ["writeStorage", { channel: "c", data: [], ticket: undefined }, /'ticket' is undefined/],
    ["writeStorage", { channel: "c", data: [], majorRevision: NaN }, /'majorRevision' is NaN/],
    ["writeStorage", { channel: "c", data: [{ key: "k", value: "", revision: NaN }] }, /not finite/],
    ["listLocks", { channel: "c", name: [] }, /must not be empty/],
    ["getLock", { ...LOCK, lockName: "cut \ud83d" }, /'lockName' cannot be/],
    ["setLock", { ...LOCK, idempotencyKey: "😀" }, /printable ASCII/],
  ])
    await assert.rejects(locks[call](options), { name: "TypeError", message });
  assert.deepEqual(requests, []);
  await assert.rejects(createBackend({}).getLock(LOCK), /needs the option 'url'/);
  for (const options of [{ timeoutMs: 0 }, { timeoutMs: 1e6 }, { userId: undefined }, { getToken: undefined }])
    assert.throws(() => createBackend({ url: "http://one", ...options }), TypeError);
});
