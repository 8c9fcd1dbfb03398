// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { arrive } from "../../main/js/elements/arrival.js";
import { createLedger } from "../../main/js/elements/ledger.js";
import { ALL_MODES, simulateForms } from "./simulation/simulated-forms.js";
import { SEEDS_REACH_RARE_CASES, fixedSeeds, forEachSeed } from "./support/seeds.js";

const SEEDS = { quick: 2, full: 10, deep: 200 };

for (const modes of ALL_MODES) test(`twoUsers_loseNoWord_${JSON.stringify(modes)}`, async () => {
  const reached = new Set();
  await forEachSeed(SEEDS, (seed) => simulateForms(seed, modes).forEach((each) => reached.add(each)));
  if (SEEDS_REACH_RARE_CASES) assert.deepEqual([...reached].sort(), ["automatic reload", "cached page", "early typing", "use"]);
});

const inArrival = (change) => ({ arrive: (...all) => ({ ...arrive(...all), ...change }) });
const inLedger = (change) => ({
  createLedger(...all) {
    const ledger = createLedger(...all);
    return { ...ledger, ...change(ledger) };
  },
});
const mistaking = (cause) =>
  inLedger(({ observe }) => ({ observe: (reading, find) => observe(reading, () => (find() === cause ? "user" : find())) }));

for (const [name, oracle, defect] of [
  ["restoredValuesAreTrusted", /noStoredWordIsRemoved/, inArrival({ mayHaveOldValues: false })],
  ["everyDraftCanBeUsed", /noStoredWordIsRemoved/,
    inLedger(({ review }) => ({ review: () => review().map((verdict) => ({ ...verdict, canUse: true })) }))],
  ["aSubmissionCountsAsSaved", /noTypedWordIsLost/,
    inLedger(({ submit, confirm }) => ({ submit: (id, contains) => (submit(id, contains), confirm(id)) }))],
  ["useMakesNoDraft", /noTypedWordIsLost/, mistaking("use")],
  ["scriptsCountAsTheUser", /noUntouchedFieldIsOffered/, mistaking("script")],
]) test(`oracles_detectThat_${name}`, () => {
  const isDetected = (seed) => ALL_MODES.some((modes) => {
    try {
      return !simulateForms(seed, modes, defect);
    } catch ({ message }) {
      return oracle.test(message);
    }
  });
  assert.ok(fixedSeeds(SEEDS).some(isDetected));
});
