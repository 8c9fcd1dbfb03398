// SPDX-License-Identifier: Apache-2.0
/**
 * A `WebSocket` that reaches a service in the same process. Frames arrive in order, each in a later microtask: no timer has to run,
 * whichever clock a test uses.
 */
import { BROKEN } from "./service.js";

/**
 * @param {import("./service.js").Service} service
 * @param {Set<unknown>} cut users whose network drops everything
 * @param {Map<unknown, (() => void)[]>} frozen users whose device is asleep, each with the postponed deliveries
 */
export const createSocketClass = (service, cut, frozen) =>
  class MemorySocket {
    readyState = 0;
    /** Set when the client sends its login. @type {string | undefined} */
    userId = undefined;
    /** @type {any} */
    onopen = null;
    /** @type {any} */
    onmessage = null;
    /** @type {any} */
    onclose = null;
    onerror = null;

    /** @param {string} url @param {string} [protocol] */
    constructor(url, protocol = "") {
      this.url = url;
      this.protocol = protocol;
      this.later(() => {
        if (this.readyState) return;
        this.readyState = 1;
        service.accept(this);
        this.onopen?.({});
      });
    }

    later(/** @type {() => void} */ task) {
      Promise.resolve().then(() => {
        if (cut.has(this.userId)) return;
        const postponed = frozen.get(this.userId);
        if (postponed) postponed.push(task);
        else task();
      });
    }

    // What the client calls

    send(/** @type {string} */ text) {
      if (this.readyState === 0) throw new Error("the connection is not open yet");
      if (this.readyState !== 1) return;
      this.userId ??= /^\{.*"op":"login"/.test(text) ? JSON.parse(text).userId : undefined;
      if (cut.has(this.userId)) this.break();
      else this.later(() => service.receive(this, text));
    }

    close(code = 1005) {
      if (this.readyState === 3) return;
      this.readyState = 3;
      this.later(() => service.ended(this, code));
    }

    // What the service calls

    deliver(/** @type {object} */ frame) {
      const data = JSON.stringify(frame);
      this.later(() => this.readyState === 1 && this.onmessage?.({ data }));
    }

    endFromServer(/** @type {number} */ code, reason = "") {
      this.later(() => this.closed(code, reason));
    }

    ping() {
      if (!cut.has(this.userId) && !frozen.has(this.userId)) service.onPong(this);
    }

    // What the network does

    /** Simulates a broken connection that both sides notice. */
    break() {
      service.ended(this, BROKEN);
      Promise.resolve().then(() => this.closed(BROKEN, ""));
    }

    closed(/** @type {number} */ code, /** @type {string} */ reason) {
      if (this.readyState === 3) return;
      this.readyState = 3;
      this.onclose?.({ code, reason });
    }
  };
