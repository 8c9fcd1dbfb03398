// SPDX-License-Identifier: Apache-2.0
/** The fencing token of this tab's latest grant of each lock, and whether anybody else has had the lock since the app last got it. */
import { keyOf } from "../base/lock-ref.js";
/** @import { GrantRef, Ref, StatedGrant } from "../base/internal.js" */

/** @typedef {[key: string, { token: number, isUnbroken: boolean, isLost?: boolean }][]} StoredTokens */

/**
 * How many locks are remembered. The next grant of a forgotten lock has `changedHands`, as if somebody else had held the lock in between.
 */
const LOCKS_MAX = 200;

/** @param {(grant: GrantRef) => void} onChange */
export function createOwnTokens(onChange) {
  /** Ordered by age, with the most recent grant last. @type {Map<string, StoredTokens[number][1]>} */
  let latest = new Map();

  return {
    has: (/** @type {GrantRef} */ grant) => latest.get(keyOf(grant))?.token === grant.fencingToken,

    /** Records a grant of the session, even one that the app never sees. @param {StatedGrant} grant */
    add(grant) {
      const { fencingToken: token, previousToken } = grant;
      const before = latest.get(keyOf(grant));
      if (before && before.token >= token) return;
      latest.delete(keyOf(grant));
      latest.set(keyOf(grant), { token, isUnbroken: !!before?.isUnbroken && previousToken === before.token });
      if (latest.size > LOCKS_MAX) latest.delete(latest.keys().next().value ?? "");
      onChange(grant);
    },

    /**
     * Records that the app has received this grant.
     * @param {GrantRef} grant @returns whether somebody else may have had the lock since the app last had it
     */
    show(grant) {
      const known = latest.get(keyOf(grant));
      if (known?.token !== grant.fencingToken) return true;
      const { isUnbroken } = known;
      known.isUnbroken = true;
      if (known.isLost) onChange(grant);
      known.isLost = false;
      return !isUnbroken;
    },

    /** Records that the client no longer trusts this grant, although it has not released it. @param {GrantRef} grant */
    lose(grant) {
      const known = latest.get(keyOf(grant));
      if (known?.token === grant.fencingToken) known.isLost = true;
      onChange(grant);
    },

    isLost: (/** @type {Ref} */ lock) => !!latest.get(keyOf(lock))?.isLost,

    /** Returns the tokens in the form in which they are stored for the next page of the tab. @returns {StoredTokens} */
    save: () => [...latest],
    restore: (/** @type {StoredTokens} */ stored) => void (latest = new Map(stored)),
  };
}

/** @typedef {ReturnType<typeof createOwnTokens>} OwnTokens */
