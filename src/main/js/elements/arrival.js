// SPDX-License-Identifier: Apache-2.0
/** What the way in which a rendering has arrived says about its values. Pure. */
/** @import { Basis } from "./ledger.js" */

/**
 * @typedef {"button" | "turn" | "oldValues"} OwnReload why an element has loaded the latest version
 * @typedef {{ type: NavigationTimingType | OwnReload, isRedirected?: boolean }} Navigation
 *
 * What the earlier renderings of a lock's form in this tab have recorded.
 * @typedef {object} Trail
 * @property {Basis | null} [basis] of the latest one; null if its fields had the values of other data
 * @property {number} [values] the hash of the values in the latest one that showed stored data
 * @property {string} [entry] its place in the tab's history
 * @property {boolean} [isMixed] they were not all of the same data
 * @property {boolean} [showsSubmission] it may be the answer to a submission, which a reload repeats
 * @property {{ isKept: boolean }} [submitted] it has been submitted, with or without drafts of all its edits
 *
 * @typedef {ReturnType<typeof arrive>} Arrival
 */

/**
 * @param {Trail} trail
 * @param {{ basis: Basis, version?: string, values?: number }} rendering
 * @param {object} way
 * @param {Navigation} [way.navigation] absent if a script has inserted the form
 * @param {string} [way.entry] absent if the browser does not name the entries of its history
 * @param {boolean} [way.isCopy] of an earlier form, as in Turbo's cache
 * @param {boolean} [way.isInPlace] the fields of the previous rendering are still there, as after morphing
 * @param {boolean} [way.mayFollowSubmission] the address and the referrer are those that a submission of the form would have
 */
export function arrive(trail, { basis, version, values }, { navigation, entry, isCopy, isInPlace, mayFollowSubmission }) {
  const { basis: previous, isMixed, submitted } = trail;
  const isLatestEntry = !!entry && entry === trail.entry;
  const isBack = navigation?.type === "back_forward";
  const isReload = navigation?.type === "reload";
  const isOtherData = previous !== undefined && previous !== basis;
  const isFromCache = isBack || !!isCopy;
  const isAnswer = !!submitted && !navigation?.isRedirected && !(version !== undefined && isOtherData);
  const showsSubmission = isAnswer || (isReload && !!trail.showsSubmission);
  // A version can miss a part of its form.
  const hasChanged = isOtherData || (!showsSubmission && trail.values !== undefined && trail.values !== values);
  const mayHaveOldValues = isBack ? previous === undefined || hasChanged || (!!isMixed && !isLatestEntry) : isReload && hasChanged;
  const isSurelyFresh = !isFromCache && (version !== undefined || !!navigation?.isRedirected);
  const isFresh = isInPlace || mayHaveOldValues ? false : isSurelyFresh || undefined;
  const isUnrecorded = navigation?.type === "navigate" && !navigation.isRedirected && !submitted && !!mayFollowSubmission;
  return {
    /** For the next rendering. @type {Trail} */
    trail: {
      basis: mayHaveOldValues ? null : basis,
      values: showsSubmission ? trail.values : values,
      entry,
      isMixed: isMixed || hasChanged,
      showsSubmission,
      submitted: undefined,
    },
    isFromCache,
    isFromHistory: isBack,
    isForTurn: navigation?.type === "turn",
    /** The browser may restore the values of an older version, which cannot be told apart from those that scripts fill in. */
    mayHaveOldValues,
    /** Undefined if only the server can say. */
    isFresh,
    /** It may be the answer to a submission from a page on which the element did not run. */
    isUnrecorded,
    /** It may be the answer to a submission, and then has the values of a rendering that was made before. */
    showsSubmission,
    /** It shows what was stored when it was rendered, so a second rendering can only tell of later writes. */
    isAsStored: !!isFresh && !isUnrecorded && !showsSubmission,
    /** It may show submitted values of which there is no draft. */
    hasUnreadEdits: submitted?.isKept === false && !navigation?.isRedirected && !isOtherData,
  };
}

/** A page is back from the browser's cache, with its script running. @param {Arrival} arrival @param {Trail} trail @returns {Trail} */
export const returnTo = (arrival, { isMixed }) => ({ ...arrival.trail, isMixed });
