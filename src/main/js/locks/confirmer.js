// SPDX-License-Identifier: Apache-2.0
/**
 * Finds out whether the client's grants are still valid (protocol/sessions.md#heartbeats). Normally, heartbeats prove that. If they do not
 * cover a grant, or come too late, the client asks the lock's shard.
 */
import { VALID_PART, isVisible, now } from "../base/clock.js";
import { channelRefOf, lockRefOf } from "../base/lock-ref.js";
import { ignore } from "../base/promises.js";
import { claimsOfTicket } from "../base/ticket-claims.js";
/** @import { Acquired, AskedTicket, GrantRef, StatedGrant } from "../base/internal.js" */
/** @import { ChannelRef, LockListReply } from "../rtm-locks.js" */
/** @import { Request } from "../transport/requests.js" */

/** @typedef {{ n?: number, acked?: number, quorum?: boolean, returnMs?: number, held?: GrantRef[] }} Heartbeat */

/**
 * Gets the first ticket of a grant, which also proves that the grant was valid at `earliest` or later.
 * @typedef {(granted: Acquired, earliest: number) => AskedTicket} FirstTicket
 */

/** How many answered heartbeats to remember. The service acknowledges only recent ones. */
const HEARTBEATS_MAX = 64;
/** A client with more locks than this in a channel queries the whole channel instead of each lock. */
const NAMED_LOCKS_MAX = 8;

/**
 * @param {object} parts
 * @param {import("../transport/connection.js").Connection} parts.connection
 * @param {import("../transport/requests.js").Requests} parts.requests
 * @param {import("../transport/requests.js").Start} parts.start
 * @param {import("./grants.js").Grants} parts.grants
 * @param {(channel: ChannelRef) => number} parts.countIn how many locks the client has or wants there
 * @param {(locks: GrantRef[]) => void} parts.reportLost
 */
export function createConfirmer({ connection, requests, start, grants, countIn, reportLost }) {
  /** When each heartbeat of this connection was answered. @type {Map<number, number>} */
  const heartbeats = new Map();

  /** Gets a ticket. The reply also proves to this client that it still owns the lock. @param {GrantRef} lock @returns {Promise<string>} */
  const getTicket = async (lock) => {
    /** @param {{ ticket: string, endsInMs?: number }} reply @param {Request} request */
    const onReply = ({ ticket, endsInMs }, { sentAt = 0 }) => {
      grants.confirm([{ ...lock, endsInMs, ownerOnline: true }], sentAt);
      return ticket;
    };
    return start("getTicket", lock, { onReply }).promise;
  };

  /**
   * Asks for a ticket right behind an acquire. The node holds the request back until it has answered the acquire. If the acquire itself is
   * held back, the ticket is requested only after the grant.
   * @param {Request} acquire
   * @returns {FirstTicket}
   */
  const askBehind = (acquire) => {
    const askNow = (/** @type {Acquired} */ granted) => ({ askedAt: now(), promise: getTicket(lockRefOf(granted)) });
    if (requests.isPostponed(acquire)) return askNow;
    const request = requests.start("getTicket", { ...lockRefOf(acquire.fields), afterAcquire: true }, { waitMs: Infinity });
    request.promise.catch(ignore);
    acquire.promise.catch((error) => requests.abandon(request, error));
    return (granted, earliest) => {
      const lock = lockRefOf(granted);
      // A ticket is issued after its grant, so not before the end of the wait.
      const grantedAt = acquire.sentAt && granted.waitedMs ? acquire.sentAt + VALID_PART * granted.waitedMs : 0;
      const askedAt = Math.max(request.sentAt ?? 0, grantedAt);
      if (requests.get(request.id) !== request || askedAt < earliest) {
        requests.abandon(request, "outdated");
        return askNow(granted);
      }
      requests.endWait(request);
      request.onReply = ({ ticket, endsInMs }) => {
        if (claimsOfTicket(ticket).fencingToken !== lock.fencingToken) return getTicket(lock);
        grants.confirm([{ ...lock, endsInMs, ownerOnline: true }], askedAt);
        return ticket;
      };
      return { askedAt, promise: request.promise };
    };
  };

  /** Asks the shard whether this client owns a lock. Reuses a pending query that was sent at `earliest` or later. @param {GrantRef} lock */
  const askShard = (lock, earliest = -Infinity) => {
    const channel = channelRefOf(lock);
    const only = countIn(channel) > NAMED_LOCKS_MAX ? undefined : lock.lockName;
    const asked = requests.matching("getLock", channel).find(({ isPatient, fields, sentAt = Infinity }) =>
      isPatient && sentAt >= earliest && (fields.only ?? lock.lockName) === lock.lockName);
    /** @param {LockListReply} reply @param {Request} request */
    const onReply = ({ locks }, { sentAt = 0 }) => {
      // Each owner of a shared lock has a token of its own.
      /** @type {StatedGrant[]} */
      const owned = locks.flatMap(({ lockName, holders = [], ...first }) => [{ ...first, online: first.ownerOnline }, ...holders]
        .map(({ fencingToken, endsInMs, online }) => ({ ...channel, lockName, fencingToken, endsInMs, ownerOnline: online })));
      grants.confirm(owned, sentAt);
      reportLost(grants.missingIn(channel, owned).filter(({ lockName }) => lockName === (only ?? lockName)));
    };
    const { promise } = asked ?? requests.start("getLock", { ...channel, only }, { onReply, isPatient: true });
    // A login token may allow acquiring locks but not listing them, so fall back on `getTicket`, whose success also proves ownership. Skip
    // that if the client has stopped connecting, because `getTicket` would log it in again.
    return promise.catch((error) => (connection.isOff() ? Promise.reject(error) : getTicket(lock)));
  };

  const confirmGrants = () => {
    for (const lock of grants.needingConfirmation()) askShard(lock).catch(ignore);
  };

  return {
    confirmGrants,
    getTicket,
    askBehind,
    askShard,

    /** @param {number} sentAt */
    onLogin(sentAt) {
      heartbeats.clear();
      heartbeats.set(0, sentAt);
    },

    /**
     * Answers a heartbeat at once, because the grants are extended when a later heartbeat acknowledges the answer.
     * @param {Heartbeat} heartbeat
     */
    onHeartbeat({ n = 0, acked = 0, quorum = false, returnMs = 0, held }) {
      const answeredAt = now();
      const visible = isVisible() || undefined;
      if (connection.send(JSON.stringify({ op: "heartbeat", n, visible }))) heartbeats.set(n, answeredAt);
      const acknowledgedAt = heartbeats.get(acked);
      if (held) reportLost(grants.missingAmong(held));
      if (quorum && acknowledgedAt !== undefined) grants.onHeartbeatAcknowledged(acknowledgedAt);
      if (returnMs && acknowledgedAt !== undefined) grants.onReconnectWindow(acknowledgedAt + VALID_PART * returnMs);
      heartbeats.delete(n - HEARTBEATS_MAX);
      confirmGrants();
    },
  };
}
