// SPDX-License-Identifier: Apache-2.0
/**
 * A pure state machine that decides whether a rendered form still shows the stored data, or is stale.
 *
 * | status | what happens | next status |
 * | --- | --- | --- |
 * | unknown | the page gets the lock after waiting for it | checking; stale if the form has no version field |
 * | unknown | the page gets the lock, and this tab was its last owner | current; checking if the form may be cached or a refused save |
 * | unknown | the page gets the lock in any other way | checking |
 * | checking | the form has been fetched from the server again | current if both show the same data; otherwise stale |
 * | checking | the server cannot be asked | stale if somebody else is known to have had the lock; otherwise current |
 * | checking, current | the page gets the lock again, possibly after another owner | checking; stale if the form has no version field |
 * | any | the page neither owns the lock exclusively nor waits for it, and the server renders something else | stale |
 * | any | the browser may have refilled its fields with outdated values (arrival.js) | stale |
 *
 * Even a page that gets the lock at once has to check its form. Another user may have saved and released the lock after the form was
 * rendered, but before this script started. The lock service cannot tell that; only the app's server can. A stale form stays stale.
 *
 * A version may not cover all fields of its form, so a check also compares the values if somebody else may have had the lock. It does not
 * do so otherwise, because a value such as the current time would make the form stale even without another editor.
 */
/** @import { HandleState } from "../rtm-locks.js" */

/**
 * @typedef {object} Freshness
 * @property {"unknown" | "checking" | "current" | "stale"} status
 * @property {number | undefined} token the fencing token of the latest grant; until there is one, the token that the tab's previous form
 *   had
 * @property {boolean} hasVersion the form has a field that changes with every save
 * @property {boolean} isFromCache the form may be older than the tab's own latest save
 * @property {boolean} [isAsStored] the server has just rendered the form from the stored data
 * @property {boolean} [showsSubmission] the form may show submitted values instead of the stored data, as after a validation error
 * @property {boolean} [hadOutage] the page has been without a connection since the rendering
 * @property {boolean} hadOtherOwner somebody else has had the lock since the rendering, or since the latest check
 * @property {boolean} [sawOtherEditor] since the rendering or the latest check, the page has seen another editor while it was not waiting
 *   for the lock. The form is then stale if the server cannot be asked.
 * @property {boolean} comparesValues the next check must also compare field values, because somebody else may have had the lock, or a later
 *   page of the tab may have saved
 * @property {number} checks how many checks have begun
 */

/** @param {Pick<Freshness, "token" | "hasVersion" | "isFromCache"> & Partial<Freshness>} form @returns {Freshness} */
export const rendered = (form) => ({ status: "unknown", hadOtherOwner: false, comparesValues: false, checks: 0, ...form });

/** @param {Freshness} form @param {Pick<HandleState, "status" | "grant">} handle @returns {Freshness} */
export function afterHandleChange(form, { status, grant }) {
  const isFirst = form.status === "unknown";
  if (form.status === "stale") return form;
  if (!grant) return isFirst && status === "waiting" ? { ...form, hadOtherOwner: true } : form;

  const token = grant.fencingToken;
  const isUnbroken = form.token !== undefined && [token, grant.previousToken].includes(form.token);
  if (!isFirst && isUnbroken) return { ...form, token };

  const hadOtherOwner = form.hadOtherOwner || !isFirst;
  const mayHaveMissedOwner = !isUnbroken && (form.isFromCache || !!form.showsSubmission || !!form.hadOutage);
  const comparesValues = form.comparesValues || hadOtherOwner || mayHaveMissedOwner;
  // A tab that was opened from the owner's tab inherits its `sessionStorage`, including the remembered fencing token. A matching token
  // (`isUnbroken`) is therefore not enough to prove that nobody else has edited.
  const isContinued = isUnbroken && !hadOtherOwner && !form.sawOtherEditor && !form.isFromCache;
  const next = { ...form, token, hadOtherOwner, comparesValues };
  if (!form.hasVersion && hadOtherOwner) return { ...next, status: "stale" };
  if (isContinued && (form.isAsStored || !form.hasVersion)) return { ...next, status: "current" };
  return { ...next, status: "checking", checks: form.checks + 1 };
}

/** Records that another user is editing while this page has no grant. @param {Freshness} form @returns {Freshness} */
export const afterOtherEditor = (form) => ({ ...form, sawOtherEditor: true, comparesValues: true });

/** Records that this page has no grant, and cannot see whether anybody is editing. @param {Freshness} form @returns {Freshness} */
export const afterUnknownEditors = (form) => ({ ...form, comparesValues: true });

/**
 * Records that the page has been without a connection, so others may have edited unnoticed.
 * @param {Freshness} form @returns {Freshness}
 */
export const afterOutage = (form) => ({ ...form, hadOutage: true });

/**
 * Applies the result of comparing the form with the server's latest copy. The result is ignored if a newer check has begun.
 * @param {Freshness} form
 * @param {number} check the value of `checks` when this check began
 * @param {boolean | undefined} isSame undefined if the server could not be asked
 * @returns {Freshness}
 */
export function afterCheck(form, check, isSame) {
  if (form.status !== "checking" || check !== form.checks) return form;
  const isCurrent = isSame ?? !(form.hadOtherOwner || form.sawOtherEditor);
  return { ...form, status: isCurrent ? "current" : "stale", hadOtherOwner: false, sawOtherEditor: false, comparesValues: false };
}

/**
 * Records that the server now renders other data than the form shows. Only a form with a version field becomes stale. Without that field,
 * the difference may just come from the user's own submission.
 * @param {Freshness} form @returns {Freshness}
 */
export const afterOtherData = (form) => (form.hasVersion ? { ...form, status: "stale" } : form);

/** @param {Freshness} form @returns {Freshness} */
export const withOldValues = (form) => ({ ...form, status: "stale" });
