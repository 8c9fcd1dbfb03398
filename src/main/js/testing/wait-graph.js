// SPDX-License-Identifier: Apache-2.0
/**
 * Who waits for whom in a channel, at one moment (`lock/WaitGraph.java`).
 *
 * A wait needs the owners that leave it no room, and the first online wait in each of its queues. An owner needs its own waits, because a
 * session is taken to release nothing while it waits. An owner that is offline is in no cycle, because its locks expire.
 *
 * A cycle that exists only because of the order of a queue opens when a wait passes. A cycle of owners alone is a deadlock.
 */

/** @typedef {import("./lock.js").Lock} Lock @typedef {import("./session.js").Session} Session */
/** @typedef {import("./waiter.js").Waiter} Waiter @typedef {Waiter | Session} Node */
/**
 * @typedef {object} Need what a node waits for
 * @property {Node[]} nodes
 * @property {number} spare how many of them may stay where they are: a seat of a shared lock does not need all owners to leave
 * @property {Lock} [lock] when the nodes are its owners
 * @property {boolean} [isOrder] when the node is the first wait of a queue
 */
/** @typedef {Map<Node, Need[]>} Graph */

/** @param {Waiter} waiter @param {Lock} lock @returns {Need[]} */
const needsAt = (waiter, lock) => {
  if (waiter.isKept(lock)) return [];
  const needs = [];
  if (!lock.hasRoom(waiter)) {
    const nodes = lock.owners.filter(({ isLeft, session }) => !isLeft && session.isOnline).map(({ session }) => session);
    needs.push({ nodes, spare: waiter.isShared && lock.owners[0].isShared ? lock.maxHolders - 1 : 0, lock });
  }
  const first = lock.nextWaiter();
  if (first && first !== waiter && waiter.session.isOnline) needs.push({ nodes: [first], spare: 0, isOrder: true });
  return needs;
};

/** Whether one node needs another, directly or through others. @param {Graph} graph @param {Node} from @param {Node} to */
const leadsTo = (graph, from, to) => {
  const reached = new Set([from]);
  for (const node of reached) for (const { nodes } of graph.get(node) ?? []) for (const needed of nodes) reached.add(needed);
  return reached.has(to);
};

/**
 * The graph with some of its edges.
 * @param {Graph} graph @param {(node: Node, needed: Node, need: Need) => boolean} isKept @returns {Graph}
 */
const filter = (graph, isKept) =>
  new Map([...graph].map(([node, needs]) =>
    [node, needs.map((need) => ({ ...need, nodes: need.nodes.filter((needed) => isKept(node, needed, need)) }))]));

/**
 * Sets aside the nodes that need nothing, then those that need only these, and so on.
 * @param {Graph} graph @returns {Graph} the nodes that remain, with the needs that block them
 */
const stuckIn = (graph) => {
  const rest = new Map();
  for (const [node, needs] of filter(graph, (_, needed) => graph.has(needed))) {
    const unmet = needs.filter(({ nodes, spare }) => nodes.length > spare);
    if (unmet.length) rest.set(node, unmet);
  }
  return rest.size === graph.size ? rest : stuckIn(rest);
};

export class WaitGraph {
  /** @type {Graph} */
  graph = new Map();

  /** @param {import("./channel.js").Channel} channel */
  constructor({ locks }) {
    /** In the order of their arrival. */
    this.waiters = [...new Set([...locks.values()].flatMap(({ waiters }) => waiters))].sort((a, b) => a.arrival - b.arrival);
    for (const waiter of this.waiters) {
      this.graph.set(waiter, waiter.locks.flatMap((lock) => needsAt(waiter, lock)));
      this.graph.set(waiter.session, [...(this.graph.get(waiter.session) ?? []), { nodes: [waiter], spare: 0 }]);
    }
  }

  /** Whether all locks have room for the wait, and the first waiter of each cannot begin before the session of the wait goes on. */
  mayPass(/** @type {Waiter} */ waiter) {
    const { graph } = this;
    const { session, locks } = waiter;
    const isOnCycle = (/** @type {Waiter | undefined} */ other) =>
      !!other && leadsTo(graph, other, session) && leadsTo(graph, session, other);
    return locks.every((lock) => waiter.isKept(lock) || (lock.hasRoom(waiter) && isOnCycle(lock.nextWaiter()))) && isOnCycle(waiter);
  }

  /** The waits in cycles of owners that cannot open by themselves, each with the first such owner that it waits for. */
  deadlocks() {
    const ownership = stuckIn(filter(this.graph, (_node, _needed, { isOrder }) => !isOrder));
    const cycles = stuckIn(filter(ownership, (node, needed) => leadsTo(ownership, needed, node)));
    return this.waiters.flatMap((waiter) => {
      const [need] = cycles.get(waiter) ?? [];
      return need ? [{ waiter, lock: /** @type {Lock} */ (need.lock), owner: /** @type {Session} */ (need.nodes[0]) }] : [];
    });
  }

  /** The waits that are in a deadlock, or behind one. */
  deadlocked() {
    const { graph } = this;
    const stuck = stuckIn(filter(graph, (node, needed, { isOrder }) => !isOrder || !leadsTo(graph, needed, node)));
    return new Set(this.waiters.filter((waiter) => stuck.has(waiter)));
  }
}
