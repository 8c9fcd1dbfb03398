// SPDX-License-Identifier: Apache-2.0
/** Implements the methods of `LockService` with which a test controls the in-memory service. `index.d.ts` documents them. */
import { HANDLE_PORT } from "../api/handle-port.js";
import { OPERATOR } from "../base/request-rules.js";
import { asName, asRef, withoutUnset } from "../base/values.js";
import { FakeTimers, settle } from "./fake-timers.js";
import { createSocketClass } from "./memory-socket.js";
import { GatewayRefusal } from "./requests.js";
import { Rights } from "./rights.js";
import { SETTINGS, Service, TAKEN_OVER } from "./service.js";

/** A dummy URL. Each client gets a different one, because the SDK finds a stored session by its URL. */
const URL = "ws://rtm-locks.test/rtm?client=";
let clientCount = 0;

/**
 * @param {any} RTM the class of clients
 * @param {{ fakeTimers?: boolean, settings?: object, profiles?: object, allow?: object }} [options]
 * @returns {any}
 */
export const createTestService = (RTM, options) => {
  const { fakeTimers = false, profiles = {}, allow = {} } = withoutUnset(options);
  const settings = withoutUnset(options?.settings);
  for (const name of Object.keys(settings))
    if (!(name in SETTINGS)) throw new Error(`unknown setting ${name}; expected one of ${Object.keys(SETTINGS).join(", ")}`);
  const rights = new Map(Object.entries(allow).map(([userId, rules]) => [userId, new Rights(rules)]));
  const clock = fakeTimers ? new FakeTimers().install() : undefined;
  const service = new Service(settings);
  service.profiles = new Map(Object.entries(profiles));
  service.rights = rights;
  const cut = new Set();
  const frozen = new Map();
  const WebSocket = createSocketClass(service, cut, frozen);
  /** @type {Map<string, any[]>} */
  const clients = new Map();

  const client = (/** @type {string} */ userId, options = {}) => {
    const rtm = new RTM({ url: `${URL}${++clientCount}`, userId, WebSocket, ...withoutUnset(options) });
    clients.set(rtm.userId, [...(clients.get(rtm.userId) ?? []), rtm]);
    return rtm;
  };

  /** @param {any} ref */
  const ownedLock = (ref) => {
    const { channel, channelType = "MESSAGE", lockName } = asRef(ref);
    const lock = service.channel({ channel, channelType: `${channelType}` }).locks.get(lockName);
    if (!lock?.owners.length) throw new Error(`nobody owns the lock '${lockName}' of the channel '${channel}'`);
    return lock;
  };

  /** Logs in those of these clients that are waiting to reconnect. @param {any[]} some */
  const wake = (some) =>
    some.filter(({ linkState }) => linkState === "DISCONNECTED" || linkState === "SUSPENDED").map((rtm) => {
      // `login` alone may pause after failed logins, and the test's clock may stand still.
      rtm.lock[HANDLE_PORT]().connection.open();
      return rtm.login();
    });

  const thaw = (/** @type {unknown} */ userId) => {
    const tasks = frozen.get(userId) ?? [];
    frozen.delete(userId);
    for (const task of tasks) task();
  };

  /** Ends the clients of disconnected and frozen users, which would otherwise keep reconnecting and keep the process running. */
  const endUnreachableClients = async () => {
    const users = new Set([...cut, ...frozen.keys()]);
    if (!users.size) return;
    for (const userId of users) service.stoppedUsers.add(userId);
    for (const session of service.sessions.values()) if (users.has(session.userId)) service.forget(session);
    cut.clear();
    for (const userId of users) thaw(userId);
    await settle();
    for (const userId of users) for (const login of wake(clients.get(userId) ?? [])) login.catch(() => {});
  };

  return {
    WebSocket,
    client,

    async login(/** @type {string} */ userId, options = {}) {
      const rtm = client(userId, options);
      await rtm.login();
      return rtm;
    },

    async revoke(/** @type {any} */ { revokedBy, reason, ...ref }) {
      const lock = ownedLock(ref);
      lock.revoke(lock.owners, OPERATOR, { revokedBy: asName(revokedBy) ?? OPERATOR, reason: reason ?? undefined });
      service.settlement.run();
      await settle();
    },

    async expire(/** @type {any} */ ref) {
      for (const owner of [...ownedLock(ref).owners]) owner.expire("OFFLINE");
      service.settlement.run();
      await settle();
    },

    refuseNext(/** @type {string} */ op, /** @type {number} */ errorCode, /** @type {string | undefined} */ cause) {
      const refusal = new GatewayRefusal(errorCode, `refused by the test: ${errorCode}`, cause ? { cause } : undefined);
      service.refusals.set(op, [...(service.refusals.get(op) ?? []), refusal]);
    },

    async disconnect(/** @type {unknown} */ user) {
      const userId = asName(user);
      cut.add(userId);
      for (const connection of service.connections) if (connection.userId === userId) connection.break();
      await settle();
    },

    async reconnect(/** @type {unknown} */ user) {
      const userId = asName(user);
      cut.delete(userId);
      await Promise.all(wake(clients.get(userId) ?? []));
      await settle();
    },

    async freeze(/** @type {unknown} */ user) {
      const userId = asName(user);
      await settle();
      if (!frozen.has(userId)) frozen.set(userId, []);
    },

    async thaw(/** @type {unknown} */ user) {
      thaw(asName(user));
      await settle();
    },

    async advance(/** @type {number} */ ms) {
      if (!clock) throw new Error("this service has no clock: pass { fakeTimers: true }, or advance your test framework's fake timers");
      if (!Number.isFinite(Number(ms))) throw new TypeError(`advance needs a number of milliseconds, but got ${ms}`);
      await clock.advance(Number(ms));
    },

    async stop() {
      for (const connection of [...service.connections]) service.close(connection, TAKEN_OVER);
      // With `fakeTimers`, unreachable clients need not be stopped, because their reconnect timers are discarded with the fake clock.
      if (!clock) await endUnreachableClients();
      await settle();
      for (const timer of service.timers) timer.cancel();
      clock?.restore();
    },
  };
};
