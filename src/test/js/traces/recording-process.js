// SPDX-License-Identifier: Apache-2.0
/** One side of compare.js. It answers each message `{ method, args }`. Its arguments are the folders whose coverage it measures. @format */
import { createHash } from "node:crypto";
import { startCoverage } from "./coverage.js";

const folders = process.argv.slice(2);
const coverage = folders.length ? startCoverage(folders) : undefined;

async function load() {
  const { loadSubjects, traceOf } = await import("./recording.js");
  const subjects = await loadSubjects();
  function lines(name, seed) {
    if (!subjects[name]) throw new Error(`There is no subject "${name}". Choose from: ${Object.keys(subjects).join(", ")}`);
    return traceOf(subjects[name], seed);
  }
  async function summary(name, seed) {
    const trace = await lines(name, seed);
    const hash = createHash("sha1");
    for (const line of trace) hash.update(`${line}\n`);
    return { hash: hash.digest("hex"), lineCount: trace.length, failure: trace.at(-1).match(/^\S+ fails with (.*)/)?.[1] };
  }
  return { subjects: () => Object.keys(subjects), lines, summary, coverage };
}

// The SDK is loaded after the coverage has started, because V8 counts blocks only in functions that it compiles from then on.
const methods = load();
process.on("message", async ({ method, args }) => {
  try {
    process.send(await (await methods)[method](...args));
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
});
