// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the work of the SDK's client without a clock, as the number of functions and rounds of loops that it runs. It adds a counter
 * to each module that is loaded after this one. The engine's own counters would not do, because optimized code skips them.
 * @format
 */
import { registerHooks } from "node:module";
import { parse } from "acorn";

const CLIENT = /main\/js\/(?!testing)/;
const FUNCTION_OR_LOOP = /Function|^(For|While|DoWhile)/;
const COUNT = "stepCounter.steps++";

const counter = (globalThis.stepCounter = { steps: 0 });

/** Yields what to insert where, for a node of the syntax tree and all below it. */
function* insertionsIn(node) {
  if (typeof node !== "object" || !node) return;
  const body = FUNCTION_OR_LOOP.test(node.type) && node.body;
  const [before, after] = node.expression ? [`(${COUNT}, `, ")"] : [`{ ${COUNT}; `, "}"];
  if (body) yield [body.start, before];
  for (const child of Object.values(node)) yield* insertionsIn(child);
  if (body) yield [body.end, after];
}

function withCounter(source) {
  const tree = parse(source, { ecmaVersion: "latest", sourceType: "module" });
  const insertions = [...insertionsIn(tree)].sort(([a], [b]) => a - b);
  return insertions.reduceRight((text, [at, inserted]) => text.slice(0, at) + inserted + text.slice(at), source);
}

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    return CLIENT.test(url) ? { ...loaded, source: withCounter(loaded.source.toString()) } : loaded;
  },
});

/** The number of steps since the previous call. */
export function takeSteps() {
  const { steps } = counter;
  counter.steps = 0;
  return steps;
}
