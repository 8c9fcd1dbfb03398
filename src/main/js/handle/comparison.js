// SPDX-License-Identifier: Apache-2.0
/**
 * Compares JSON values, and tells a handle's own saves from somebody else's. The order of an
 * object's keys never matters, because databases change it.
 * @format
 */
import { digitsOf } from "../base/values.js";
import { contentOf, hasSameHidden, isBlank, isObject } from "./content.js";
/** @import { Json } from "../base/internal.js" */
/** @import { Content } from "./content.js" */
/** @import { Base, Doubt, Stored } from "./save-machine.js" */

/** A larger version is a time, and says nothing about the number of writes. */
const COUNTER_MAX = 1e9;
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d/;

/** @param {unknown} value @returns {value is Record<string, unknown>} */
export const isRecord = (value) => !!value && typeof value === "object" && !Array.isArray(value);

/** @param {string} _key @param {unknown} value */
const sortKeys = (_key, value) =>
  isRecord(value)
    ? Object.fromEntries(
        Object.keys(value)
          .sort()
          .map((key) => [key, value[key]]),
      )
    : value;

/** @param {unknown} a @param {unknown} b */
export const isSameValue = (a, b) => JSON.stringify(a, sortKeys) === JSON.stringify(b, sortKeys);

/** @param {string | undefined} a @param {string | undefined} b */
export const isSameJson = (a, b) =>
  a === b || (!!a && a.length === b?.length && isSameValue(JSON.parse(a), JSON.parse(b)));

/** @param {Record<string, unknown>} before @param {Record<string, unknown>} after */
export const changedFields = (before, after) =>
  Object.keys({ ...before, ...after }).filter((key) => !isSameValue(before[key], after[key]));

/**
 * Parses JSON, and normalizes the line ends and the surrounding space of each string.
 * @returns {Json}
 */
const parseTrimmed = (json = "null") =>
  JSON.parse(json, (_key, value) =>
    typeof value === "string" ? value.replaceAll("\r\n", "\n").trim() : value,
  );

/** @param {string | undefined} a @param {string | undefined} b */
export const isSameTrimmed = (a, b) => isSameValue(parseTrimmed(a), parseTrimmed(b));

/** @param {unknown} a @param {unknown} b */
const isSameExceptForSpace = (a, b) =>
  isSameTrimmed(JSON.stringify(a)?.replace(/ +/g, " "), JSON.stringify(b)?.replace(/ +/g, " "));

/**
 * Reduces a value to its letters and digits, to ignore a backend's changes to white space, case and
 * markup.
 * @param {unknown} value
 */
const lettersOf = (value) =>
  `${JSON.stringify(value, sortKeys)}`
    .toLowerCase()
    .replace(/\\[nrt]|<[^<>]*>|&#?\w+;|[^\p{L}\p{N}]/gu, "");

/** Like `isSameEdit`, for a comparison with stored data. @param {Content} a @param {Content} b */
export function isSameContent(a, b) {
  const isComparable = !!a.json && !a.isOpaque && !b.isOpaque;
  return a === b || (isComparable && isSameJson(a.json, b.json) && hasSameHidden(a, b));
}

/** A version is a string if it comes from a header. @param {Base} base @param {unknown} version */
export const hasVersion = (base, version) => isSameValue(digitsOf(base.version), digitsOf(version));

/**
 * Parses values as records. Unless all are records, each becomes a record with one field.
 * @param {(string | undefined)[]} all
 * @returns {Record<string, unknown>[]}
 */
export function recordsOf(...all) {
  const values = all.map((json = "null") => JSON.parse(json));
  return values.every(isRecord) ? values : values.map((value) => ({ value }));
}

/** Unlike `isBlank`, this includes "0.00" and tags with attributes. @param {unknown} value */
const isEmpty = (value) =>
  typeof value === "string" ? Number(value.replace(/<[^<>]*>/g, "")) === 0 : isBlank(value);

/**
 * Whether a field at any depth is present but empty, although it is filled in the original.
 * @type {(a: Json, b: Json) => boolean}
 */
function emptiesField(value, original) {
  const areRecords = isRecord(value) && isRecord(original);
  const isConvertedToFlag = typeof value === "boolean" && typeof original === "string";
  if (!areRecords && isEmpty(value)) return !isEmpty(original) && !isConvertedToFlag;
  const haveFields = [value, original].every(isObject);
  return haveFields && Object.keys(value).some((key) => emptiesField(value[key], original[key]));
}

/**
 * Whether a field or a row of the original is missing at any depth.
 * @type {(a: Json, b: Json) => boolean}
 */
function lacksField(value, original) {
  const areAlike =
    [value, original].every(isObject) && Array.isArray(value) === Array.isArray(original);
  return (
    areAlike &&
    Object.keys(original).some((key) => !(key in value) || lacksField(value[key], original[key]))
  );
}

/**
 * How much of a preview an edit passes back, perhaps converted. A form that still has its empty
 * defaults has not seen the preview.
 * @param {Content} edit
 * @param {Content} preview
 * @returns {"none" | "part" | "whole"}
 */
export function echoOf(edit, preview) {
  const [value, original] = recordsOf(edit.json, preview.json);
  if (emptiesField(value, original)) return "none";
  if (!lacksField(value, original)) return "whole";
  return edit.hidden?.length ? "none" : "part";
}

/**
 * Whether each field that differs holds a timestamp in the newer record.
 * @param {string} [newerJson]
 * @param {string} [olderJson]
 */
export function differsOnlyInTimes(newerJson, olderJson) {
  const [newer, older] = recordsOf(newerJson, olderJson);
  const isTime = (/** @type {unknown} */ value) =>
    typeof value === "number" ? value > COUNTER_MAX : ISO_TIME.test(`${value}`);
  return changedFields(newer, older).every((key) => isTime(newer[key]));
}

/** @param {string | undefined} storedJson @param {string | undefined} sentJson */
function lacksOnlyTrailingSpace(storedJson, sentJson) {
  const [now, sent] = recordsOf(storedJson, sentJson);
  return changedFields(now, sent).every(
    (key) => typeof sent[key] === "string" && sent[key].trimEnd() === now[key],
  );
}

/**
 * Lists the fields that a save changes, each as it was stored before, as it was sent, and as it is
 * now.
 * @param {Base} base
 * @param {string | undefined} sentJson
 * @param {string | undefined} storedJson
 */
function writtenFields(base, sentJson, storedJson) {
  const { json } = base.content;
  const [shown, origin, before, sent, now] = recordsOf(
    json,
    base.origin ?? json,
    base.stored ?? json,
    sentJson,
    storedJson,
  );
  // A form that sends a value that the backend has set keeps no old copy.
  const isUpToDate = changedFields(origin, shown).some(
    (key) =>
      key in sent &&
      isSameValue(shown[key], sent[key]) &&
      lettersOf(origin[key]) !== lettersOf(sent[key]),
  );
  return changedFields(shown, sent)
    .filter((key) => key in sent && (isUpToDate || !isSameValue(origin[key], sent[key])))
    .map((key) => ({ key, before: before[key], sent: sent[key], now: now[key] }));
}

/**
 * The base's `origin` once a save is stored, or nothing if it equals what is stored.
 * @param {Base} base
 * @param {string | undefined} sentJson
 * @param {string | undefined} storedJson
 */
export function originAfter(base, sentJson, storedJson) {
  const beforeJson = base.origin ?? base.content.json;
  const [before, sent] = [beforeJson, sentJson ?? beforeJson].map((json = "null") =>
    JSON.parse(json),
  );
  if (!isRecord(before) || !isRecord(sent)) return undefined;
  const written = new Set(
    writtenFields(base, sentJson ?? beforeJson, storedJson).map(({ key }) => key),
  );
  const origin = JSON.stringify(
    Object.fromEntries(
      Object.keys(sent).map((key) => [key, (written.has(key) ? sent : before)[key]]),
    ),
  );
  return isSameJson(origin, storedJson) ? undefined : origin;
}

/** @typedef {ReturnType<typeof writtenFields>[number]} WrittenField */

const hasChanged = (/** @type {WrittenField} */ { before, now }) => !isSameValue(before, now);
const isStoredTrimmed = (/** @type {WrittenField} */ { sent, now }) =>
  isSameTrimmed(JSON.stringify(sent), JSON.stringify(now));
const isStoredRewritten = (/** @type {WrittenField} */ field) =>
  isSameExceptForSpace(field.sent, field.now) ||
  (hasChanged(field) && lettersOf(field.sent) === lettersOf(field.now));

/**
 * Whether the response to a redirected save shows that it was stored. The redirect may have led to
 * a sign-in page, or to a GET of the document. After a redirect to another path (`hasMoved`), the
 * save has most likely arrived there, so any change of a field counts.
 * @param {Base} base
 * @param {Content} sent
 * @param {{ version: unknown, body?: unknown, hasMoved?: boolean }} response
 */
export function provesSave(base, sent, { version, body, hasMoved }) {
  // A field that is back at its origin may be the user's change, so it needs proof too.
  const fields = writtenFields({ ...base, origin: undefined }, sent.json, JSON.stringify(body));
  if (hasVersion(base, version ?? base.version))
    return !!version && isSameExceptForSpace(base.content.copy(), sent.copy());
  const isDocument = !!body && typeof body === typeof sent.value;
  return (
    !isDocument ||
    fields.every(
      (field) =>
        field.now === undefined || isStoredRewritten(field) || (hasMoved && hasChanged(field)),
    )
  );
}

/**
 * Copies the fields that the backend has set during a save, such as a timestamp, into the edit, so
 * that the next save does not revert them.
 * @param {Base} base
 * @param {{ json?: string }} sent
 * @param {Content} stored
 * @param {Content} edit
 * @param {boolean} [hasOtherHidden] whether the user has since changed a part such as a `File`.
 *   JSON cannot show in which field.
 * @param {boolean} [isOnlyWrite] whether the version shows that nobody else has written
 * @returns {Content | undefined} nothing if the user has changed one of those fields too
 */
function carryOver(base, { json }, stored, edit, hasOtherHidden, isOnlyWrite) {
  const written = new Set(writtenFields(base, json, stored.json).map(({ key }) => key));
  const [before, origin, sent, now, mine] = recordsOf(
    base.stored ?? base.content.json,
    base.origin ?? json,
    json,
    stored.json,
    edit.json,
  );
  // The user may have set the field back, or her form keeps an old copy. Either way, the edit can
  // keep its value.
  const isSetBack = (/** @type {string} */ key) =>
    isOnlyWrite && isSameValue(origin[key], mine[key]) && !isSameValue(sent[key], mine[key]);
  const mayBeEdited = (/** @type {string} */ key) =>
    hasOtherHidden && !!contentOf(Object(edit.copy())[key]).hidden?.length;
  const keys = changedFields(before, now).filter(
    (key) =>
      !written.has(key) &&
      !isSameExceptForSpace(sent[key], now[key]) &&
      !mayBeEdited(key) &&
      !isSetBack(key),
  );
  if (!keys.length) return edit;
  const [merged, theirs] = [edit.copy(), Object(stored.copy())];
  // The edit may already have the stored value, such as an ID that the app's `save` has added.
  const isContested = (/** @type {string} */ key) =>
    !isSameValue(sent[key], mine[key]) && !isSameValue(now[key], mine[key]);
  if (!isRecord(merged) || !isRecord(stored.value) || keys.some(isContested)) return undefined;
  return contentOf({ ...merged, ...Object.fromEntries(keys.map((key) => [key, theirs[key]])) });
}

/**
 * Compares what is stored with the base, the edit and the doubts.
 * @param {{ base: Base, edit?: Content, doubts: Doubt[] }} known
 * @param {Stored} stored
 * @param {boolean} isAlone whether nobody else has had the lock since the base was read
 * @returns {{ landed: Doubt[], mine?: Content, isStored?: boolean }} `landed` has the doubts that
 *   explain what is stored. `mine` is the value that the user goes on with, and is missing if the
 *   stored value replaces it. `isStored` says whether `mine` is what is stored.
 */
export function compare({ base, edit, doubts }, { content, version }, isAlone) {
  const isSameVersion = hasVersion(base, version);
  const writes = Number(version) < COUNTER_MAX ? Number(version) - Number(base.version) : NaN;
  const isSaveOf = (/** @type {string | undefined} */ json) =>
    !!content.json &&
    (isSameJson(json, content.json) ||
      ((isAlone || writes <= 1) && isSameTrimmed(json, content.json)));
  const isEditable = !base.isGlimpse || !!base.isEchoed;
  const isBase = base.isUnnumbered
    ? isSaveOf(base.content.json)
    : isEditable && !!content.json && isSameJson(base.stored ?? base.content.json, content.json);
  const isConfirmedSave = isSameVersion && version !== undefined && !base.stored;
  if (!edit && isConfirmedSave)
    return { landed: [], mine: carryOver(base, base.content, content, base.content) ?? content };
  if (!edit) return { landed: [], mine: isBase ? base.content : undefined };

  // Other fields may differ only if there is more evidence for the save: a counter that shows no
  // other write, or its redirect.
  const hasLanded = (/** @type {Doubt} */ { json, outcome }) => {
    const fields = isAlone && outcome !== "refused" ? writtenFields(base, json, content.json) : [];
    if (outcome === "redirected")
      return isSaveOf(json) || (fields.length > 0 && fields.every(isStoredRewritten));
    return (
      isSaveOf(json) || (writes === 1 && fields.some(hasChanged) && fields.every(isStoredTrimmed))
    );
  };
  const exact = doubts.filter(({ json }) => !!json && isSameJson(json, content.json));
  // A backend that trims may find nothing to write, and keep its version.
  const accepted = doubts.filter(
    (doubt) => doubt.outcome === "redirected" && hasSameHidden(doubt, content),
  );
  // A save that got a conflict has only landed if the browser has sent it twice, so every other
  // explanation comes first.
  const candidates =
    isBase && isSameVersion
      ? [accepted]
      : [exact, doubts.filter(({ outcome }) => outcome !== "conflict"), doubts];
  const landed = candidates.map((some) => some.filter(hasLanded)).find((some) => some.length) ?? [];
  if (isSameContent(edit, content)) return { landed, mine: edit, isStored: true };
  if (landed.length) {
    const hasOtherHidden = landed.some((doubt) => !hasSameHidden(doubt, edit));
    const [mine, ...others] = landed.map((doubt) =>
      carryOver(base, doubt, content, edit, hasOtherHidden, writes === 1),
    );
    const isClear = others.every((other) => other?.json === mine?.json);
    return {
      landed,
      mine: isClear ? mine : undefined,
      isStored: !hasOtherHidden && landed.every(({ json }) => json === edit.json),
    };
  }

  // A save may have been stored, and then reverted by somebody else. Nobody sees space at the end
  // of a field, so its loss is no revert.
  const missing = doubts.filter(({ json }) => !lacksOnlyTrailingSpace(content.json, json));
  const mayHaveLanded = missing.some(({ outcome }) =>
    isAlone ? outcome === "unknown" : outcome !== "refused",
  );
  const mayBeReverted = mayHaveLanded && (writes > 1 || (!writes && !isSameVersion && !isAlone));
  return {
    landed,
    mine: (isBase && !mayBeReverted) || (isSameVersion && version !== undefined) ? edit : undefined,
  };
}
