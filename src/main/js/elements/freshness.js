// SPDX-License-Identifier: Apache-2.0
/**
 * Whether one rendering of a form still shows the stored data.
 *
 * | status | what happens | next status |
 * | --- | --- | --- |
 * | unknown | a grant after a wait | checking; without a version, stale |
 * | unknown | a grant that continues the tab's previous one | current; with a version or from a cache, checking |
 * | unknown | any other grant | checking |
 * | checking | the server renders the same, or something else | current, or stale |
 * | checking | the server cannot be asked | stale if somebody else is known to have had the lock; otherwise current |
 * | checking, current | a grant that does not continue the previous one | checking; without a version, stale |
 * | any | the page has no turn of its own, and the server renders another version | stale |
 * | any | its fields may have the values of other data, see arrival.js | stale |
 *
 * The service cannot say whether an owner saved and left between the rendering and the start of the script. Only the server that rendered
 * the form can, which is why a first grant is checked. A stale form stays stale.
 */
/** @import { HandleState } from "../rtm-locks.js" */

/**
 * @typedef {object} Freshness
 * @property {"unknown" | "checking" | "current" | "stale"} status
 * @property {number | undefined} token the fencing token of the latest grant; at first that of the tab's previous form
 * @property {boolean} hasVersion the form has a field that changes with every save
 * @property {boolean} isFromCache it may be older than the tab's own latest save
 * @property {boolean} hadOtherOwner since the rendering, or since the latest check
 * @property {boolean} isContinued the tab has had the lock all along, so the user may type during the check
 * @property {number} checks how many have begun
 */

/** @param {Pick<Freshness, "token" | "hasVersion" | "isFromCache">} form @returns {Freshness} */
export const rendered = (form) => ({ ...form, status: "unknown", hadOtherOwner: false, isContinued: false, checks: 0 });

/** @param {Freshness} form @param {Pick<HandleState, "status" | "grant">} handle @returns {Freshness} */
export function afterHandleChange(form, { status, grant }) {
  const isFirst = form.status === "unknown";
  if (form.status === "stale") return form;
  if (!grant) return isFirst && status === "waiting" ? { ...form, hadOtherOwner: true } : form;

  const token = grant.fencingToken;
  const isUnbroken = form.token !== undefined && [token, grant.previousToken].includes(form.token);
  if (!isFirst && isUnbroken) return { ...form, token };

  const hadOtherOwner = form.hadOtherOwner || !isFirst;
  const isContinued = isUnbroken && !hadOtherOwner && !form.isFromCache;
  const next = { ...form, token, hadOtherOwner, isContinued };
  if (!form.hasVersion && hadOtherOwner) return { ...next, status: "stale" };
  if (!form.hasVersion && isContinued) return { ...next, status: "current" };
  return { ...next, status: "checking", checks: form.checks + 1 };
}

/**
 * @param {Freshness} form
 * @param {number} check the value of `checks` when it began
 * @param {boolean | undefined} isSame undefined if the server could not be asked
 * @returns {Freshness}
 */
export function afterCheck(form, check, isSame) {
  if (form.status !== "checking" || check !== form.checks) return form;
  return { ...form, status: (isSame ?? !form.hadOtherOwner) ? "current" : "stale", hadOtherOwner: false };
}

/** Without a version, a difference may be the user's own submission. @param {Freshness} form @returns {Freshness} */
export const afterOtherData = (form) => (form.hasVersion ? { ...form, status: "stale" } : form);

/** @param {Freshness} form @returns {Freshness} */
export const withOldValues = (form) => ({ ...form, status: "stale" });
