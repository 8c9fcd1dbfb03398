// SPDX-License-Identifier: Apache-2.0
/**
 * The part of save-machine.js that serves only older styles of app. Released programs depend on
 * it, so it is kept as it is, and gets no new features.
 *
 * - An app that calls `touch` instead of `edit` keeps the text in its own editor, where its `load`
 *   overwrites it. To the machine, such an edit is a content without JSON, which equals nothing
 *   else and leaves no draft.
 * - An app with `isCurrent` says by itself whether its copy is up to date.
 * - An app without `save` stores its edits by itself.
 * - An app without versions cannot stop a late save from overwriting a newer one.
 * @format
 */
import { doubtOf, withDoubt } from "../guesses/doubts.js";
import { AT_ONCE, follows } from "../save-state.js";
import { conflict, endLoad } from "../save-steps.js";
/** @import { Content } from "../content.js" */
/** @import { Abilities, Access, Base, State, Transition } from "../save-state.js" */

/**
 * Whether an app without `load` has to deal with a base that may be outdated: through `isCurrent`,
 * or through a conflict if it has an edit.
 * @param {State} state
 * @param {Abilities} can
 * @param {Access} access
 */
export function needsCheck(state, can, access) {
  if (follows(state, access)) return can.check && !!state.edit;
  const hasHadLock = state.base.read?.token !== undefined;
  return can.check || hasHadLock;
}

/**
 * Whether only `load` can remove the edit from the app's editor, so `isCurrent` must not skip it.
 * @param {State} state
 * @param {Abilities} can
 */
export function isInOwnEditor({ edit }, can) {
  const isTouched = edit && !edit.json;
  return isTouched && can.load && can.check;
}

/**
 * The base's version after a save. It counts only if `load` has returned one too.
 * @param {Base} base
 * @param {unknown} returned by `save`
 */
export function versionAfter(base, returned) {
  if (base.version === undefined) return { version: undefined, isUnnumbered: true };
  const isUnnumbered = returned === undefined || returned === null;
  return { version: returned ?? base.version, isUnnumbered };
}

/** @satisfies {Record<string, Transition<never>>} */
export const OLDER_APPS = {
  /** `isCurrent` has vouched for the base, or there is no `load` to ask. */
  confirmed: endLoad,

  /** `isCurrent` has answered, and `load` gets a time limit of its own. */
  checked: (state, { now, can }) => ({
    ...state,
    base: can.load ? state.base : { ...state.base, disputed: undefined },
    request: { ...state.request, since: now },
  }),

  /**
   * The stored data may have changed, and `load` begins or is running. An edit that cannot be
   * compared with its result is a conflict.
   */
  questioned(state, context) {
    const isComparable = state.edit?.json && context.can.load;
    return state.edit && !isComparable ? conflict(state, context) : state;
  },

  /** The app may be saving the edit by itself. */
  sentByApp(state) {
    if (!state.edit?.json) return state;
    return { ...state, doubts: withDoubt(state.doubts, doubtOf(state.edit, "conflict")) };
  },

  /** A save without a version has finished after its time limit, and may have undone later ones. */
  overwritten: (state, _, /** @type {{ sent: Content }} */ { sent }) => ({
    ...state,
    edit: state.edit ?? (sent.json ? state.base.content : sent),
    doubts: withDoubt(state.doubts, doubtOf(sent, "unknown")),
    request: state.request && { ...state.request, isOvertaken: true },
    due: AT_ONCE,
  }),
};
