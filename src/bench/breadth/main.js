// SPDX-License-Identifier: Apache-2.0
/**
 * The benchmark of breadth: every operation through every interface, at two sizes. See ../README.md.
 * @format
 */
import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { createFixture } from "./fixture.js";
import { INTERFACES, startClient } from "./interfaces.js";
import { startNode } from "./node.js";
import { startCpuClock } from "./processes.js";
import { SCENARIOS } from "./scenarios.js";
import { table } from "./table.js";
/** @import { Calls, Scenario, Trigger } from "./scenarios.js" */
/** @import { Reading, Result, Row } from "./table.js" */
/** @typedef {Awaited<ReturnType<typeof startClient>>} Client */

const GROWTH = 10;

const { values: options } = parseArgs({
  options: {
    jar: { type: "string", default: "target/rtm-locks.jar" },
    only: { type: "string" },
    interfaces: { type: "string" },
    size: { type: "string" },
    rounds: { type: "string", default: "2" },
    minutes: { type: "string", default: "5" },
    seed: { type: "string", default: "1" },
  },
});

/** @param {string | undefined} list @param {string[]} known */
function choose(list, known) {
  const chosen = list?.split(",") ?? known;
  for (const name of chosen) assert.ok(known.includes(name), `"${name}" is not one of ${known.join(", ")}`);
  return chosen;
}

/** @param {string} text */
function count(text) {
  assert.match(text, /^[1-9]\d*$/, `"${text}" is not a positive whole number`);
  return Number(text);
}

const scenarioNames = choose(
  options.only,
  SCENARIOS.map(({ name }) => name),
);
const interfaceNames = choose(options.interfaces, INTERFACES);
const rounds = count(options.rounds);
const chosenSize = options.size === undefined ? undefined : count(options.size);

/** @type {Row[]} */
const rows = [];

/** @param {string} [problem] */
function finish(problem) {
  const isComplete = !problem && rows.every((row) => !("failure" in row));
  process.stdout.write(`${table(rows)}\n${problem ?? ""}\n`, () => process.exit(isComplete ? 0 : 1));
}
setTimeout(finish, count(options.minutes) * 60_000, "The time is up, and rows are missing. Pass more --minutes.");

const node = await startNode(options.jar);
const fixture = await createFixture(node.socketUrl, options.seed);

/** @param {Client} client @param {Trigger} [trigger] @returns {Promise<Reading>} */
async function measureBatch(client, trigger) {
  const heapBytes = await client.ask({ step: "heap" });
  if (trigger) await client.ask({ step: "start" });
  await trigger?.isReady?.();
  const allocationMeter = await node.startAllocationMeter();
  const [clientClock, nodeClock] = [startCpuClock(client.pid), startCpuClock(node.pid)];
  const [wireBytes, startMs] = [client.bytes(), performance.now()];

  await Promise.all([client.ask({ step: "finish" }), trigger?.fire()]);

  return {
    wallMs: performance.now() - startMs,
    wireKb: (client.bytes() - wireBytes) / 1000,
    nodeMs: nodeClock(),
    clientMs: clientClock(),
    allocatedKb: (await allocationMeter()) / 1000,
    keptKb: ((await client.ask({ step: "heap" })) - heapBytes) / 1000,
  };
}

/** @param {Scenario} scenario @param {Client} client @param {number} size @returns {Promise<Result>} */
async function runTrial(scenario, client, size) {
  /** @type {Reading | undefined} */
  let reading;

  /** @param {string} operation @param {Calls} calls */
  async function prepare(operation, calls) {
    await client.ask({ step: "load", operation, calls });
    await client.ask({ step: "finish" });
  }

  /** @param {Calls} calls @param {Trigger} [trigger] */
  async function measure(calls, trigger) {
    await client.ask({ step: "load", operation: scenario.operation, calls, callsAtOnce: scenario.callsAtOnce });
    reading = await measureBatch(client, trigger);
    const results = await client.ask({ step: "results" });
    assert.equal(results.length, calls.length);
    return results;
  }

  /** @template T @param {T[]} calls */
  const some = (calls) => (client.name === "command" ? calls.slice(0, 1) : calls);
  const work = await scenario.run({ size, fixture, some, prepare, measure }).finally(fixture.clear);
  assert.ok(reading);
  return { ...reading, work };
}

/** The lower median of each figure. @param {Result[]} results */
function median(results) {
  const middle = { ...results[0] };
  for (const key of /** @type {(keyof Result)[]} */ (Object.keys(middle))) {
    middle[key] = results.map((result) => result[key]).sort((a, b) => a - b)[(results.length - 1) >> 1];
  }
  return middle;
}

/** @param {Scenario} scenario @param {Client} client @returns {Promise<Row>} */
async function runRow(scenario, client) {
  const size = chosenSize ?? scenario.size;
  const label = { name: scenario.name, client: client.name, size: `${GROWTH * size} ${scenario.unit}` };
  const [large, usual] = /** @type {Result[][]} */ ([[], []]);
  try {
    // A command starts a new JVM each time, so repeating it warms nothing up.
    for (let round = 0; round < (client.name === "command" ? 1 : rounds); round++) {
      large.push(await runTrial(scenario, client, GROWTH * size));
      usual.push(await runTrial(scenario, client, size));
    }
    return { ...label, usual: median(usual), large: median(large) };
  } catch (error) {
    return { ...label, failure: String(error) };
  }
}

const clients = await Promise.all(interfaceNames.map(async (name) => startClient(name, await node.openRelay(), options.jar)));
for (const scenario of SCENARIOS.filter(({ name }) => scenarioNames.includes(name))) {
  console.error(`${Math.round(process.uptime())} s: ${scenario.name}`);
  for (const client of clients) {
    const operations = await client.ask({ step: "operations" });
    if (operations.includes(scenario.needs ?? scenario.operation)) rows.push(await runRow(scenario, client));
  }
}
finish();
