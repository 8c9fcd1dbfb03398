// SPDX-License-Identifier: Apache-2.0
import type RTM from "../rtm-locks.js";
import type { LockRef, Loose, Name, RTMOptions } from "../rtm-locks.js";

/** Options for the in-memory service. By default, it behaves like a newly installed node. */
export interface LockServiceOptions {
  /**
   * Replaces `setTimeout`, `setInterval`, `Date` and `performance.now` until you call `stop`, so that time only moves when you call
   * `advance`. Without this option, the service uses whatever clock your test has: the real one, or the fake timers of Vitest, Jest or
   * Node.js.
   */
  fakeTimers?: boolean;
  /**
   * Node settings that affect the behaviour of the service, under the names that they have in `conf/rtm-locks.yaml`.
   * @example new LockService({ settings: { "limits.waitersPerLock": 1, "lock.ttlMinSeconds": 1 } });
   */
  settings?: Record<string, number>;
  /**
   * The display names and avatars that a node would read from login tokens, by user id.
   * @example new LockService({ profiles: { alice: { name: "Alice" } } });
   */
  profiles?: Record<string, { name?: string; picture?: string }>;
  /**
   * The claim `allow` of the users' login tokens, by user id. A user who is not listed has all rights.
   * @example new LockService({ allow: { bob: ["class=subscribe,get,acquire,release"] } });
   */
  allow?: Record<string, readonly string[]>;
}

/**
 * An in-memory lock service for tests, which opens no port. It works with real SDK clients, so calls, events and errors are the same as
 * with a node. By the time a method's promise resolves, its effects have reached the clients.
 *
 * Conflicts need no special method. Log in a second user to hold a lock or to wait for it. For a `deadlock` event, let two users each own
 * one lock and wait for the other's.
 *
 * To test a handle, give it stub `load` and `save` functions, because `documentAt` needs your backend. After `revoke`, check its
 * `state.editable` and `state.lost`. Before you revoke, let a second user wait for the lock. Otherwise the handle gets it back at once,
 * and clears `lost`.
 */
export class LockService {
  constructor(options?: LockServiceOptions);

  /** Creates a client for this user and logs it in. Each call creates a new client, like a separate tab. */
  login(userId: Name, options?: Partial<RTMOptions>): Promise<RTM>;
  /** Creates a client for this user without logging it in. */
  client(userId: Name, options?: Partial<RTMOptions>): RTM;
  /**
   * Connects clients that your app creates itself to this service, whatever their URL. Pass it as the `WebSocket` option, or install it as
   * the global `WebSocket` before you load the app.
   */
  readonly WebSocket: any;

  /**
   * Revokes a lock as an operator would, so that the next waiter gets it. The owner's app is told who revoked the lock and why.
   * @example await service.revoke({ channel: "room", lockName: "seat-12", revokedBy: "Ms Lee", reason: "the exam is over" });
   */
  revoke(lock: Loose<LockRef> & { revokedBy?: string; reason?: string }): Promise<void>;
  /** Expires a lock, as if its owner had been offline for the whole ttl. */
  expire(lock: Loose<LockRef>): Promise<void>;

  /** Drops a user's connections and blocks new ones until you call `reconnect`. The ttl of the user's locks starts to run. */
  disconnect(userId: Name): Promise<void>;
  /**
   * Restores a user's network. Clients created by this service are connected when the promise resolves. Clients that your app created
   * reconnect after a delay.
   */
  reconnect(userId: Name): Promise<void>;
  /**
   * Simulates a user's device going to sleep: nothing is sent or received until you call `thaw`. The service notices after 15 seconds, and
   * then the ttl starts to run.
   */
  freeze(userId: Name): Promise<void>;
  /** Ends a `freeze`, and delivers everything that either side has sent in the meantime. */
  thaw(userId: Name): Promise<void>;

  /**
   * Makes the next request for this operation fail. Note that the SDK automatically retries temporary errors such as -14009.
   * @param op the name of the operation in the wire protocol, which is also the name of the method
   * @param cause the value of `detail.cause` in the error
   * @example service.refuseNext("acquireLock", -14010);
   */
  refuseNext(op: string, errorCode: number, cause?: string): void;

  /** Advances the clock and runs the timers that become due. Requires the `fakeTimers` option. */
  advance(ms: number): Promise<void>;
  /**
   * Closes all connections permanently and restores the global timers. Call it after each test, or the clients will keep the process
   * running.
   */
  readonly stop: () => Promise<void>;
}
