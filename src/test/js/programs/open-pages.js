// Logs in many WebSockets, and keeps them open: `node open-pages.js URL COUNT`. ProxyCapacitySuite runs it. It speaks the protocol itself,
// because thousands of SDK clients in one process would miss their own timeouts on a small machine.
const AT_A_TIME = 20;
const ATTEMPTS_MAX = 5;
const RETRY_MS = 2_000;
const LOGIN_TIMEOUT_MS = 30_000;
const [url, count] = process.argv.slice(2);
let openCount = 0;

/** @param {string} problem */
function fail(problem) {
  console.log(`With ${openCount} pages open after ${Math.round(process.uptime())} s, ${problem}`);
  process.exit(1);
}

/**
 * @param {string} userId
 * @returns {Promise<string | undefined>} why the login failed, if it did
 */
function open(userId) {
  return new Promise((resolve) => {
    const socket = new WebSocket(url);
    /** @param {string} reason */
    const giveUp = (reason) => {
      resolve(reason);
      socket.onmessage = socket.onerror = socket.onclose = null;
      socket.close();
    };
    const timer = setTimeout(giveUp, LOGIN_TIMEOUT_MS, "no answer");
    socket.onopen = () => socket.send(JSON.stringify({ id: 1, op: "login", userId }));
    socket.onerror = () => giveUp("the connection failed");
    socket.onclose = ({ code, reason }) => giveUp(`closed with ${code} ${reason}`);
    socket.onmessage = ({ data }) => {
      const frame = JSON.parse(data);
      if (frame.event === "heartbeat") socket.send(JSON.stringify({ op: "heartbeat", n: frame.n }));
      if (frame.id !== 1) return;
      if (frame.errorCode) return giveUp(data);
      clearTimeout(timer);
      openCount++;
      socket.onerror = null;
      socket.onclose = ({ code, reason }) => fail(`the connection of ${userId} was closed with ${code} ${reason}`);
      resolve(undefined);
    };
  });
}

const remaining = Array.from({ length: Number(count) }, (_, i) => `user-${i}`).values();

/** On a busy machine, the proxy's health check can take the node out for a moment. */
async function openRemaining() {
  for (const userId of remaining) {
    for (let attempt = 1; ; attempt++) {
      const reason = await open(userId);
      if (!reason) break;
      if (attempt === ATTEMPTS_MAX) fail(`${userId} could not log in: ${reason}`);
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

await Promise.all(Array.from({ length: AT_A_TIME }, openRemaining));
console.log("ready");
process.stdin.on("end", () => process.exit()).resume();
