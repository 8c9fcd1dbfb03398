// SPDX-License-Identifier: Apache-2.0
/**
 * The rows of the policy's table, and what holds after any sequence of logins and losses.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { afterLogin, afterLoss, afterOpen, atSpareUrl, emptyHistory } from "../../main/js/transport/reconnect-policy.js";
import { mulberry32 } from "./support/random.js";
import { forEachSeed } from "./support/seeds.js";

const URLS = ["a", "b", "c", "d"];
const SUSPEND_MS = 30_000;
const at = (now, random = () => 1, urls = URLS) => ({ urls, suspendAfterMs: SUSPEND_MS, now, random });
const lossOf = (fields) => ({ isUrgent: false, isLoginPartial: false, spreadMs: 0, ...fields });

const NEW = emptyHistory(0);
const LOGGED_IN = afterLogin(NEW, "b", at(0));
const FAILING = { ...NEW, failures: 9, failingSince: 0 };

/** The name, the history, the time, the loss, and then the shortest and longest delay, and the possible URLs. */
const ROWS = [
  ["oldToken", LOGGED_IN, 10, { code: 4401, token: "old" }, [0, 0], "acd"],
  ["freshToken", NEW, 10, { code: 4401, token: "fresh" }, [0, 500], "b"],
  ["stoppingNode", LOGGED_IN, 10, { code: 1001 }, [0, 0], "acd"],
  ["stoppingNodeBeforeTheLogin", NEW, 10, { code: 1001 }, [0, 500], "b"],
  ["shardIsBack", LOGGED_IN, 10, { code: 1013, isLoginPartial: true }, [0, 0], "b"],
  ["deadNodeOfAnUrgentClient", LOGGED_IN, 1001, { code: 1006, isUrgent: true }, [0, 0], "acd"],
  ["deadNode", LOGGED_IN, 1001, { code: 1006 }, [500, 1000], "acd"],
  ["deadNodeWithManyClients", LOGGED_IN, 1001, { code: 1006, spreadMs: 8000 }, [4000, 8000], "acd"],
  ["connectionThatWasNotSteady", LOGGED_IN, 1000, { code: 1006, isUrgent: true }, [0, 500], "acd"],
  ["overload", LOGGED_IN, 10, { code: 1013 }, [0, 8000], "acd"],
  ["overloadAfterAnEarlierPartialLogin", NEW, 10, { code: 1013, isLoginPartial: true }, [0, 8000], "b"],
  ["overloadOfAnUrgentClient", LOGGED_IN, 10, { code: 1013, isUrgent: true }, [0, 2000], "acd"],
  ["ignoredRateLimitOfAnUrgentClient", LOGGED_IN, 10, { code: 4429, isUrgent: true }, [0, 8000], "acd"],
  ["manyFailures", FAILING, 5000, { code: 1006 }, [0, 10_000], "b"],
  ["outage", FAILING, 5001, { code: 1006 }, [1000, 10_000], "b"],
  ["outageAfterTheAppAskedAgain", afterOpen(FAILING, 5001), 5001, { code: 1006 }, [1000, 1000], "b"],
];

for (const [name, history, now, loss, delays, urls] of ROWS) {
  test(`${name}_hasItsDelayAndUrl`, () => {
    const results = [0, 0.5, 1].map((chance) =>
      afterLoss(
        history,
        lossOf(loss),
        at(now, () => chance),
      ),
    );
    assert.deepEqual([results[0].delayMs, results[2].delayMs], delays);
    assert.deepEqual(new Set(results.map((each) => URLS[each.history.urlIndex])), new Set(urls));
    assert.equal(results[0].state, "DISCONNECTED");
    assert.equal(results[0].yields, name === "deadNode" || name === "deadNodeWithManyClients");
  });
}

test("permanentRefusal_fails", () => {
  for (const loss of [{ code: 4400 }, { code: 4403 }, { code: 4409 }, { code: 4401, token: "none" }])
    assert.equal(afterLoss(LOGGED_IN, lossOf(loss), at(10)).state, "FAILED");
});

test("backoff_doubles_untilALogin", () => {
  let history = NEW;
  const fail = () => {
    const next = afterLoss(history, lossOf({ code: 4000 }), at(0));
    history = next.history;
    return next.delayMs;
  };
  assert.deepEqual(Array.from({ length: 7 }, fail), [500, 1000, 2000, 4000, 8000, 10_000, 10_000]);
  history = afterLogin(history, "a", at(0));
  assert.equal(fail(), 500);
});

test("anyHistory_keepsTheLimitsOfTheProtocol", () =>
  forEachSeed({ quick: 20, full: 500 }, (seed) => {
    const random = mulberry32(seed);
    const pick = (...values) => values[Math.floor(random() * values.length)];
    const urls = pick(["a"], ["a", "b"], ["a", "b", "a"], URLS);
    let [history, now, offlineSince, isLoggedIn] = [NEW, 0, 0, false];
    for (let step = 0; step < 200; step++) {
      now += pick(0, 300, 2000, 20_000);
      const setting = at(now, random, urls);
      const url = urls[Object.freeze(history).urlIndex];
      const leavesUrl = (next) => urls.length === 1 || urls[next.urlIndex] !== url;
      if (!isLoggedIn && random() < 0.3) {
        [history, isLoggedIn] = [afterLogin(history, url, setting), true];
        assert.ok(leavesUrl(atSpareUrl(history, setting)), "a spare goes to another node");
        continue;
      }
      const [code, token] = [pick(1000, 1001, 1006, 1013, 4000, 4401, 4408, 4429), pick("old", "fresh")];
      const loss = { code, token, isUrgent: pick(true, false), isLoginPartial: pick(true, false), spreadMs: pick(0, 15_000) };
      const next = afterLoss(history, loss, setting);
      if (isLoggedIn) offlineSince = now;
      assert.equal(next.state, now - offlineSince < SUSPEND_MS ? "DISCONNECTED" : "SUSPENDED");
      assert.ok(next.delayMs >= 0 && next.delayMs <= (next.yields ? 15_000 : 10_000), "every delay is bounded");
      if (loss.isUrgent && code !== 4429) assert.ok(next.delayMs <= 2000, "an owner returns within its ttl");
      if (!isLoggedIn && !(code === 4401 && token === "old")) assert.ok(next.delayMs > 0, "failed attempts do not spin");
      if (isLoggedIn && !(code === 1013 && loss.isLoginPartial)) assert.ok(leavesUrl(next.history), "a lost node is not tried first");
      assert.ok(urls[next.history.urlIndex]);
      [history, isLoggedIn] = [next.history, false];
    }
  }));
