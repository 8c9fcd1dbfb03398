// SPDX-License-Identifier: Apache-2.0
/**
 * A pure state machine that decides whether a rendered form still shows the stored data, or is stale.
 *
 * | status | what happens | next status |
 * | --- | --- | --- |
 * | unknown | a grant after a wait | checking; without a version, stale |
 * | unknown | a grant that continues the tab's previous one | current; checking if it is from a cache, or may have a refused version |
 * | unknown | any other grant | checking |
 * | checking | the server renders the same, or something else | current, or stale |
 * | checking | the server cannot be asked | stale if somebody else is known to have had the lock; otherwise current |
 * | checking, current | a grant that does not continue the previous one | checking; without a version, stale |
 * | any | the page neither owns the lock exclusively nor waits for it, and the server renders something else | stale |
 * | any | the browser may have refilled its fields with outdated values (arrival.js) | stale |
 *
 * The service cannot say whether an owner saved and left between the rendering and the start of the script. Only the server that rendered
 * the form can, which is why a first grant is checked. A stale form stays stale.
 *
 * A version may not cover all fields of its form, so a check also compares the values if somebody else may have had the lock. It does not
 * do so otherwise, because a value such as the current time would make the form stale even without another editor.
 */
/** @import { HandleState } from "../rtm-locks.js" */

/**
 * @typedef {object} Freshness
 * @property {"unknown" | "checking" | "current" | "stale"} status
 * @property {number | undefined} token the fencing token of the latest grant; at first that of the tab's previous form
 * @property {boolean} hasVersion the form has a field that changes with every save
 * @property {boolean} isFromCache the form may be older than the tab's own latest save
 * @property {boolean} [isAsStored] see arrival.js
 * @property {boolean} [showsSubmission] see arrival.js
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
  // A tab that was opened from the owner's tab has a copy of its fencing token, so the token alone does not rule out another editor.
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
 * The server now renders different data. That makes the form stale only if it has a version, because otherwise the difference may come from
 * the user's own submission.
 * @param {Freshness} form @returns {Freshness}
 */
export const afterOtherData = (form) => (form.hasVersion ? { ...form, status: "stale" } : form);

/** @param {Freshness} form @returns {Freshness} */
export const withOldValues = (form) => ({ ...form, status: "stale" });
