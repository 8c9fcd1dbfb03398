// SPDX-License-Identifier: Apache-2.0
/**
 * Starts processes that end with the benchmark, and reads their CPU time from Linux.
 * @format
 */
import { spawn } from "node:child_process";
import { existsSync, readFileSync, readdirSync } from "node:fs";

/** The JVM's compilers, and the thread of its serial collector. They work for earlier calls as much as for the measured ones. */
const BACKGROUND_THREAD = /CompilerThre|VM Thread|Sweeper/;
const MS_PER_TICK = 10;

/** @type {Set<number>} */
const groups = new Set();
process.on("exit", () => groups.forEach((group) => process.kill(-group, "SIGKILL")));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

/**
 * Starts a process in a group of its own. If it ends, so does the benchmark.
 * @param {string[]} command
 * @param {Record<string, string>} [settings]
 */
export function start([program, ...words], settings = {}) {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("RTM_"));
  const child = spawn(program, words, { detached: true, env: { ...Object.fromEntries(inherited), ...settings } });
  const { pid } = child;
  if (!pid) throw new Error(`${program} could not be started`);
  groups.add(pid);
  let lastWords = "";
  child.stderr.on("data", (text) => (lastWords = (lastWords + text).slice(-4000)));
  child.on("exit", (status) => {
    groups.delete(pid);
    console.error(`${program} has ended with status ${status}:\n${lastWords}`);
    process.exit(1);
  });
  return { pid, stdout: child.stdout };
}

/**
 * Returns a function that gives the milliseconds of CPU time that a process group has used since this call.
 * @param {number} group
 */
export function startCpuClock(group) {
  const before = cpuTimes(group);
  return () => [...cpuTimes(group)].reduce((sum, [id, ms]) => sum + ms - (before.get(id) ?? 0), 0);
}

/** Of each thread, and of each process's ended children. @param {number} group */
function cpuTimes(group) {
  /** @type {Map<string, number>} */
  const times = new Map();
  for (const pid of readdirSync("/proc").filter(Number)) {
    const stat = read(`/proc/${pid}/stat`);
    const afterName = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    if (Number(afterName[2]) !== group || !existsSync(`/proc/${pid}/task`)) continue;
    times.set(`children of ${pid}`, (Number(afterName[13]) + Number(afterName[14])) * MS_PER_TICK);
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const folder = `/proc/${pid}/task/${thread}`;
      const nanos = parseInt(read(`${folder}/schedstat`));
      if (nanos && !BACKGROUND_THREAD.test(read(`${folder}/comm`))) times.set(thread, nanos / 1e6);
    }
  }
  return times;
}

/** Empty if the process or thread has ended. @param {string} file */
function read(file) {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
}
