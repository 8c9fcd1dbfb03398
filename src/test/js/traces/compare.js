// SPDX-License-Identifier: Apache-2.0
/**
 * Shows that a change of the SDK alters nothing: it runs the same seeds on the SDK of two commits, and compares their traces. The
 * generators are those of the working tree, on both sides.
 * @format
 */
import { execFileSync, fork } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const USAGE = `Usage: node src/test/js/traces/compare.js [OPTION...] BASE [COMMIT...]
Compares each COMMIT, or else the working tree, with BASE.
  --seeds N          the number of fresh seeds for each subject (default: 20)
  --seed=N           only this seed
  --subject NAME     only this export of traces/subjects; may be repeated
  --coverage FOLDER  lists the code in this folder of the SDK that no seed has reached; may be repeated`;

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const SDK_FILES = ["package.json", "src/main/js"];
const TESTS = "src/test/js";
const LINES_BEFORE = 12;
const CHARS_AROUND = 150;

const scratch = mkdtempSync(join(tmpdir(), "rtm-locks-traces-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

/** A process that has the SDK of one commit, or of the working tree. It answers as recording-process.js describes. */
function startSide(commit) {
  const folder = mkdtempSync(join(scratch, "side-"));
  const copy = (path) => cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  if (commit) {
    const input = execFileSync("git", ["archive", commit, ...SDK_FILES], { cwd: ROOT, maxBuffer: Infinity });
    execFileSync("tar", ["-x", "-C", folder], { input });
  } else SDK_FILES.forEach(copy);
  copy(TESTS);
  const name = commit ?? "the working tree";
  const child = fork(join(folder, TESTS, "traces/recording-process.js"), options.coverage);
  child.on("exit", (code) => code !== 0 && fail(`The process for ${name} has failed.`));
  async function ask(method, ...args) {
    child.send({ method, args });
    const [answer] = await once(child, "message");
    return answer;
  }
  return { name, ask, stop: () => child.disconnect() };
}

function fail(message) {
  console.error(message);
  process.exit(2);
}

async function printFirstDifference(sides, subject, seed) {
  const [before, after] = await Promise.all(sides.map((side) => side.ask("lines", subject, seed)));
  const row = before.findIndex((line, i) => line !== after[i]);
  const lines = [before[row] ?? "", after[row] ?? ""];
  const column = lines[0].split("").findIndex((char, i) => char !== lines[1][i]);
  const excerpt = (line) => line.slice(Math.max(0, column - CHARS_AROUND), Math.max(0, column) + CHARS_AROUND);
  console.log(`${sides[1].name} differs in line ${row + 1} of ${subject}, after:`);
  for (const line of before.slice(Math.max(0, row - LINES_BEFORE), row)) console.log(`  ${line.slice(0, 2 * CHARS_AROUND)}`);
  console.log(`- ${excerpt(lines[0])}\n+ ${excerpt(lines[1])}`);
  console.log(`node ${relative(".", process.argv[1])} --subject ${subject} --seed=${seed} ${commits.join(" ")}`);
}

/** Stops at the first difference, and returns whether there was none. */
async function compare(base, others, subject) {
  const sides = [base, ...others];
  const freshSeeds = Array.from({ length: Number(options.seeds) }, () => randomInt(-(2 ** 31), 2 ** 31));
  const seeds = options.seed ? [Number(options.seed)] : freshSeeds;
  const failures = [];
  let lineCount = 0;
  for (const seed of seeds) {
    const [expected, ...actual] = await Promise.all(sides.map((side) => side.ask("summary", subject, seed)));
    const different = others.find((_, i) => actual[i].hash !== expected.hash);
    if (different) {
      await printFirstDifference([base, different], subject, seed);
      return false;
    }
    lineCount += expected.lineCount;
    if (expected.failure) failures.push(`  Seed ${seed} ends early on both sides: ${expected.failure}`);
  }
  console.log([`${subject}: equal for ${seeds.length} seeds, with ${lineCount} lines`, ...failures].join("\n"));
  return true;
}

function readArguments() {
  const list = { type: "string", multiple: true, default: [] };
  const options = { seeds: { type: "string", default: "20" }, seed: { type: "string" }, subject: list, coverage: list };
  try {
    const parsed = parseArgs({ options, allowPositionals: true });
    return parsed.positionals.length && Number(parsed.values.seeds) >= 1 ? parsed : fail(USAGE);
  } catch (error) {
    return fail(`${error.message}\n${USAGE}`);
  }
}

const { values: options, positionals: commits } = readArguments();
const [base, ...others] = (commits.length > 1 ? commits : [...commits, undefined]).map(startSide);
const subjects = options.subject.length ? options.subject : await base.ask("subjects");
for (const subject of subjects) if (!(await compare(base, others, subject))) process.exitCode = 1;
if (options.coverage.length) console.log(await others.at(-1).ask("coverage"));
for (const side of [base, ...others]) side.stop();
