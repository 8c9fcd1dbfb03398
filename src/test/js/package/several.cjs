// SPDX-License-Identifier: Apache-2.0
/** `require` gets a client that takes several locks, and the classes of its errors. */
const RTM = require("rtm-locks");

const rtm = new RTM({ url: process.argv[2], userId: "erin" });

async function run() {
  await rtm.login();
  const revoke = () => rtm.lock.revokeLock({ channel: "package", lockName: "b" });
  const lost = await rtm.lock.withLock({ channel: "package", lockNames: ["a", "b"], create: true }, revoke).catch((error) => error);
  console.log(lost instanceof RTM.LockLostError && lost instanceof RTM.RtmError && lost.detail.cause === "REVOKED");
  await rtm.logout();
}

run();
