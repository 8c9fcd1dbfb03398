// SPDX-License-Identifier: Apache-2.0
/** Pass `HttpSocket` as the option `WebSocket` to make a client always use HTTP: `import { HttpSocket } from "rtm-locks/http"`. */
import { createHttpSocket } from "./transport/http-socket.js";

export class HttpSocket {
  constructor(/** @type {string} */ url) {
    return createHttpSocket(url);
  }
}
