// SPDX-License-Identifier: Apache-2.0
/**
 * The training run of the archive: starts a durable cluster from the folder in the argument, uses it as pages and a backend do, and stops
 * it. The JVM then writes the classes that it has loaded to the class archive.
 */
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import RTM from "../main/js/rtm-locks.js";

const TIMEOUT_MS = 300_000;
/** The ports of `dev --nodes 3`, from its first one. */
const PORT_OFFSETS = [0, 1000, 2000, 2100].flatMap((offset) => [offset, offset + 1, offset + 2]);

/** @param {number} port @returns {Promise<boolean>} */
const isFree = (port) => new Promise((resolve) => {
  const server = createServer().on("error", () => resolve(false));
  server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
});

/** @param {number} port @returns {Promise<number>} */
async function freePortsFrom(port) {
  const areFree = await Promise.all(PORT_OFFSETS.map((offset) => isFree(port + offset)));
  return areFree.every(Boolean) ? port : freePortsFrom(port + 10);
}

/** @param {string} url @param {string} token */
async function use(url, token) {
  const lock = { channel: "training", lockName: "lock", create: true };
  const [first, second] = [0, 1].map(() => new RTM({ url: `${url}/rtm`, userId: "trainer", token }));
  await Promise.all([first, second].map(async (rtm) => {
    await rtm.login();
    await rtm.subscribe(lock.channel, { withQueue: true, withStorage: true });
    await rtm.lock.withLock(lock, async (grant) => {
      await rtm.storage.setChannelMetadata({ channel: lock.channel, data: [{ key: "key", value: "value" }], ticket: await grant.ticket() });
    });
    await rtm.logout();
  }));
  for (const path of ["/sdk/dist/elements.min.js", "/v1/channels/training/locks"]) {
    const response = await fetch(url + path, { headers: { Authorization: `Bearer ${token}` } });
    if (!response.ok) throw new Error(`${path}: status ${response.status}`);
    await response.arrayBuffer();
  }
}

const home = process.argv[2];
const port = await freePortsFrom(6100);
const folder = mkdtempSync(join(tmpdir(), "rtm-locks-training-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const launcher = join(home, "bin/rtm-locks");
const data = join(folder, "data");
// Without the locale, Java cannot open a path that is not ASCII.
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(PATH|LANG|LOCPATH|LC_\w+)$/.test(name)));
const env = { ...inherited, RTM_AUTH_MODE: "jwt", RTM_AUTH_HMAC_SECRET: randomBytes(32).toString("hex") };
const token = execFileSync("sh", [launcher, "token", "create", "-u", "trainer"], { env, encoding: "utf8", stdio: "pipe" }).trim();
const node = spawn("sh", [launcher, "dev", "--nodes", "3", "--port", `${port}`], {
  env: { ...env, RTM_DATA_DIR: data, CLASS_ARCHIVE_OPTION: "-XX:ArchiveClassesAtExit", JAVA_OPTS: "-XX:TieredStopAtLevel=1" },
  timeout: TIMEOUT_MS,
});
let log = "";
node.stderr.on("data", (text) => (log += text));
const exited = once(node, "exit");
const failed = exited.then(() => Promise.reject(new Error(`the training run has ended early:\n${log}`)));
try {
  await Promise.race([failed, once(createInterface(node.stdout), "line").then(() => use(`http://127.0.0.1:${port}`, token))]);
} finally {
  node.kill();
  await exited;
}
