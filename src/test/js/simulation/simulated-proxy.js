// SPDX-License-Identifier: Apache-2.0
/** The HTTP of a simulated page: its `fetch`, a proxy, and the service's end of frames over HTTP. */

const TIMEOUT_MS_MAX = 25_000;
const CLOSING_MS = 2000;
const CUT_MS = 8000;
const BROKEN = 1006;
const BAD_REQUEST = 400;

/** The text of a request, as a node reads it. @param {string | URLSearchParams} body */
export const linesOf = (body) => (typeof body === "string" ? body : Buffer.from(body.get("lines"), "base64url").toString());

/** Node's own classes for this take a tenth of a run. http-socket.test.js uses those. */
export const QUICK_TEXT = {
  TextEncoder: class {
    encode(text) {
      return Buffer.from(text);
    }
  },
  TextDecoder: class {
    decode(bytes) {
      return bytes.toString();
    }
  },
  URLSearchParams: class extends Map {
    constructor(fields) {
      super(Object.entries(fields));
    }
  },
};

/** One request and its response, whose parts reach the page in order. */
class Exchange {
  #arrivalAt = 0;
  #heldBack = [];
  /** What the page has not read: bytes, an error, or null for the end. */
  #parts = [];
  #wake = () => {};
  /** The end of the response has reached the page. */
  isOver = false;

  constructor(page, connection, node) {
    Object.assign(this, { page, connection, node });
    if (!connection) this.#arrivalAt = page.stalledUntil();
  }

  /** As `fetch` settles. */
  async response(status) {
    await this.#firstPart();
    const read = async () => ({ done: !(await this.#firstPart()), value: this.#parts.shift() });
    return { status, ok: status < BAD_REQUEST, body: { getReader: () => ({ read }) } };
  }

  async #firstPart() {
    if (!this.#parts.length) await new Promise((resolve) => (this.#wake = resolve));
    if (this.#parts[0] instanceof Error) throw this.#parts[0];
    return this.#parts[0];
  }

  abort() {
    this.#parts = [new Error("aborted")];
    this.#wake();
  }

  fail() {
    this.#send(new TypeError("Failed to fetch"));
  }

  write(lines, isLast) {
    this.#heldBack.push(...lines);
    if (!isLast && this.page.world.proxyKind === "buffers") return;
    const text = this.#heldBack.splice(0).map((line) => `${line}\n`).join("");
    this.#send(Buffer.from(text), ...(isLast ? [null] : []));
  }

  #send(...parts) {
    if (this.isOver) return;
    this.travel(() => this.page.run(() => {
      this.#parts.push(...parts);
      this.isOver ||= parts.at(-1) === null;
      this.#wake();
    }));
  }

  /** One way over the line. */
  travel(arrive) {
    const { page, connection, node } = this;
    this.#arrivalAt = Math.max(this.#arrivalAt, page.world.now + page.delayMs(), connection?.stalledUntil ?? 0, node.frozenUntil);
    page.world.at(this.#arrivalAt, () => connection?.isHung || node.isUnplugged || page.reach === "nobody" || arrive());
  }
}

/** The service's end of one connection, with the methods of `Connection` that the service and the network call. */
class HttpConnection {
  isHung = false;
  isRefused = false;
  stalledUntil = 0;
  #frames = [];
  #confirmed = 0;
  #received = 0;
  #response;
  #flushing;
  #closeCode;
  #isGone = false;

  constructor(page, node, connectionId) {
    Object.assign(this, { page, visit: page.visit, world: page.world, node, connectionId });
    page.connections.add(this);
    if (node.isOpen) this.world.server.accept(this);
    else this.endFromServer(1001);
  }

  onRequest({ received, sent = 0, stream, timeoutMs = TIMEOUT_MS_MAX, close }, frames, exchange) {
    const { world } = this;
    if (this.#isGone) return exchange.write([JSON.stringify({ close: BROKEN })], true);
    if (sent > this.#received || received > this.#frames.length) world.broken("everyFrameIsWellMade", `sent ${sent}, got ${received}`);
    if (received >= this.#confirmed) {
      this.#flush(true);
      this.#confirmed = received;
      const lines = [JSON.stringify({ connectionId: this.connectionId })];
      this.#response = { exchange, stream, next: received, lines, timeout: world.after(timeoutMs, () => this.#flush(true)) };
      this.#flush();
    } else exchange.write([], true);
    for (const frame of frames.slice(this.#received - sent)) {
      this.#received++;
      world.server.receive(this, frame);
    }
    if (!close) return;
    world.server.ended(this, close);
    this.#forget();
  }

  #flush(isDue = false) {
    if (!this.#response) return;
    const { exchange, stream, next, lines, timeout } = this.#response;
    const frames = this.#frames.slice(next);
    const closing = this.#closeCode ? [JSON.stringify({ close: this.#closeCode })] : [];
    const isLast = isDue || closing.length > 0 || (!stream && frames.length > 0);
    this.#response.next = this.#frames.length;
    if (isLast) this.#response = void timeout.cancel();
    if (isLast || stream) exchange.write([...lines.splice(0), ...frames, ...closing], isLast);
  }

  #forget() {
    this.#flush(true);
    this.#isGone = true;
    this.page.connections.delete(this);
  }

  deliver(frame) {
    this.#frames.push(JSON.stringify(frame));
    this.world.trace(`${this.page.name} is sent ${this.#frames.at(-1)}`);
    this.#flushing?.cancel();
    this.#flushing = this.world.after(0, () => this.#flush());
  }

  ping() {}

  endFromServer(code) {
    this.#closeCode ??= code;
    this.#flush();
    this.world.after(CLOSING_MS, () => this.#forget());
  }

  cut() {
    this.#response?.exchange.fail();
  }

  /** A proxy cannot say a close code over HTTP: it fails the requests, until the client gives the connection up. */
  goodbye() {
    this.cut();
    this.isRefused = true;
  }

  stall(ms) {
    this.stalledUntil = this.world.now + ms;
  }
}

/** Refuses or swallows WebSockets, and buffers or cuts responses, as `world.proxyKind` says. */
export class SimulatedProxy {
  #connections = new Map();

  constructor(page) {
    const { world } = page;
    this.page = page;
    class WebSocket {
      constructor() {
        const respond = () => (world.proxyKind === "swallows" ? this.onopen?.({}) : this.onclose?.({ code: BROKEN }));
        world.after(2 * page.delayMs(), () => page.run(respond));
      }
      send() {}
      close() {}
    }
    this.globals = { WebSocket, location: { href: "http://one/", protocol: "http:" } };
  }

  fetch = (url, { body, signal }) => {
    const { page } = this;
    const [first, ...frames] = linesOf(body).split("\n");
    const envelope = JSON.parse(first);
    const known = this.#connections.get(envelope.connectionId);
    const isBad = !known && !("received" in envelope);
    const exchange = new Exchange(page, known, known?.node ?? page.world.nodeAt(url));
    page.note(known ? "posts" : "connects", first);
    signal?.addEventListener("abort", () => exchange.abort());
    exchange.travel(() => {
      if (page.reach === "refused" || known?.isRefused) exchange.fail();
      else if (isBad) exchange.write([], true);
      else (exchange.connection ??= this.#open(exchange.node)).onRequest(envelope, frames, exchange);
    });
    if (page.world.proxyKind === "cuts") page.world.after(CUT_MS, () => exchange.fail());
    return exchange.response(isBad ? BAD_REQUEST : 200);
  };

  sendBeacon = (url, body) => void this.fetch(url, { body }).catch(() => {});

  #open(node) {
    const id = `connection ${this.#connections.size}`;
    return this.#connections.set(id, new HttpConnection(this.page, node, id)).get(id);
  }
}
