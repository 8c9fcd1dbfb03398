// SPDX-License-Identifier: Apache-2.0
/**
 * What a client offers to `rtm-locks/handle`. That module may come from another bundle than the client, so it gets the client's clock and
 * errors from here rather than importing copies of them.
 *
 * The two may also be of different releases. Remove nothing from the port, and give each addition a fallback in handle/port.js.
 */

/**
 * @typedef {object} HandlePort
 * @property {(options: import("../base/internal.js").ClaimOptions, listener: import("../base/internal.js").ClaimListener) => Keeper} keep
 * @property {import("../locks/grants.js").Grants} grants
 * @property {Session["listeners"]} listeners
 * @property {Session["isEnded"]} isEnded
 * @property {Session["isOnline"]} isOnline
 * @property {Session["tokenError"]} tokenError
 * @property {import("../locks/writers.js").Writers} writers
 * @property {() => number} now
 * @property {typeof import("../base/errors.js").LockLostError} LockLostError
 * @property {typeof import("../base/errors.js").refusal} refusal
 * @property {typeof import("../base/errors.js").waitsForItself} waitsForItself
 * @property {typeof import("../base/arguments.js").readDuration} readDuration
 * @property {typeof import("../base/arguments.js").readPageClaim} readPageClaim
 * @property {typeof import("../locks/lock-turns.js").blockerOf} blockerOf
 *
 * @typedef {import("./keeper.js").Keeper} Keeper
 * @typedef {import("../session/session.js").Session} Session
 */

/** The method of `rtm.lock` that returns the port. */
export const HANDLE_PORT = Symbol.for("rtm-locks.handle");

/**
 * The key of an option for handles whose callbacks close over the state of a render, as in React. The option is a function that returns a
 * promise while the latest `touch` has not been rendered yet.
 */
export const NEXT_RENDER = Symbol.for("rtm-locks.nextRender");

/** The state of a handle without a lock. @type {import("../rtm-locks.js").HandleState} */
export const OFF = {
  lock: null, status: "idle", phase: "idle", editable: false, value: undefined, drafts: [], grant: null, position: 0, waiters: [],
  unsaved: false, saving: false, takingOver: false,
};
