// SPDX-License-Identifier: Apache-2.0
/**
 * Makes the AOT caches of the archive in the folder that the argument names. It restarts a durable cluster, uses it as pages and a backend
 * do, and lets the JVM record which classes it loads and links. The caches contain none of the nodes' data.
 *
 * @format
 */
import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, utimesSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { TrainingLoad } from "./training-load.js";

const TIMEOUT_MS = 600_000;
const NODES = 3;
/** The ports of `dev --nodes 3`, from its first one. */
const PORT_OFFSETS = [0, 1000, 2000, 2100].flatMap((offset) => [offset, offset + 1, offset + 2]);
/** A cache fits only heaps with compressed pointers, which a fixed size ensures on any machine. */
const HEAP = "-Xmx1g";
/** The runs are too short to repay the optimizing compiler. */
const SHORT_RUN = "-XX:TieredStopAtLevel=1";
/** Adapters are machine code. Before 25.0.5, Java caches them, and crashes on a processor that lacks one of their instructions. */
const PORTABLE = "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching";
/** The rate limits stay on, because the cache should include their classes. */
const RAISED_LIMITS = { RTM_LIMITS_ACQUIRE_PER_SECOND: "10000", RTM_LIMITS_OPS_PER_SECOND: "10000" };

const home = resolve(process.argv[2]);
const launcher = join(home, "bin/rtm-locks");
const folder = mkdtempSync(join(tmpdir(), "rtm-locks-training-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const [loginSecret, clusterSecret] = [0, 1].map(() => randomBytes(32).toString("hex"));

/** A cache is used only if it has the time of the jar. Some tools keep only whole or even seconds. */
const buildSeconds = Math.floor(Date.now() / 2000) * 2;

/** @param {string} name a file of the archive */
const setBuildTime = (name) => utimesSync(join(home, name), buildSeconds, buildSeconds);

/** @param {number} port @returns {Promise<boolean>} */
const isFree = (port) =>
  new Promise((answer) => {
    const server = createServer().on("error", () => answer(false));
    server.listen(port, "127.0.0.1", () => server.close(() => answer(true)));
  });

/** @param {number} port @returns {Promise<number>} */
async function freePortsFrom(port) {
  const areFree = await Promise.all(PORT_OFFSETS.map((offset) => isFree(port + offset)));
  return areFree.every(Boolean) ? port : freePortsFrom(port + 10);
}

/** @param {string} javaOptions @param {Record<string, string>} [settings] */
function processOptions(javaOptions, settings) {
  // Without the locale, Java cannot open a path that is not ASCII.
  const inherited = Object.entries(process.env).filter(([name]) => /^(PATH|LANG|LOCPATH|LC_\w+)$/.test(name));
  const env = { ...Object.fromEntries(inherited), ...settings, JAVA_OPTS: `${HEAP} ${SHORT_RUN} ${javaOptions}` };
  return { cwd: folder, env, timeout: TIMEOUT_MS };
}

/** @param {string[]} command @param {string} javaOptions @param {Record<string, string>} [settings] */
const run = (command, javaOptions, settings) => promisify(execFile)("sh", [launcher, ...command], processOptions(javaOptions, settings));

/**
 * Records no method profiles, because the launcher would not use them.
 *
 * @param {string} name
 */
const recordingFor = (name) => `-XX:AOTMode=record -XX:-AOTRecordTraining -XX:AOTConfiguration=${name}.recording`;

/** @param {string} name */
async function createCache(name) {
  await run([], `-XX:AOTMode=create -XX:AOTConfiguration=${name}.recording -XX:AOTCache=${name} ${PORTABLE}`);
  copyFileSync(join(folder, name), join(home, name));
  setBuildTime(name);
}

/**
 * Starts the cluster, calls `use` when it is ready, and stops it.
 *
 * @param {number} port @param {string} javaOptions @param {() => Promise<void>} use
 */
async function withCluster(port, javaOptions, use) {
  const settings = {
    ...RAISED_LIMITS,
    RTM_DATA_DIR: "data",
    RTM_AUTH_MODE: "jwt",
    RTM_AUTH_HMAC_SECRET: loginSecret,
    RTM_CLUSTER_SECRET: clusterSecret,
  };
  const command = [launcher, "dev", "--nodes", `${NODES}`, "--port", `${port}`];
  const cluster = spawn("sh", command, processOptions(javaOptions, settings));
  let log = "";
  cluster.stderr.on("data", (text) => (log += text));
  const exited = once(cluster, "exit");
  const failed = exited.then(() => Promise.reject(new Error(`the training run has ended early:\n${log}`)));
  const ready = once(createInterface(cluster.stdout), "line");
  try {
    await Promise.race([failed, ready.then(use)]);
  } finally {
    cluster.kill();
    await exited;
  }
}

// The SDK warns that it cannot connect while the cluster restarts.
console.warn = () => {};
setBuildTime("rtm-locks.jar");
const port = await freePortsFrom(6100);
const urls = Array.from({ length: NODES }, (_, index) => `http://127.0.0.1:${port + index}`);
const load = new TrainingLoad(urls, loginSecret);

await withCluster(port, "", async () => {
  await load.open();
  const exec = ["exec", "--url", `ws://127.0.0.1:${port}/rtm`, "--user", "job", "--create", "jobs/job", "--", "true"];
  await run(exec, recordingFor("commands.aot"), { RTM_LOGIN_TOKEN: load.tokenOf("job") });
});
await withCluster(port, recordingFor("node.aot"), () => load.run());
await Promise.all(["node.aot", "commands.aot"].map(createCache));
