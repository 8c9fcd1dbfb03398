// SPDX-License-Identifier: Apache-2.0
import { RETURN_MS } from "../../../main/js/testing/service.js";
import { GatewayRefusal } from "../../../main/js/testing/requests.js";
import { ModelServer } from "./model-server.js";
import { TabStorage } from "../support/page.js";
import { Simulation } from "./simulation.js";
import { SimulatedPage } from "./simulated-tab.js";

const OWNERS = 4;
const EVENTS = 12;
const LOAD_MS_MAX = 10_000;
const ROUND_TRIP_MS_MIN = 20;
const ROUND_TRIP_MS_MAX = 800;
const AWAY_MS_MIN = 2000;
const AWAY_MS_MAX = 15_000;
/** For so long an owner whose token has expired can do without a new one: its ttl may run since its last heartbeat. */
const EXPIRED_MS_MAX = 2000;
/** So long after all is well again, everybody is back. */
const BACK_MS = 20_000;
const TOKEN_EXPIRED = 4401;
const BROKEN = 1006;
const GOOD_TOKEN = "good";

/** The service of `ModelServer`, which refuses bad tokens. */
class ServerWithTokens extends ModelServer {
  isCalm = true;

  login(connection, request) {
    if (request.token !== GOOD_TOKEN) throw new GatewayRefusal(-10005, "the token is no JSON Web Token");
    super.login(connection, request);
  }
}

/** A tab whose pages keep the same lock; it takes them equally long to load, and their line stays as slow as it is. */
class Tab {
  storage = new TabStorage();
  /** Of the latest grant. @type {number | undefined} */
  fencingToken;

  constructor(world, userId, lockName) {
    Object.assign(this, { world, userId, lockName });
    this.loadMs = world.between(100, LOAD_MS_MAX);
    this.roundTripMs = world.between(ROUND_TRIP_MS_MIN, ROUND_TRIP_MS_MAX);
    this.page = this.open();
  }

  /** The scripts of a new page run. */
  open() {
    const { world, userId, lockName, storage, loadMs } = this;
    const document = { visibilityState: "visible" };
    const page = new SimulatedPage(world, `${userId} ${world.newName()}`, world.Sdk, storage, { loadMs, document });
    page.slowness = this.roundTripMs / 2;
    page.reach = world.reach;
    const network = world.isOverHttp ? {} : { WebSocket: page.WebSocket };
    const rtm = new page.RTM({ url: "ws://one/rtm", userId, ...network, getToken: () => world.token() });
    page.run(() => rtm.lock.keepLock({ channel: "c", lockName }, (grant) => this.#onChange(page, grant)));
    page.note = (what, text = "") => world.trace(`${page.name} ${what} ${text}`);
    return Object.assign(page, { rtm });
  }

  #onChange(page, grant) {
    const { world, userId, lockName, fencingToken } = this;
    world.trace(`${page.name} ${grant ? `has ${lockName} with ${grant.fencingToken}` : `waits for ${lockName}`}`);
    if (!grant) return;
    if (userId === "rival") world.broken("ownersThatReturnKeepTheirLocks", `the rival has ${lockName}`);
    if (fencingToken && grant.fencingToken !== fencingToken)
      world.broken("ownersThatReturnKeepTheirLocks", `${userId} has ${lockName} anew`);
    this.fencingToken = grant.fencingToken;
  }

  reload() {
    this.page.leave();
    this.world.after(this.loadMs, () => (this.page = this.open()));
  }

  /** A link leads to another page of the site, and the user comes back. The browser has kept the first page. */
  visit() {
    const { world, page: first, loadMs } = this;
    first.hide();
    world.after(loadMs, () => {
      const second = this.open();
      world.after(world.between(loadMs, 2 * LOAD_MS_MAX), () => {
        second.leave();
        first.show();
      });
    });
  }
}

/** One run of a few owners, each with a rival who waits for its lock. One thing after the other happens that no owner loses its lock by. */
export class ReturnSimulation extends Simulation {
  reach = "all";
  areTokensGood = true;
  tabs = [];

  constructor(seed, Sdk, tell) {
    super(seed, Sdk, tell);
    this.server = new ServerWithTokens(this);
    this.isCalm = true;
  }

  /** As the app's endpoint answers, or the proxy before it. */
  async token() {
    if (this.areTokensGood) return GOOD_TOKEN;
    if (this.chance(0.5)) throw new TypeError("Failed to fetch");
    return "<h1>502 Bad Gateway</h1>";
  }

  async run() {
    const owners = Array.from({ length: OWNERS }, (_, i) => new Tab(this, `owner${i}`, `lock${i}`));
    await this.advance(BACK_MS);
    this.tabs = [...owners, ...owners.map(({ lockName }) => new Tab(this, "rival", lockName))];
    await this.advance(BACK_MS);
    for (let i = 0; i < EVENTS; i++) {
      const event = this.pick(["reload", "visit", "restart", "expireTokens", "openWithoutToken"]);
      this.trace(event);
      await this.advance(this[event](this.pick(owners)) + BACK_MS);
      for (const { page, userId } of this.tabs)
        if (page.rtm.linkState !== "CONNECTED") this.broken("everybodyIsBack", `${userId} is ${page.rtm.linkState} after ${event}`);
      if (this.failure) throw this.failure;
    }
  }

  // Each returns how long it may take.

  reload(owner) {
    owner.reload();
    return owner.loadMs;
  }

  visit(owner) {
    owner.visit();
    return owner.loadMs + 2 * LOAD_MS_MAX;
  }

  /** All nodes stop, by a signal or a crash, and start again with their data. */
  restart() {
    const awayMs = this.between(AWAY_MS_MIN, AWAY_MS_MAX);
    const connections = [...this.server.connections];
    if (this.chance(0.5)) this.server.drain(connections);
    else for (const connection of connections) this.#crash(connection, awayMs);
    this.#setReach("refused");
    this.after(awayMs, () => this.#setReach("all"));
    return awayMs;
  }

  /** The time that a lock has left begins when the service is back. */
  #crash(connection, awayMs) {
    connection.endFromServer(BROKEN);
    this.server.awaitReturn(connection, awayMs + RETURN_MS);
    this.server.ended(connection, BROKEN);
  }

  #setReach(reach) {
    this.reach = reach;
    for (const { page } of this.tabs) page.reach = reach;
  }

  /** All tokens expire while the endpoint for new ones fails. */
  expireTokens() {
    const ms = this.between(0, EXPIRED_MS_MAX);
    this.#failTokens(ms);
    for (const connection of [...this.server.connections]) this.server.close(connection, TOKEN_EXPIRED);
    return ms;
  }

  /** A page opens, and gets no token for a while. */
  openWithoutToken() {
    const rival = this.pick(this.tabs.slice(OWNERS));
    const ms = rival.loadMs + this.between(0, AWAY_MS_MAX);
    this.#failTokens(ms);
    rival.reload();
    return ms;
  }

  #failTokens(ms) {
    this.areTokensGood = false;
    this.after(ms, () => (this.areTokensGood = true));
  }
}
