// SPDX-License-Identifier: Apache-2.0
/**
 * Clients of the SDK with its defaults, for FailoverIT. Each line of standard input starts one, which queues for the lock of a channel and
 * keeps it, or ends the one of that user. Each line of standard output is a user and what has happened to them.
 */
import { createInterface } from "node:readline";
import { HttpSocket } from "../../../main/js/http.js";
import RTM from "../../../main/js/rtm-locks.js";

const clients = new Map();

function start({ userId, token, url, channel, overHttp }) {
  const rtm = new RTM({ url, shuffleUrls: false, userId, getToken: () => token, ...(overHttp && { WebSocket: HttpSocket }) });
  const tell = (event) => process.stdout.write(`${userId} ${event}\n`);
  const hold = ({ signal }) => {
    tell("granted");
    return new Promise((resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  };
  clients.set(userId, rtm);
  rtm.lock.withLock({ channel, lockName: "l", create: true }, hold).catch((error) => tell(`ended: ${error.message}`));
}

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line);
  if (order.channel) start(order);
  else void clients.get(order.userId).logout();
}
process.exit();
