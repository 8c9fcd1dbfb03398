// SPDX-License-Identifier: Apache-2.0
/**
 * The final step of each command (`lock/Settlement.java`). A command makes its own changes and notes which locks it has touched. Waiters
 * get their locks only here, so a lock never gets a new owner from its queue halfway through a command.
 */
import { WaitGraph } from "./wait-graph.js";

/** @typedef {import("./lock.js").Lock} Lock */

export class Settlement {
  /**
   * The locks that the current command has affected. `run` checks each for a waiter that can now have it, a take-over that is due, and a
   * new deadlock.
   * @type {Lock[]}
   */
  touched = [];
  /** The owner that has left a lock in this command, and why. @type {Map<Lock, { previousOwner: string, cause: string }>} */
  formerOwners = new Map();
  /** The grants that this command is moving to another session of their user. @type {Map<Lock, import("./owner.js").Owner>} */
  movedGrants = new Map();
  /**
   * The waiter to whom an owner has handed a lock over in this command. It gets the lock ahead of the queue.
   * @type {import("./waiter.js").Waiter | undefined}
   */
  heir = undefined;

  /** @param {import("./service.js").Service} service */
  constructor(service) {
    this.service = service;
  }

  run() {
    for (const lock of [...this.touched]) lock.takeOver?.waiter.completeTakeOver();
    this.heir?.grantFromQueue();
    this.heir = undefined;
    const channels = new Set();
    let graphs;
    do {
      this.grantInOrder();
      for (const { channel } of this.touched.splice(0)) channels.add(channel);
      graphs = [...channels].map((channel) => new WaitGraph(channel));
    } while (this.grantInCycles(graphs));
    this.formerOwners.clear();
    this.movedGrants.clear();
    this.reportDeadlocks(graphs);
  }

  /**
   * If the user is moving the lock from another session to this new owner, returns the previous grant, whose time limits continue.
   * @param {import("./owner.js").Owner} owner
   */
  takeMovedGrant({ lock, session, isShared }) {
    const moved = this.movedGrants.get(lock);
    this.movedGrants.delete(lock);
    return moved?.session.userId === session.userId && !isShared ? moved : undefined;
  }

  /**
   * Grants each affected lock to its waiters in queue order, as long as it has room. A grant may add more locks to `touched`, which this
   * loop then visits too.
   */
  grantInOrder() {
    for (const lock of this.touched) {
      const findNext = () => lock.waiters.find((waiter) => waiter.session.isOnline && !waiter.firstUnavailable());
      for (let next = findNext(); next; next = findNext()) next.grantFromQueue();
    }
  }

  /** @param {WaitGraph[]} graphs @returns {boolean} whether a waiter was granted out of turn to break a cycle */
  grantInCycles(graphs) {
    let hasGranted = false;
    for (const graph of graphs) {
      for (const waiter of graph.waiters) {
        if (!graph.mayPass(waiter)) continue;
        waiter.grantFromQueue();
        hasGranted = true;
      }
    }
    return hasGranted;
  }

  /** Sends `DEADLOCK` once for each deadlocked wait, and again after each login. @param {WaitGraph[]} graphs */
  reportDeadlocks(graphs) {
    const deadlocks = graphs.flatMap((graph) => graph.deadlocks()).filter(({ waiter }) => !waiter.isDeadlockReported);
    for (const { waiter, lock, owner } of deadlocks.sort((a, b) => a.waiter.request.id - b.waiter.request.id)) {
      waiter.isDeadlockReported = true;
      const event = { event: "session", type: "DEADLOCK", ...lock.ref, requestId: waiter.request.id, owner: owner.userId };
      waiter.session.send({ ...event, timestamp: this.service.now });
    }
  }
}
