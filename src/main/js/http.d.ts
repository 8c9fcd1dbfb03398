// SPDX-License-Identifier: Apache-2.0

/**
 * A `WebSocket` replacement that carries frames over HTTP requests. The client falls back to it automatically on networks that block
 * WebSockets. After 30 seconds on HTTP, the client starts trying WebSockets again, and switches back at a moment when the page holds no
 * lock. Pass this class as the `WebSocket` option to always use HTTP, also in Node.js. A page without a build step imports it from
 * `/sdk/http.js`.
 *
 * The requests are `POST`s to the WebSocket's URL. The metric `rtm_http_connections` counts the clients that use them.
 *
 * Over HTTP, a closed tab typically holds its locks for 3 to 10 seconds. The service notices a crashed browser only by its silence, so the
 * ttl of its locks starts only after the idle timeout. Keeping locks during `alert` or `confirm` needs a Web Worker, so it does not work in
 * Safari, or under a Content Security Policy that forbids Web Workers. In those cases, use a `<dialog>` element or a longer ttl.
 *
 * Without HTTP/2, all tabs of a browser share six connections to a host. With six or more tabs open, a call can take 2 seconds once, a new
 * tab can take 15 seconds to connect, and some tabs receive events up to a second later.
 * @example
 * import { HttpSocket } from "rtm-locks/http";
 *
 * const rtm = new RTM({ userId: "alice", WebSocket: HttpSocket });
 */
export class HttpSocket {
  constructor(url: string);
}
