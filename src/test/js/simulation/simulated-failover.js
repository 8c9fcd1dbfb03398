// SPDX-License-Identifier: Apache-2.0
import { RETURN_MS } from "../../../main/js/testing/service.js";
import { newNode } from "./model-server.js";
import { SimulatedPage } from "./simulated-tab.js";
import { Simulation } from "./simulation.js";

/** Of each lock. */
const TTLS = [10, 10, 10, 20];
const PAGES_PER_LOCK = 3;
const FAULTS = 5;
const SETTLE_MS = 10_000;
const BRIEF_MS_MAX = 8000;
const LONG_MS = 45_000;
/** By then the cluster counts the sessions of a failed node as offline, and passes their waits over. */
const LEFT_WITHIN_MS = 14_000;
const BROKEN = 1006;
/** A page whose socket has died with its old network has a new one within this time. */
const BACK_ONLINE_MS = 2500;

const goOnline = (page) => page.run(() => page.fire("online"));

/** A page that asks for a lock once. It has the URLs of all nodes, or that of a balancer that never notices a failure. */
class Contender {
  /** @type {{ signal: AbortSignal, fencingToken: number } | undefined} */
  grant;

  constructor(world, lockName, ttl) {
    const userId = world.newName();
    const page = new SimulatedPage(world, userId, world.Sdk);
    page.slowness = world.pick([5, 20, 100]);
    page.note = (what, text = "") => world.trace(`${userId} ${what} ${text}`);
    const hosts = world.chance(0.5) ? [`balancer-of-${userId}`] : world.server.nodes.map(({ name }) => name);
    const network = world.isOverHttp ? {} : { WebSocket: page.WebSocket };
    const rtm = new page.RTM({ url: hosts.map((host) => `ws://${host}/rtm`), shuffleUrls: world.chance(0.5), userId, ...network });
    Object.assign(this, { userId, page, rtm, lock: { channel: "c", lockName } });
    rtm.lock.acquireLock({ ...this.lock, create: true, ttl, retry: true })
      .then((grant) => (this.grant = grant), (error) => world.broken("aFailedNodeCostsNoPlace", `${userId}: ${error}`));
  }
}

/** One run in which one node of three fails at a time, in any way, under owners and waiters with the default settings. */
export class FailoverSimulation extends Simulation {
  /** By host: the nodes of its latest two connections. */
  #turns = new Map();

  constructor(seed, Sdk, tell) {
    super(seed, Sdk, tell);
    this.server.nodes.push(newNode("n3"));
    this.isCalm = this.server.isCalm = true;
  }

  /** A balancer picks any node, but the same one at most twice in a row. */
  nodeAt(url) {
    const { nodes } = this.server;
    const { host } = new URL(url);
    const [last, before] = this.#turns.get(host) ?? [];
    const node = nodes.find(({ name }) => name === host) ?? this.pick(nodes.filter((each) => each !== last || each !== before));
    this.#turns.set(host, [node, last]);
    return node;
  }

  async run() {
    const queues = TTLS.map(() => []);
    for (let i = 0; i < PAGES_PER_LOCK; i++) {
      queues.forEach((queue, lock) => queue.push(new Contender(this, `lock${lock}`, TTLS[lock])));
      await this.advance(SETTLE_MS);
    }
    for (let i = 0; i < FAULTS; i++) {
      const { node } = this.pick(this.#connections());
      const fault = this.pick(["kill", "suspend", "unplug", "isolate"]);
      const ms = this.chance(0.5) ? LONG_MS : this.between(0, BRIEF_MS_MAX);
      this.trace(`${fault} ${node.name} for ${ms} ms`);
      for (const connection of this.#connections(node)) this.server.awaitReturn(connection, RETURN_MS);
      this[fault](node, ms);
      if (this.chance(0.5)) this.#disconnectWaiters(queues);
      for (const { page } of queues.flat()) if (this.chance(0.3)) this.after(this.between(0, BRIEF_MS_MAX), () => goOnline(page));
      await this.advance(LEFT_WITHIN_MS);
      const hasStayed = ms === LONG_MS && this.#connections(node).length;
      await this.advance(Math.max(0, ms - LEFT_WITHIN_MS - 1));
      this.#checkGrants(queues);
      if (hasStayed) this.broken("aFailedNodeIsLeft", `${node.name} still had sessions`);
      await this.advance(this.between(SETTLE_MS, 2 * SETTLE_MS));
      await this.#changeNetwork(this.pick(queues.flat()));
    }
    for (let i = 0; i < PAGES_PER_LOCK; i++) {
      this.#checkGrants(queues);
      for (const { rtm, lock } of queues.map((queue) => queue.shift())) rtm.lock.releaseLock(lock);
      await this.advance(SETTLE_MS);
    }
  }

  /** The page's socket either dies silently, or survives and stalls for a moment. */
  async #changeNetwork({ userId, page }) {
    const connectionOf = () => this.#connections().find(({ session }) => session.userId === userId);
    const before = connectionOf();
    const isDead = this.chance(0.5);
    this.trace(`${userId} changes its network, and its socket ${isDead ? "dies" : "survives"}`);
    if (isDead) before.isHung = true;
    else before.stall?.(this.between(0, 1000));
    goOnline(page);
    await this.advance(BACK_ONLINE_MS);
    const hasMoved = connectionOf() !== before;
    if (isDead && !hasMoved) this.broken("aDeadSocketIsLeft", `${userId} still uses its old socket`);
    if (!isDead && hasMoved) this.broken("aSlowSocketStaysInUse", `${userId} has moved`);
    await this.advance(SETTLE_MS);
  }

  /** Their next attempt may reach the node that has just failed. */
  #disconnectWaiters(queues) {
    const waiters = queues.flatMap((queue) => queue.slice(1)).map(({ userId }) => userId);
    for (const each of this.#connections()) if (waiters.includes(each.session.userId)) this.server.close(each, BROKEN);
  }

  #checkGrants(queues) {
    for (const [{ userId, grant }] of queues) {
      if (!grant) this.broken("aFailedNodeCostsNoPlace", `it is the turn of ${userId}`);
      else if (grant.signal.aborted) this.broken("aFailedNodeCostsNoGrant", `${userId}: ${grant.signal.reason?.detail.cause}`);
      else if (!this.server.ownerWith(grant.fencingToken)) this.broken("everyTrustedGrantIsOurs", `the lock of ${userId} has expired`);
    }
    if (this.failure) throw this.failure;
  }

  /** Those that have a session, at one node or at all. */
  #connections(node) {
    return [...this.server.connections].filter((each) => each.session?.connection === each && each.node === (node ?? each.node));
  }

  kill(node, ms) {
    node.isOpen = false;
    for (const connection of this.#connections(node)) this.server.close(connection, BROKEN);
    this.after(ms, () => (node.isOpen = true));
  }

  /** What was sent meanwhile arrives afterwards, logins too. */
  suspend(node, ms) {
    node.frozenUntil = this.now + ms;
  }

  unplug(node, ms) {
    node.isUnplugged = true;
    for (const connection of this.#connections(node)) connection.isHung = true;
    this.after(ms, () => (node.isUnplugged = false));
  }

  isolate(node, ms) {
    this.server.setQuorum(node, false);
    this.after(ms, () => this.server.setQuorum(node, true));
  }
}
