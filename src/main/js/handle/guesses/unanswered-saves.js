// SPDX-License-Identifier: Apache-2.0
/**
 * Guesses what has become of the saves that got no clear answer, and so tells a handle's own saves
 * from somebody else's. A save has *landed* if it explains what is stored. These rules are frozen:
 * when they cannot tell, the edit becomes a draft.
 * @format
 */
import {
  changedFields,
  hasVersion,
  isSameContent,
  isSameJson,
  isSameTrimmed,
  recordsOf,
} from "../comparison.js";
import { hasSameHidden } from "../content.js";
import { AT_ONCE, NEVER, isAlone } from "../save-state.js";
import { doubtsAfter } from "./doubts.js";
import {
  carryOver,
  hasChanged,
  isSameExceptForSpace,
  isStoredRewritten,
  isStoredTrimmed,
  originAfter,
  writtenFields,
} from "./written-fields.js";
/** @import { Content } from "../content.js" */
/** @import { Answered, Base, Context, Loaded } from "../save-state.js" */
/** @import { State, Stored, Transition } from "../save-state.js" */
/** @import { Doubt } from "./doubts.js" */
/** @import { WrittenField } from "./written-fields.js" */

/**
 * @typedef {object} Comparison
 * @property {Doubt[]} landed the doubts that explain what is stored
 * @property {Content} [mine] the value that the user goes on with; missing if the stored value
 *   replaces it
 * @property {boolean} [isStored] whether `mine` is what is stored
 * @property {boolean} [mayBeAccepted] whether the new version may come from her acceptance
 *
 * @typedef {object} Consequences
 * @property {Doubt[]} settled the doubts that can be forgotten
 * @property {boolean} needsNewKey whether the editor must show `mine` anew
 * @property {Pick<Base, "origin" | "isOwn" | "isEchoed">} marks what the new base remembers
 *
 * @typedef {Comparison & Consequences} Finding
 *
 * @typedef {object} Evidence
 * @property {Base} base
 * @property {Content} content what is stored
 * @property {boolean} wasAlone whether nobody else has had the lock since the base was read
 * @property {boolean} isSameVersion
 * @property {number} writes how many there have been since the base; NaN if versions do not count
 */

/** A larger version is a time, and says nothing about the number of writes. */
const COUNTER_MAX = 1e9;
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d/;

// What the answer to a save shows

/**
 * Whether the response to a redirected save shows that it was stored. The redirect may have led to
 * a sign-in page, or to a GET of the document. After a redirect to another path (`hasMoved`), the
 * save has most likely arrived there, so any change of a field counts.
 * @param {Base} base
 * @param {Answered} event
 */
function provesSave(base, { sent, version, response }) {
  const { body, hasMoved } = response ?? {};
  // A field that is back at its origin may be the user's change, so it needs proof too.
  const fields = writtenFields({ ...base, origin: undefined }, sent.json, JSON.stringify(body));
  const keepsVersion = hasVersion(base, version ?? base.version);
  if (keepsVersion) return !!version && isSameExceptForSpace(base.content.copy(), sent.copy());

  const isDocument = body && typeof body === typeof sent.value;
  const fitsSave = (/** @type {WrittenField} */ field) => {
    if (field.now === undefined || isStoredRewritten(field)) return true;
    return hasMoved && hasChanged(field);
  };
  return !isDocument || fields.every(fitsSave);
}

/**
 * Passes only a save that is surely stored to the transition `answered`. Any other becomes a doubt,
 * and a load is due.
 * @param {Transition<Answered>} answered
 * @returns {Transition<Answered>}
 */
export const doubtingAnswers = (answered) => (state, context, event) => {
  const { dispute, response } = event;
  // A new version proves nothing if an earlier save can have caused it.
  const isProvable = dispute === "redirected" && !state.doubts.length;
  const isProven = isProvable && provesSave(state.base, event);
  if (!dispute || isProven) return answered(state, context, event);
  return {
    ...state,
    base: { ...state.base, disputed: { token: state.request?.token, response } },
    request: undefined,
    doubts: doubtsAfter(state, dispute),
    due: state.edit ? AT_ONCE : NEVER,
  };
};

// What a load shows

/**
 * Whether this value is what is stored. It may be trimmed if nobody else can have written it.
 * @param {string | undefined} json
 * @param {Evidence} evidence
 */
function isSaveOf(json, { content, wasAlone, writes }) {
  if (!content.json) return false;
  const isOnlyWriter = wasAlone || writes <= 1;
  return isSameJson(json, content.json) || (isOnlyWriter && isSameTrimmed(json, content.json));
}

/** @param {Evidence} evidence */
function isBaseStored(evidence) {
  const { base, content } = evidence;
  if (base.isUnnumbered) return isSaveOf(base.content.json, evidence);
  const isEditable = !base.isGlimpse || base.isEchoed;
  const baseJson = base.stored ?? base.content.json;
  return isEditable && content.json && isSameJson(baseJson, content.json);
}

/**
 * The fields that a save has not written may differ only if there is more evidence for it: its
 * redirect, or a counter that shows no other write.
 * @param {Doubt} doubt
 * @param {Evidence} evidence
 */
function hasLanded({ json, outcome }, evidence) {
  const { base, content, wasAlone, writes } = evidence;
  if (isSaveOf(json, evidence)) return true;
  if (!wasAlone || outcome === "refused") return false;
  const fields = writtenFields(base, json, content.json);
  if (outcome === "redirected") return fields.length > 0 && fields.every(isStoredRewritten);
  return writes === 1 && fields.some(hasChanged) && fields.every(isStoredTrimmed);
}

/**
 * The owner's redirected saves, if they all just repeated the base, and there is a new version.
 * Such an acceptance writes no field by which it could be recognized, except a timestamp.
 * @param {Doubt[]} doubts
 * @param {Evidence} evidence
 */
function acceptancesAmong(doubts, { base, wasAlone, isSameVersion }) {
  if (!base.content.json || !wasAlone || isSameVersion) return [];
  const open = doubts.filter(({ outcome }) => outcome !== "refused");
  const isAcceptance = (/** @type {Doubt} */ doubt) =>
    doubt.outcome === "redirected" &&
    isSameJson(doubt.json, base.content.json) &&
    hasSameHidden(doubt, base.content);
  return open.every(isAcceptance) ? open : [];
}

/**
 * The best explanation of what is stored.
 * @param {Doubt[]} doubts
 * @param {Evidence} evidence
 */
function landedAmong(doubts, evidence) {
  const { base, content, isSameVersion } = evidence;
  const explains = (/** @type {Doubt} */ doubt) => hasLanded(doubt, evidence);
  if (isSameVersion && isBaseStored(evidence)) {
    // A backend that trims may find nothing to write, and keep its version.
    const redirected = doubts.filter(({ outcome }) => outcome === "redirected");
    return redirected.filter((doubt) => hasSameHidden(doubt, content)).filter(explains);
  }
  const acceptances = acceptancesAmong(doubts, evidence);
  if (acceptances.length && differsOnlyInTimes(content.json, base.content.json)) return acceptances;

  const landed = doubts.filter(explains);
  const exact = landed.filter(({ json }) => json && isSameJson(json, content.json));
  // A save that got a conflict has only landed if the browser has sent it twice, so every other
  // explanation comes first.
  const withoutConflict = landed.filter(({ outcome }) => outcome !== "conflict");
  return [exact, withoutConflict].find((some) => some.length) ?? landed;
}

/** @param {string | undefined} storedJson @param {string | undefined} sentJson */
function lacksOnlyTrailingSpace(storedJson, sentJson) {
  const [now, sent] = recordsOf(storedJson, sentJson);
  return changedFields(now, sent).every(
    (key) => typeof sent[key] === "string" && sent[key].trimEnd() === now[key],
  );
}

/**
 * Whether a save may have been stored, and then reverted by somebody else. Nobody sees space at the
 * end of a field, so its loss is no revert.
 * @param {Doubt[]} doubts
 * @param {Evidence} evidence
 */
function mayBeReverted(doubts, { content, wasAlone, isSameVersion, writes }) {
  const mayHaveLanded = doubts
    .filter(({ json }) => !lacksOnlyTrailingSpace(content.json, json))
    .some(({ outcome }) => (wasAlone ? outcome === "unknown" : outcome !== "refused"));
  const mayHideWrites = !writes && !isSameVersion && !wasAlone;
  return mayHaveLanded && (writes > 1 || mayHideWrites);
}

/**
 * Compares what is stored with the base, the edit and the doubts.
 * @param {{ base: Base, edit?: Content, doubts: Doubt[] }} known
 * @param {Stored} stored
 * @param {boolean} wasAlone whether nobody else has had the lock since the base was read
 * @returns {Comparison}
 */
export function compare({ base, edit, doubts }, { content, version }, wasAlone) {
  const isSameVersion = hasVersion(base, version);
  const writes = Number(version) < COUNTER_MAX ? Number(version) - Number(base.version) : NaN;
  const evidence = { base, content, wasAlone, isSameVersion, writes };
  const hasNobodyWritten = isSameVersion && version !== undefined;

  if (!edit) {
    const isConfirmedSave = hasNobodyWritten && !base.stored;
    if (isConfirmedSave) {
      return { landed: [], mine: carryOver(base, base.content, content, base.content) ?? content };
    }
    return { landed: [], mine: isBaseStored(evidence) ? base.content : undefined };
  }

  const landed = landedAmong(doubts, evidence);
  if (isSameContent(edit, content)) return { landed, mine: edit, isStored: true };
  if (landed.length) {
    const hasOtherHidden = landed.some((doubt) => !hasSameHidden(doubt, edit));
    const [mine, ...others] = landed.map((doubt) =>
      carryOver(base, doubt, content, edit, hasOtherHidden, writes === 1),
    );
    const isClear = others.every((other) => other?.json === mine?.json);
    const isStored = !hasOtherHidden && landed.every(({ json }) => json === edit.json);
    return { landed, mine: isClear ? mine : undefined, isStored };
  }

  const isUntouched = isBaseStored(evidence) && !mayBeReverted(doubts, evidence);
  const mayBeAccepted = acceptancesAmong(doubts, evidence).length > 0;
  return { landed, mine: isUntouched || hasNobodyWritten ? edit : undefined, mayBeAccepted };
}

/** @param {unknown} value */
const isTime = (value) =>
  typeof value === "number" ? value > COUNTER_MAX : ISO_TIME.test(`${value}`);

/**
 * Whether each field that differs holds a timestamp in the newer record.
 * @param {string} [newerJson]
 * @param {string} [olderJson]
 */
function differsOnlyInTimes(newerJson, olderJson) {
  const [newer, older] = recordsOf(newerJson, olderJson);
  return changedFields(newer, older).every((key) => isTime(newer[key]));
}

/**
 * What the result of a load means for the edit and the doubts.
 * @param {State} state
 * @param {Context} context
 * @param {Loaded} event
 * @returns {Finding}
 */
export function explainLoad(state, { can }, { stored, access }) {
  const { base, edit, doubts } = state;
  const { content, version } = stored;
  const comparison = compare(state, stored, isAlone(base, access));
  const { landed, mine, isStored, mayBeAccepted } = comparison;

  // After a conflict, the fields that were carried over may be somebody else's, so the editor must
  // show them. But a browser that loses an answer sends the save again, and gets a conflict too. An
  // app that merges responses shows such fields without a new key.
  const mayBeForeign = mine !== edit && landed[0]?.outcome === "conflict";
  const needsNewKey = mayBeForeign && !can.merge && !differsOnlyInTimes(mine?.json, edit?.json);

  // A save can still arrive while the version is the one that it expects. But like any confirmed
  // save, a redirected one ends the earlier doubts. The backend may keep its version, so repeating
  // it would not help.
  const isConfirmed = landed.some(
    (each) => each.outcome === "redirected" && each === doubts.at(-1),
  );
  const othersMayArrive = hasVersion(base, version) && !isConfirmed;

  const sentJson = landed.at(-1)?.json ?? (isStored ? edit?.json : undefined);
  return {
    ...comparison,
    needsNewKey,
    settled: othersMayArrive ? landed : doubts,
    marks: {
      origin: mine && !mayBeForeign ? originAfter(base, sentJson, content.json) : undefined,
      // A watcher that saves each new value would otherwise accept it again and again.
      isOwn: landed.length > 0 || mayBeAccepted || (base.isOwn && !!mine),
      isEchoed: base.isEchoed && isSameJson(base.content.json, content.json),
    },
  };
}
