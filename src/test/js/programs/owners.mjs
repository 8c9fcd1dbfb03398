// SPDX-License-Identifier: Apache-2.0
/**
 * Many owners in one process: `node owners.mjs COUNT TOKEN_URL NODE_URL…`. Each has a client of its own, and keeps the lock of its name in
 * the channel `owners` until the process ends, or its standard input.
 */
import RTM from "../../../main/js/rtm-locks.js";

const [count, tokenUrl, ...nodes] = process.argv.slice(2);

for (let i = 0; i < Number(count); i++) {
  const userId = `owner-${i}`;
  const getToken = async () => (await fetch(`${tokenUrl}?user=${userId}`)).text();
  // Spread over the nodes.
  const url = nodes.map((_, n) => nodes[(i + n) % nodes.length]);
  new RTM({ url, userId, getToken }).lock.keepLock({ channel: "owners", lockName: userId }, () => {});
}

process.stdin.on("end", () => process.exit()).resume();
