// SPDX-License-Identifier: Apache-2.0
/** The rows of the table in retry-policy.js, and its limits. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as policy from "../../main/js/handle/retry-policy.js";

const { NO_FAILURES } = policy;
const NOW = 5000;
const HOLDING = { now: NOW, lock: "holding", can: {} };
const FIRST_LOAD = { ...HOLDING, lock: "loading" };
const NEAR_THE_END = { ...HOLDING, leaving: "soon" };
const LAST_SAVE = { ...HOLDING, leaving: "now" };

const errorOf = (status) => Object.assign(new Error(`status ${status}`), { status });
const loadFails = (status) => ({ error: errorOf(status), isSave: false, isLatestEdit: false });
const saveFails = (status, isLatestEdit = true) => ({ error: errorOf(status), isSave: true, isLatestEdit });
const times = (count, failure) => Array(count).fill(failure);

/** The `Retry` after each of these failures. */
function retriesAfter(failures, situation) {
  let retry = NO_FAILURES;
  return failures.map((failure, i) => {
    retry = policy.afterFailure(retry, { ...failure, previousError: failures[i - 1]?.error }, situation);
    return retry;
  });
}

/** The name, the situation, a series of failures, and the pause after each in seconds. */
const PAUSES = [
  ["unavailableBackend", HOLDING, times(7, saveFails(503)), [1, 2, 4, 8, 16, 30, 30]],
  ["refusedSave", HOLDING, times(3, saveFails(403)), [1, 2, 4]],
  ["laterLoad", HOLDING, times(4, loadFails(422)), [1, 2, 4, 8]],
  ["firstLoad", FIRST_LOAD, times(4, loadFails(503)), [1, 2, 4, 4]],
  ["lastSave", LAST_SAVE, times(4, saveFails(503)), [1, 2, 4, 4]],
  ["invalidValue", HOLDING, [saveFails(422), saveFails(413), saveFails(422)], [30, 60, 120]],
  ["invalidValueAfterAnOutage", HOLDING, [...times(2, saveFails(503)), saveFails(422)], [1, 2, 30]],
  ["invalidValueThatIsAlreadyCorrected", HOLDING, [saveFails(422, false)], [1]],
  ["invalidValueNearTheEndOfTheGrant", NEAR_THE_END, times(4, saveFails(422)), [1, 2, 4, 8]],
];

for (const [name, situation, failures, seconds] of PAUSES) {
  test(`${name}_hasItsPauses`, () => {
    const pauses = retriesAfter(failures, situation).map(({ at }) => (at - NOW) / 1000);
    assert.deepEqual(pauses, seconds);
  });
}

test("lastSave_endsWithTheThirdPermanentFailure", () => {
  const retries = retriesAfter(
    [403, 503, 403, 503, 403].map((status) => saveFails(status)),
    LAST_SAVE,
  );
  assert.deepEqual(retries.map(policy.hasTriesLeft), [true, true, true, true, false]);
});

const [, TWICE_REFUSED, THRICE_REFUSED] = retriesAfter(times(3, saveFails(403)), HOLDING);
const DEADLINE = policy.deadlineFrom(NOW);
const REPEATABLE = { can: { repeat: true } };

/** The name, the function, its arguments, and the result. */
const DECISIONS = [
  ["firstLoad_isRetriedFor30Seconds", policy.retriesLoad, [errorOf(503), DEADLINE, NOW + 29_999], true],
  ["firstLoad_endsAtItsDeadline", policy.retriesLoad, [errorOf(503), DEADLINE, NOW + 30_000], false],
  ["firstLoad_endsWithARefusal", policy.retriesLoad, [errorOf(403), DEADLINE, NOW], false],
  ["laterLoad_isRetriedAfterARefusal", policy.retriesLoad, [errorOf(403), undefined, NOW], true],
  ["staleVersion_isRetriedAtOnce", policy.afterStaleVersion, [TWICE_REFUSED], { ...NO_FAILURES, isRepeat: true }],
  ["staleVersion_isRetriedOnlyOnce", policy.afterStaleVersion, [{ ...NO_FAILURES, isRepeat: true }], undefined],
  ["newVersion_startsTheCountAgain", policy.afterLoad, [THRICE_REFUSED, false, false], NO_FAILURES],
  ["sameVersion_keepsTheCount", policy.afterLoad, [TWICE_REFUSED, true, false], TWICE_REFUSED],
  ["writeOfThePage_renewsTheTries", policy.afterLoad, [TWICE_REFUSED, true, true], { ...TWICE_REFUSED, triesLeft: 3 }],
  ["writeOfThePage_renewsNothingAfterThreeFailures", policy.afterLoad, [THRICE_REFUSED, true, true], THRICE_REFUSED],
  ["correction_endsThePause", policy.afterEdit, [TWICE_REFUSED, errorOf(422), NOW], NO_FAILURES],
  ["editDuringAnOutage_keepsThePause", policy.afterEdit, [TWICE_REFUSED, errorOf(503), NOW], TWICE_REFUSED],
  ["timeout_doublesTheLimit", policy.limitAfterTimeout, [30_000, HOLDING], 60_000],
  ["repeatableLastSave_hasAShortLimit", policy.limitOf, [30_000, { ...LAST_SAVE, ...REPEATABLE }], 12_000],
  ["otherLastSave_hasTheUsualLimit", policy.limitOf, [30_000, LAST_SAVE], 30_000],
  ["keepalive_isResent", policy.resendsAtOnce, [{ keepalive: true }], true],
  ["abortedRequest_isNotResent", policy.resendsAtOnce, [{ keepalive: true, signal: AbortSignal.abort() }], false],
  ["ordinaryRequest_isNotResent", policy.resendsAtOnce, [{}], false],
  ["preview_isRetriedAfterTwoSeconds", policy.previewPauseMs, [errorOf(503), 0], 2000],
  ["preview_pausesForAtMost30Seconds", policy.previewPauseMs, [errorOf(503), 4], 30_000],
  ["refusedPreview_isNotRetried", policy.previewPauseMs, [errorOf(403), 0], undefined],
];

for (const [name, decide, args, result] of DECISIONS) {
  test(name, () => assert.deepEqual(decide(...args), result));
}
