// SPDX-License-Identifier: Apache-2.0
/** `require` gets `HttpSocket`, which carries a session. */
const RTM = require("rtm-locks");
const { HttpSocket } = require("rtm-locks/http");

const rtm = new RTM({ url: process.argv[2], userId: "frank", WebSocket: HttpSocket });

async function run() {
  console.log(await rtm.lock.withLock({ channel: "package", lockName: "http", create: true }, (grant) => grant.fencingToken > 0));
  await rtm.logout();
}

run();
