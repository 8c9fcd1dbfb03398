// SPDX-License-Identifier: Apache-2.0
/**
 * Starts the client process of an interface, and sends it the steps of clients/agent.js.
 * @format
 */
import { EventEmitter, once } from "node:events";
import { createReadStream, mkdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { JAVA, listen } from "./node.js";
import { start } from "./processes.js";

export const INTERFACES = ["Node.js", "Chromium", "Java", "HTTP", "LocksBackend", "command", "admin"];

const CLIENTS = "src/bench/breadth/clients";
const PROFILE = "target/bench/chromium";
const CHROMIUM = [
  "chromium-headless-shell",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-background-networking",
  "--enable-precise-memory-info",
  "--js-flags=--expose-gc",
  `--user-data-dir=${PROFILE}`,
  // Without a debugger's port, it exits when the page has loaded.
  "--remote-debugging-port=0",
];

/**
 * @param {string} name
 * @param {{ socketUrl: string, httpUrl: string, managementUrl: string, bytes: () => number }} relay
 * @param {string} jar
 */
export async function startClient(name, { socketUrl, httpUrl, managementUrl, bytes }, jar) {
  const polls = new EventEmitter();
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    if (request.method === "POST") return polls.emit("poll", response, await json(request));
    const { pathname } = new URL(request.url ?? "", "http://127.0.0.1");
    response.setHeader("Content-Type", pathname.endsWith(".html") ? "text/html" : "text/javascript");
    if (!pathname.startsWith("/src/")) return response.writeHead(404).end();
    const file = createReadStream(`.${pathname}`);
    file.on("error", () => response.writeHead(404).end()).pipe(response);
  });
  const controlUrl = `http://${await listen(server)}/`;

  function command() {
    const java = [...JAVA, "-cp", `${jar}:target/test-classes`, "io.rtmlocks.bench.BreadthClient", controlUrl];
    if (name === "Java") return [...java, socketUrl];
    if (name === "LocksBackend") return [...java, httpUrl];
    if (name === "Chromium") {
      rmSync(PROFILE, { recursive: true, force: true });
      mkdirSync(PROFILE, { recursive: true });
      return [...CHROMIUM, `${controlUrl}${CLIENTS}/page.html?${new URLSearchParams({ controlUrl, socketUrl })}`];
    }
    return [process.execPath, "--expose-gc", `${CLIENTS}/process.js`, name, controlUrl, socketUrl, httpUrl, managementUrl, jar];
  }

  const { pid } = start(command());
  let [poll] = await once(polls, "poll");

  /** @param {import("./clients/agent.js").Step} step */
  async function ask(step) {
    poll.end(JSON.stringify(step));
    const [next, answer] = await once(polls, "poll");
    poll = next;
    if (answer.error) throw new Error(answer.error);
    return answer.value;
  }

  return { name, pid, bytes, ask };
}
