// SPDX-License-Identifier: Apache-2.0
/**
 * The node under test, and what can be read from it.
 * @format
 */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { createInterface } from "node:readline";
import { start } from "./processes.js";

/** The serial collector and small allocation buffers make a JVM's figures of memory exact to a few kilobytes. */
export const JAVA = ["java", "-Xms1g", "-Xmx1g", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-XX:TLABSize=16k", "-XX:-ResizeTLAB"];
const ALLOCATION = /^(?:jvm_gc_memory_allocated_bytes_total|jvm_memory_used_bytes\{.*Eden).* (\S+)$/gm;
/** Far more than the node allocates for one reading, and far less than a collection frees. */
const READING_BYTES_MAX = 100e6;

/**
 * Pruning takes what has been unused for a second. For a channel, the node adds a margin for reads that it has not recorded: ten minutes,
 * or a tenth of the time in a rule of expiry.
 */
export const PRUNABLE = { prefix: "old.", lockAfterMs: 1100, channelAfterMs: 4100 };

const SETTINGS = {
  RTM_EXPIRY_CHANNELS: `${PRUNABLE.prefix}*=30s`,
  // Limits on what one client does would only measure themselves.
  RTM_LIMITS_ACQUIRE_PER_SECOND: "0",
  RTM_LIMITS_OPS_PER_SECOND: "0",
  RTM_LIMITS_BYTES_PER_SECOND: "0",
  RTM_LIMITS_LOCKS_PER_CHANNEL: "100000",
  RTM_LIMITS_LOCKS_PER_USER: "1000000",
  RTM_LIMITS_WAITERS_PER_LOCK: "10000",
  RTM_LIMITS_METADATA_BYTES: "32768",
};

/** @param {import("node:net").Server} server */
export async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}`;
}

/** @param {string} jar */
export async function startNode(jar) {
  const { pid, stdout } = start([...JAVA, "-jar", jar, "dev", "--port=0"], SETTINGS);
  /** @type {string} */
  const readyLine = await new Promise((resolve) => {
    createInterface(stdout).on("line", (line) => line.startsWith("ready ") && resolve(line));
  });
  const [port, managementPort] = [...readyLine.matchAll(/:(\d+)\//g)].map((match) => Number(match[1]));

  async function allocatedBytes() {
    const metrics = await (await fetch(`http://127.0.0.1:${managementPort}/metrics`)).text();
    return [...metrics.matchAll(ALLOCATION)].reduce((sum, match) => sum + Number(match[1]), 0);
  }

  /**
   * Reads the allocated bytes twice in a row. The node counts what a garbage collection has freed only a moment later, so a pair of
   * readings that a collection has disturbed is repeated.
   */
  async function steadyReadings() {
    for (;;) {
      const [first, second] = [await allocatedBytes(), await allocatedBytes()];
      if (second > first && second - first < READING_BYTES_MAX) return { first, second };
    }
  }

  /** Returns a function that gives the bytes that the node has allocated since this call, without those for the readings. */
  async function startAllocationMeter() {
    const { first, second } = await steadyReadings();
    return async () => (await steadyReadings()).first - second - (second - first);
  }

  /** Opens addresses for one client, and counts the bytes that pass them in both directions. */
  async function openRelay() {
    let bytes = 0;
    /** @param {number} target */
    const relayTo = (target) =>
      createServer({ noDelay: true }, (client) => {
        const node = connect({ host: "127.0.0.1", port: target, noDelay: true });
        for (const [from, to] of [
          [client, node],
          [node, client],
        ]) {
          from.on("data", (chunk) => (bytes += chunk.length));
          from.on("error", () => to.destroy()).pipe(to);
        }
      });
    const [host, managementHost] = [await listen(relayTo(port)), await listen(relayTo(managementPort))];
    return { socketUrl: `ws://${host}/rtm`, httpUrl: `http://${host}`, managementUrl: `http://${managementHost}`, bytes: () => bytes };
  }

  // The first reading loads classes, and so allocates more than the later ones.
  await allocatedBytes();
  return { pid, socketUrl: `ws://127.0.0.1:${port}/rtm`, startAllocationMeter, openRelay };
}
