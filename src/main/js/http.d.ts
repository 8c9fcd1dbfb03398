// SPDX-License-Identifier: Apache-2.0

/**
 * A `WebSocket` replacement that carries frames over HTTP requests. The client falls back to it automatically on networks that block
 * WebSockets. Pass it as the `WebSocket` option to always use HTTP.
 * @example
 * import { HttpSocket } from "rtm-locks/http";
 *
 * const rtm = new RTM({ userId: "alice", WebSocket: HttpSocket });
 */
export class HttpSocket {
  constructor(url: string);
}
