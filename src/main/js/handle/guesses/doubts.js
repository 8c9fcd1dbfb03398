// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the list of *doubts*: the saves that were sent, and were not confirmed. A later load shows
 * what has become of them (unanswered-saves.js).
 * @format
 */
import { hasSameHidden } from "../content.js";
/** @import { Content } from "../content.js" */
/** @import { Situation, State } from "../save-state.js" */

/**
 * @typedef {object} Doubt
 * @property {string} [json]
 * @property {unknown[]} [hidden]
 * @property {"unknown" | "conflict" | "redirected" | "refused"} outcome
 *
 * @typedef {{ at: number, pauseMs: number }} Recheck
 */

/** @param {Content} sent @param {Doubt["outcome"]} outcome @returns {Doubt} */
export const doubtOf = ({ json, hidden }, outcome) => ({ json, hidden, outcome });

/**
 * Adds a doubt at the end. It replaces an equal one, and only the latest refusal is kept.
 * @param {Doubt[]} doubts
 * @param {Doubt} doubt
 */
export function withDoubt(doubts, doubt) {
  const isReplaced = (/** @type {Doubt} */ old) => {
    const isSameValue = old.json === doubt.json && hasSameHidden(old, doubt);
    return old.outcome === doubt.outcome && (isSameValue || old.outcome === "refused");
  };
  return [...doubts.filter((old) => !isReplaced(old)), doubt];
}

/**
 * The doubts, with that of the save that is running.
 * @param {State} state
 * @param {Doubt["outcome"]} outcome
 */
export function doubtsAfter({ doubts, request }, outcome) {
  if (!request?.sent || request.isAbandoned) return doubts;
  return withDoubt(doubts, doubtOf(request.sent, outcome));
}

/**
 * The saves that may have been stored, or may yet be. A refused one is only remembered in case a
 * load finds it.
 * @param {State} state
 */
export const openDoubts = (state) =>
  doubtsAfter(state, "unknown").filter(({ outcome }) => outcome !== "refused");

/** @param {State} state */
export const hasOpenDoubts = (state) => openDoubts(state).length > 0;

/** @type {Recheck} */
export const FIRST_RECHECK = { at: 0, pauseMs: 1000 };

/** Each load doubles the pause. @param {Recheck} recheck @param {number} now @returns {Recheck} */
export const recheckAfter = ({ pauseMs }, now) => ({ at: now + pauseMs, pauseMs: 2 * pauseMs });

/** Whether the save of a discarded edit may yet be stored. @param {State} state */
export const hasDiscardedDoubt = ({ edit, doubts }) =>
  !edit && doubts.some(({ outcome }) => outcome === "unknown");

/**
 * When to look for a discarded save that may still arrive. The user may be typing by then, so
 * `load` must not write to her editor.
 * @param {State} state
 * @param {Situation} situation
 */
export function recheckAt(state, { lock, can }) {
  const mayLoad = can.recheck && lock === "holding";
  return hasDiscardedDoubt(state) && mayLoad ? state.recheck.at : Infinity;
}
