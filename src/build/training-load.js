// SPDX-License-Identifier: Apache-2.0
/**
 * The pages and the backend with which train.js uses a cluster.
 *
 * @format
 */
import { createHmac } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import RTM from "../main/js/rtm-locks.js";
import { createBackend } from "../main/js/server.js";

const PAGES = 48;
const PAGES_PER_ROOM = 3;
const PAIRS_PER_RESUME = 50;
/** Enough acquire-and-release pairs for waits and resumed sessions to occur. A slow machine stops earlier. */
const PAIRS = 1_000;
const LOAD_MS_MAX = 45_000;
const ATTEMPTS_MAX = 60;
const RETRY_MS = 500;
/** With this close code, the session goes offline, and the page resumes it. */
const CONNECTION_LOST = 4000;

export class TrainingLoad {
  #urls;
  #secret;
  #backend;
  /** @type {{ rtm: RTM, disconnect: () => void }[]} */
  #pages = [];
  #pairs = 0;

  /** @param {string[]} urls the nodes @param {string} secret signs the login tokens */
  constructor(urls, secret) {
    this.#urls = urls;
    this.#secret = secret;
    this.#backend = createBackend({ url: urls, getToken: () => this.tokenOf("backend") });
  }

  /**
   * The SDK would need the package jose for this, which a build without tests does not install.
   *
   * @param {string} userId
   */
  tokenOf(userId) {
    const claims = { sub: userId, exp: Math.floor(Date.now() / 1000) + 600 };
    const signed = [{ alg: "HS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    return `${signed}.${createHmac("sha256", this.#secret).update(signed).digest("base64url")}`;
  }

  /** Opens the pages, which stay open while the cluster restarts. Each holds a lock. */
  async open() {
    this.#pages = Array.from({ length: PAGES }, (_, number) => this.#newPage(`user-${number}`));
    const enter = async (/** @type {number} */ number) => {
      const { rtm } = this.#pages[number];
      await rtm.login();
      await rtm.subscribe(roomOf(number));
      await rtm.lock.acquireLock({ channel: roomOf(number), lockName: `seat-${number}`, create: true });
    };
    await Promise.all(this.#pages.map((_, number) => repeat(() => enter(number))));
  }

  /** Resolves when there has been enough load, and each kind of use has succeeded. */
  async run() {
    const endsAt = performance.now() + LOAD_MS_MAX;
    const needsMore = () => this.#pairs < PAIRS && performance.now() < endsAt;
    const uses = [
      ...this.#pages.map((_, number) => () => this.#work(number)),
      ...["guest-1", "guest-2", "guest-3", "guest-4"].map((userId) => () => this.#visit(userId)),
      () => this.#callApi(),
    ];
    await Promise.all(uses.map((use) => repeat(use, needsMore)));
    await Promise.allSettled(this.#pages.map(({ rtm }) => rtm.logout()));
    console.log(`The training run has taken and released ${this.#pairs} locks.`);
  }

  /** @param {string} userId */
  #newPage(userId) {
    /** @type {WebSocket | undefined} */
    let socket;
    const rtm = new RTM({
      url: this.#urls.map((url) => `${url}/rtm`),
      userId,
      getToken: () => this.tokenOf(userId),
      WebSocket: class extends WebSocket {
        /** @param {string} url @param {string} protocol */
        constructor(url, protocol) {
          super(url, protocol);
          socket = this;
        }
      },
    });
    return { rtm, disconnect: () => socket?.close(CONNECTION_LOST) };
  }

  /**
   * Takes a lock that nobody watches, or one that the room watches and wants too. Now and then, the page loses its connection.
   *
   * @param {number} number
   */
  async #work(number) {
    const { rtm, disconnect } = this.#pages[number];
    const channel = this.#pairs % 4 === 0 ? roomOf(number) : `desk-${number}`;
    const pairs = await rtm.lock.withLock({ channel, lockName: "document", create: true }, () => ++this.#pairs);
    if (pairs % PAIRS_PER_RESUME === 0) disconnect();
  }

  /** A new page saves under a lock, and leaves. @param {string} userId */
  async #visit(userId) {
    const { rtm } = this.#newPage(userId);
    const channel = roomOf(this.#pairs % PAGES);
    try {
      await rtm.login();
      await rtm.subscribe(channel, { withQueue: true, withStorage: true });
      await rtm.lock.withLock({ channel, lockName: "form", create: true }, async (grant) => {
        await rtm.storage.setChannelMetadata({ channel, data: [{ key: "form", value: userId }], ticket: await grant.ticket() });
      });
    } finally {
      await rtm.logout();
    }
  }

  async #callApi() {
    const channel = "reports";
    const lease = { channel, lockName: `report-${this.#pairs}`, create: true, seconds: 60 };
    await this.#backend.withLease(lease, () => this.#backend.listLocks({ channel }));
    const response = await fetch(`${this.#urls[0]}/sdk/dist/elements.min.js`);
    if (!response.ok) throw new Error(`the SDK: status ${response.status}`);
    await response.arrayBuffer();
  }
}

/** @param {number} page */
const roomOf = (page) => `room-${Math.floor(page / PAGES_PER_ROOM)}`;

/**
 * Calls `use` until it has succeeded, and then for as long as more is needed. On a slow machine, requests time out, which is no reason to
 * fail the build.
 *
 * @param {() => Promise<void>} use @param {() => boolean} [needsMore]
 */
async function repeat(use, needsMore = () => false) {
  let hasSucceeded = false;
  for (let attempt = 1; !hasSucceeded || needsMore(); attempt++) {
    try {
      await use();
      hasSucceeded = true;
    } catch (error) {
      if (!hasSucceeded && attempt === ATTEMPTS_MAX) throw error;
      await sleep(RETRY_MS);
    }
  }
}
