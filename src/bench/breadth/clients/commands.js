// SPDX-License-Identifier: Apache-2.0
/**
 * The operations through the command line. Each call starts a JVM.
 * @format
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";

/**
 * @param {string} jar
 * @param {string} socketUrl
 * @param {string} managementUrl
 * @returns {import("./agent.js").Operations}
 */
export function commandOperations(jar, socketUrl, managementUrl) {
  const java = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", jar];
  /** @param {string[]} words */
  const run = async (...words) => (await promisify(execFile)("java", [...java, ...words], { maxBuffer: Infinity })).stdout;
  /** @param {string[]} words */
  const manage = (...words) => run(...words, `--url=${managementUrl}`);
  /** @param {string[]} words */
  const read = async (...words) => JSON.parse(await manage(...words, "--json"));
  /** @param {string} text */
  const numberIn = (text) => Number(text.match(/(\d+) (locks|channels)/)?.[1]);
  /** @param {{ channel: string, lockName: string }} lock */
  const nameOf = ({ channel, lockName }) => [channel, lockName].map((name) => name.replaceAll("/", "\\/")).join("/");
  const most = "--most=1000000";

  return {
    withLock: async (call) => Number(await run("exec", `--url=${socketUrl}`, nameOf(call), "printenv", "RTM_FENCING_TOKEN")),
    revokeLock: async (call) => (await read("locks", "revoke", nameOf(call))).owner,
    getLock: async (call) => (await read("locks", "show", nameOf(call))).lock.owner,
    getLocks: async ({ channel }) => (await read("locks", "list", most, `--channel=${channel}`)).locks.length,
    removeChannel: async ({ channel }) => numberIn(await manage("channels", "remove", channel)),
    listLocks: async ({ match }) => (await read("locks", "list", most, `--match=${match}`)).locks.length,
    listChannels: async ({ match }) => (await read("channels", "list", most, `--match=${match}`)).channels.length,
    listUsers: async () => (await read("users", "list", "--sort=locks", "--most=1")).users[0].locks,
    pruneLocks: async ({ match }) => numberIn(await manage("locks", "prune", "--unused-for=1s", "--yes", match)),
    pruneChannels: async ({ match }) => numberIn(await manage("channels", "prune", "--unused-for=1s", "--yes", match)),
  };
}
