// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the code of the SDK that never ran, from the counts that V8 keeps for each block: a function, a branch, or an operand of `&&`,
 * `||` or `??`. The usual tools cannot do this, because sdk-modules.js compiles changed copies of each file. Those copies keep all lines
 * and change only their beginnings, so a position is counted from the end of its line.
 * @format
 */
import { readdirSync } from "node:fs";
import { Session } from "node:inspector";
import { join } from "node:path";
import { SDK, sourceOf } from "../support/sdk-modules.js";

const EXCERPT_CHARS = 90;

/** Returns a function that gives the offset in the file for an offset in its copy. */
function offsetsIn(file, copy) {
  const offsets = [];
  const copiedLines = copy.split("\n");
  let lineStart = 0;
  for (const [row, line] of file.split("\n").entries()) {
    const shift = line.length - copiedLines[row].length;
    for (let column = 0; column <= copiedLines[row].length; column++) offsets.push(lineStart + Math.max(0, column + shift));
    lineStart += line.length + 1;
  }
  return (offset) => offsets[offset] ?? file.length;
}

/** @param {{ source: string, ranges: object[] }[]} copies each with V8's ranges, of which the inner ones come later */
function blocksOf(name, copies) {
  const file = sourceOf(name);
  const hasRun = new Uint8Array(file.length);
  const starts = new Set(copies.length ? [] : [0]);
  for (const { source, ranges } of copies) {
    const offsetOf = offsetsIn(file, source);
    const hasRunInCopy = new Uint8Array(file.length);
    for (const { startOffset, endOffset, count } of ranges) {
      const start = offsetOf(startOffset);
      const end = offsetOf(endOffset);
      hasRunInCopy.fill(Math.sign(count), start, end);
      const codeStart = file.slice(start, end).search(/[^\s;)}]/);
      if (codeStart >= 0) starts.add(start + codeStart);
    }
    hasRunInCopy.forEach((flag, offset) => (hasRun[offset] ||= flag));
  }
  const describe = (start) => {
    const row = file.slice(0, start).split("\n").length;
    return `  ${name}:${row}: ${file.slice(start, start + EXCERPT_CHARS).split("\n")[0]}`;
  };
  const missed = [...starts].filter((start) => !hasRun[start]).sort((a, b) => a - b);
  return { count: starts.size, missed: missed.map(describe) };
}

/** Returns a function that gives the report. @param {string[]} folders of the SDK */
export function startCoverage(folders) {
  const session = new Session();
  session.connect();
  function call(method, parameters) {
    let answer;
    session.post(method, parameters, (error, result) => (answer = { error, result }));
    if (answer.error) throw answer.error;
    return answer.result;
  }
  call("Profiler.enable");
  call("Profiler.startPreciseCoverage", { callCount: true, detailed: true });

  function reportOn(folder, scripts) {
    const names = readdirSync(join(SDK, folder), { recursive: true }).filter((name) => name.endsWith(".js"));
    const copyOf = ({ scriptId, functions }) => ({
      source: call("Debugger.getScriptSource", { scriptId }).scriptSource,
      ranges: functions.flatMap(({ ranges }) => ranges),
    });
    const files = names.sort().map((each) => {
      const name = join(folder, each);
      return blocksOf(name, scripts.filter(({ url }) => url.endsWith(join(SDK, name))).map(copyOf));
    });
    const count = files.reduce((sum, file) => sum + file.count, 0);
    const missed = files.flatMap((file) => file.missed);
    return [`${folder}: the seeds reach ${count - missed.length} of ${count} blocks`, ...missed].join("\n");
  }

  return () => {
    const { result: scripts } = call("Profiler.takePreciseCoverage");
    call("Debugger.enable");
    return folders.map((folder) => reportOn(folder, scripts)).join("\n");
  };
}
