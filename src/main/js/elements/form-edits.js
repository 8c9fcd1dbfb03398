// SPDX-License-Identifier: Apache-2.0
/**
 * The user's edits to one rendering of a form. They are backed up as they are made (drafts.js), so that they are drafts for the next
 * rendering, however this one ends.
 *
 * | a draft | what becomes of it |
 * | --- | --- |
 * | equals the value of its part | it is removed; if the version is still the same, the value is an edit of this rendering |
 * | was submitted, and the data has changed while the tab has had the lock | it is removed: that save has succeeded |
 * | is of the same data, and the user has come back through the history | it is used as soon as the form can be edited |
 * | any other | it is offered, with "Use" if its part is certainly the same and can take the value |
 */
import { defaultsOf, fieldsOf, formOf, groupByName, isSecret, isVisible, valuesOf } from "./fields.js";
import { ownAttributeOf } from "./read-only.js";
import { safely } from "./safely.js";
/** @import { Widget } from "../elements.js" */
/** @import { HandleState } from "../rtm-locks.js" */
/** @import { Part } from "./parts.js" */
/** @import { Rendering } from "./rendering.js" */

/**
 * @typedef {object} FieldDraft
 * @property {string} key
 * @property {string} kind
 * @property {string} label
 * @property {unknown} value
 * @property {string} text
 * @property {string} [version]
 * @property {Rendering["basis"]} basis
 * @property {number} [sentUnder] the fencing token with which it was submitted, or `WITHOUT_LOCK`
 *
 * @typedef {Pick<import("./view.js").View, "state" | "editable">} Shown
 * @typedef {{ label: string, text: string, wasSent: boolean, use?: () => void, discard: () => void }} Offer
 */

/** Reading an editor with a long text is too slow for each keystroke. */
const BACKUP_MS = 250;
/** Equal to no fencing token. */
const WITHOUT_LOCK = -1;

const jsonOf = (/** @type {Widget} */ widget) => JSON.stringify(safely(() => widget.read()));

/**
 * @param {HTMLElement} host
 * @param {import("../handle/drafts.js").Drafts} drafts
 * @param {Rendering} rendering
 * @param {{ isFromCache: boolean, isFromHistory: boolean }} origin
 */
export function createFormEdits(host, drafts, rendering, { isFromCache, isFromHistory }) {
  /** @type {Part[]} */
  let parts = [];
  /** The value of each widget before the user could change it. @type {WeakMap<Widget, string>} */
  const pristine = new WeakMap();
  /** @type {WeakSet<Widget>} */
  const touched = new WeakSet();
  /** The keys of the parts that were rendered with an edit of an earlier page. @type {Set<string>} */
  const inherited = new Set();
  /** The keys of those that have been restored after Back. @type {Set<string>} */
  const restored = new Set();
  /** What the server rendered next. If that differs, this rendering may show a refused submission. @type {Rendering | undefined} */
  let stored;
  /** The latest one, with its values by key. @type {{ token: number, values: Map<string, string> } | undefined} */
  let submission;
  let [wasEditable, isStale, isActive, hasUnknownEdits] = [false, false, false, false];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  const isHidden = (/** @type {Part} */ { fields }) => !!fields && !fields.some(isVisible);

  /** @param {Part} part @returns {boolean | undefined} undefined if that is unknown */
  const isRenderedAsStored = ({ name }) =>
    (stored?.visible.has(name) && rendering.visible.has(name) ? stored.visible.get(name) === rendering.visible.get(name) : undefined);

  /** Whether a part may have been rendered with what the user had submitted. @param {Part} part */
  const mayBeRefused = (part) => {
    if (!stored || isFromCache || isHidden(part)) return false;
    return !(isRenderedAsStored(part) ?? stored.basis === rendering.basis);
  };

  /** @param {Part} part */
  const isEdited = (part) => {
    const { widget, fields, name, key } = part;
    if ((inherited.has(key) && !isRenderedAsStored(part)) || (isStale && mayBeRefused(part))) return true;
    if (!fields) return touched.has(widget) && jsonOf(widget) !== pristine.get(widget);
    const isOneOfSeveral = parts.some((other) => other !== part && other.name === name);
    return jsonOf(widget) !== ((!isOneOfSeveral && rendering.defaults.get(name)) || JSON.stringify(fields.flatMap(defaultsOf)));
  };

  const hasEditsThatCannotBeKept = () => hasUnknownEdits || parts.some(({ widget }) => touched.has(widget) && !jsonOf(widget))
    || fieldsOf(host).some((field) => isSecret(field) && `${valuesOf(field)}` !== `${defaultsOf(field)}`);

  /** @param {Part} part @returns {FieldDraft[]} none if it cannot be read */
  const draftsOf = ({ widget, key, kind, label }) => safely(() => {
    const value = widget.read();
    if (value === undefined) return [];
    const text = widget.text?.() ?? (typeof value === "string" ? value : JSON.stringify(value));
    const sentUnder = submission?.values.get(key) === JSON.stringify(value) ? submission?.token : undefined;
    return [{ key, kind, label: label(), value, text: text.trimEnd(), version: rendering.version, basis: rendering.basis, sentUnder }];
  }) ?? [];

  const backUp = () => {
    clearTimeout(timer);
    timer = undefined;
    // Until the user does something, only scripts change the form.
    const edited = isActive || isStale || inherited.size ? parts.filter(isEdited) : [];
    // Scripts keep tokens in hidden fields, and copies of a widget's text. Such a field is only the last resort.
    const needsHidden = isStale && isActive && edited.every(({ widget }) => widget.field);
    drafts.backUp(edited.filter((part) => needsHidden || !isHidden(part)).flatMap(draftsOf).map((draft) => JSON.stringify(draft)));
  };

  /** @param {FieldDraft} draft @param {Part | undefined} part @returns {part is Part} */
  const fits = (draft, part) => {
    if (part?.kind !== draft.kind || !part.widget.write || (part.isPositional && draft.basis !== rendering.basis)) return false;
    const { field, canWrite } = part.widget;
    if (field && (field.matches(":disabled") || ownAttributeOf(field, "readonly") !== null)) return false;
    return !canWrite || !!safely(() => part.widget.canWrite?.(draft.value));
  };

  /** @param {string} json @param {Part} part */
  const use = (json, { widget }) => {
    if (!safely(() => (widget.write?.(JSON.parse(json).value), true))) return;
    touched.add(widget);
    isActive = true;
    drafts.remove(json);
    backUp();
  };

  /** Applies the table above. @param {string} json @param {HandleState} handle @param {Shown} view @returns {Offer[]} */
  const settle = (json, { grant }, { state, editable }) => {
    /** @type {FieldDraft} */
    const draft = JSON.parse(json);
    const { label, text, key, sentUnder } = draft;
    const part = parts.find((each) => each.key === key);
    const isSameData = draft.basis === rendering.basis;
    const discard = () => drafts.remove(json);
    if (part && jsonOf(part.widget) === JSON.stringify(draft.value)) {
      if (draft.version === rendering.version || isEdited(part)) inherited.add(key);
      discard();
      backUp();
      return [];
    }
    if (sentUnder && !isSameData && !isFromCache) {
      const isSaved = [grant?.fencingToken, grant?.previousToken].includes(sentUnder);
      if (isSaved) discard();
      if (isSaved || state === "connecting") return [];
    }
    const offer = { label, text, wasSent: !!sentUnder && !isSameData, discard };
    if (!editable || !fits(draft, part)) return [offer];
    if (isFromHistory && isSameData && !restored.has(key) && !isEdited(part)) {
      restored.add(key);
      use(json, part);
      return [];
    }
    return [{ ...offer, use: () => (use(json, part), part.fields?.[0].focus()) }];
  };

  return {
    backUp,

    /** @param {Part[]} latest @param {Shown} view */
    update(latest, { state, editable }) {
      parts = latest;
      for (const { widget, fields } of parts)
        if (!fields && !touched.has(widget) && !(wasEditable && pristine.has(widget))) pristine.set(widget, jsonOf(widget));
      const isChanged = (wasEditable && !editable) || (!isStale && state === "stale");
      wasEditable = editable;
      // Also when the page goes, and the element has another state for having lost the lock.
      isStale ||= state === "stale";
      if (isChanged) backUp();
    },

    /** @param {Rendering} latest the first answer of the server since this rendering */
    compareWith(latest) {
      stored = latest;
      backUp();
    },

    /** The user has done something. @param {Widget | Element} where @param {boolean} isChange whether it may have changed a value */
    onActivity(where, isChange) {
      isActive = true;
      if (!isChange) return;
      const part = parts.find(({ widget, element }) => widget === where || (where instanceof Element && element.contains(where)));
      if (part) touched.add(part.widget);
      else if (where instanceof Element && !where.matches("input, textarea, select")) hasUnknownEdits = true;
      timer ??= setTimeout(backUp, BACKUP_MS);
    },

    /** @param {Element} source of the request @param {number} [token] */
    onSubmit(source, token = WITHOUT_LOCK) {
      const sent = parts.filter(({ widget, element }) => formOf(widget.field ?? element) === formOf(source));
      submission = { token, values: new Map(sent.map(({ key, widget }) => [key, jsonOf(widget)])) };
      backUp();
    },

    /** The user asks for the edits to be kept, whatever has become of their submission. */
    keep() {
      submission = undefined;
      backUp();
    },

    /** Whether the user has changed anything. */
    exist: () => parts.some(isEdited) || hasEditsThatCannotBeKept(),

    /** Whether the next page will have all that the user has entered. */
    areKept: () => (drafts.isStored() || !parts.some(isEdited)) && !hasEditsThatCannotBeKept(),

    /** The names of the fields that a browser would restore. */
    changedNames: () => [...groupByName(fieldsOf(host).filter((field) => isVisible(field) && !isSecret(field)))]
      .filter(([, all]) => all.some((field) => `${valuesOf(field)}` !== `${defaultsOf(field)}`)).map(([name]) => name),

    /** The latest draft of a part is the one that is restored. @param {HandleState} handle @param {Shown} view */
    offers: (handle, view) => drafts.list().reverse().flatMap((json) => settle(json, handle, view)).reverse(),

    /** This rendering is gone. @param {boolean} isReadable its parts still have the user's values */
    end(isReadable) {
      if (timer && isReadable) backUp();
      clearTimeout(timer);
      drafts.giveUp();
    },
  };
}

/** @typedef {ReturnType<typeof createFormEdits>} FormEdits */
