// SPDX-License-Identifier: Apache-2.0
/** The option `WebSocket` of a client that always comes over HTTP: `import { HttpSocket } from "rtm-locks/http"`. */
import { createHttpSocket } from "./transport/http-socket.js";

export class HttpSocket {
  constructor(/** @type {string} */ url) {
    return createHttpSocket(url);
  }
}
