// SPDX-License-Identifier: Apache-2.0
/**
 * The web server of an app around the listings of run-a-room.md. It prints a line when it is ready. The user is in the address of a page.
 * The page keeps the room's state in `state`, its functions in `room`, and the port of its node in `port`.
 * @format
 */
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { closeRoom, openRoom, roomToken, whoSpoke } from "./rooms.js";

const CHANNEL = "room-7";
const nodes = process.env.LOCKS_URLS.split(" ");

const PAGE = `<!doctype html>
  <script type="importmap">{"imports": {"rtm-locks": "/node_modules/rtm-locks/rtm-locks.js",
    "rtm-locks/handle": "/node_modules/rtm-locks/handle.js"}}</script>
  <script type="module">
    import { rtm } from "./locks.js";
    import { joinRoom } from "./room.js";
    const state = {};
    Object.assign(window, { rtm, state, room: joinRoom("${CHANNEL}", (part) => Object.assign(state, part)) });
  </script>`;

const CLIENT = `
  import RTM from "rtm-locks";
  const query = new URLSearchParams(location.search);
  const urls = ${JSON.stringify(nodes.map((node) => `${node}/rtm`))};
  const getToken = async () => (await fetch("/token" + location.search)).text();
  class RecordedSocket extends WebSocket {
    constructor(url, protocols) {
      super(url, protocols);
      this.addEventListener("message", () => (window.port = Number(new URL(url).port)));
    }
  }
  export const rtm = new RTM({ url: urls, shuffleUrls: false, userId: query.get("user"), getToken, WebSocket: RecordedSocket });`;

const ROUTES = {
  "/": () => PAGE,
  "/locks.js": () => CLIENT,
  "/token": (userId) => roomToken(CHANNEL, { userId, name: userId.toUpperCase(), isHost: userId === "host" }),
  "/open": () => openRoom(CHANNEL),
  "/close": async () => void (await closeRoom(CHANNEL)),
  "/spoke": async () => (await whoSpoke(CHANNEL)).holds.map(({ owner, cause }) => `${owner} ${cause}`).join(),
};

const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, "http://app");
  try {
    const body = await (ROUTES[pathname] ?? (() => readFile(new URL(`.${pathname}`, import.meta.url))))(searchParams.get("user"));
    response.writeHead(200, { "Content-Type": /js$/.test(pathname) ? "text/javascript" : "text/html" }).end(body);
  } catch (error) {
    response.writeHead(500).end(`${error}`);
  }
});
server.listen(process.env.PORT, "127.0.0.1", () => console.log("ready"));
