// SPDX-License-Identifier: Apache-2.0
/**
 * Sends save-machine.js the events that only older styles of app cause. transitions.js describes
 * these styles.
 * @format
 */
import { CHANGED } from "../save-state.js";
/** @import { HandleOptions } from "../../rtm-locks.js" */
/** @import { Run } from "../calls.js" */
/** @import { LatestSettings } from "../options.js" */
/** @import { Problems } from "../problems.js" */
/** @import { Machine, Saver } from "../saver.js" */

// Apps that call `touch`

/**
 * Records an edit whose text stays in the app's editor, if any callback would act on it.
 * @param {Machine} machine
 * @param {HandleOptions} options
 */
export function recordTouch({ state, dispatch, usesEdit }, options) {
  const { save, load, isCurrent, onConflict, saveAfterMs } = options;
  const { value } = state().base.content;
  const hasCallback = [save, load, isCurrent, onConflict].some(Boolean);
  if (usesEdit() || !hasCallback) return;
  dispatch({ type: "edited", content: { value, copy: () => value }, saveAfterMs });
}

/**
 * Reports a conflict for every edit during a `load`, so that the app can copy its latest text
 * before `load` replaces it.
 * @param {Saver} saver
 * @param {Problems} problems
 * @param {LatestSettings} settings
 * @param {() => void} onChange
 */
export function reportEditDuringLoad({ dispatch, isReplacing }, problems, settings, onChange) {
  if (!isReplacing() || problems.isTellingConflict()) return;
  const rendered = settings.nextRender();
  if (!rendered) return dispatch({ type: "questioned" });
  rendered.then(() => {
    dispatch({ type: "questioned" });
    onChange();
  });
}

// Apps with `isCurrent`, or without `load`

/** Whether a load begins with the app's `isCurrent`. @param {Machine} machine */
export const asksIsCurrent = ({ state, can }) => !state().base.disputed && can().check;

/**
 * Nothing has vouched for the base, so an edit that no load can compare is a conflict. Throws if
 * `isCurrent` has said no, and there is no `load`.
 * @param {Machine} machine
 */
export function questionBase({ dispatch, can, errorOf }) {
  dispatch({ type: "checked" });
  if (can().check && !can().load) throw errorOf("CONFLICT", CHANGED);
  dispatch({ type: "questioned" });
}

/**
 * An app without `load` has to keep its data current by itself if it uses `wait: false`, or has
 * released the lock with everything saved. So forget the last grant. Otherwise the next grant could
 * report a conflict just because somebody else had the lock in between.
 * @param {Machine} machine
 * @param {LatestSettings} settings
 * @param {boolean} isCleanRelease
 */
export function forgetGrant({ dispatch, can }, { waits }, isCleanRelease) {
  const keepsItselfCurrent = !can().load && (!waits() || isCleanRelease);
  if (keepsItselfCurrent) dispatch({ type: "assumed" });
}

// Apps that save by themselves, or without versions

/**
 * An app that keeps and saves its text by itself knows what the page has written.
 * @param {Machine} machine
 * @param {() => number} stamp of the last write by other code
 */
export function assumeOwnWrites({ state, dispatch, can, usesEdit }, stamp) {
  const { content, read } = state().base;
  const doesItAll = !usesEdit() && !content.json && !can().save;
  if (doesItAll) dispatch({ type: "assumed", access: { ...read, stamp: stamp() } });
}

/**
 * Whether a save that has just ended may have undone this handle's later ones. If other code has
 * written since, saving again could overwrite that.
 * @param {Machine} machine
 * @param {Run} call
 * @param {unknown} version the one that it was given
 */
export function mayHaveOverwritten({ state, accessOf }, { signal, under }, version) {
  const isLateAndUnchecked = signal.aborted && version === undefined;
  if (!isLateAndUnchecked || under.signal.aborted) return false;
  return state().base.read?.stamp === accessOf(under).stamp;
}
