// SPDX-License-Identifier: Apache-2.0
/**
 * Finds out how the document was opened. That matters because after Back, and in Firefox after a reload, the browser refills fields with
 * their earlier values, which may be outdated.
 */
import { reloadMemory } from "./memory.js";

// There is no document on a server, and jsdom has no navigation entries.
const entries = globalThis.document && performance.getEntriesByType?.("navigation");
const entry = /** @type {PerformanceNavigationTiming | undefined} */ (entries?.[0]);
const ownReload = entry && reloadMemory.read().type;
if (ownReload) reloadMemory.write({ type: undefined });

/** @type {import("./arrival.js").Navigation | undefined} */
let navigation = entry && { type: (entry.type !== "back_forward" && ownReload) || entry.type, isRedirected: entry.redirectCount > 0 };

/**
 * Resolves just after the page has loaded, by which time the browser has refilled any fields with their earlier values.
 * @type {Promise<unknown>}
 */
export const restoration = new Promise((resolve) => {
  if (!entry) resolve(undefined);
  else if (document.readyState === "complete") setTimeout(resolve);
  else addEventListener("pageshow", () => setTimeout(resolve), { once: true });
}).then(() => (navigation = undefined));

/** How this document was opened. Undefined once it has loaded, because a form that appears later was inserted by a script. */
export const currentNavigation = () => navigation;

/** @returns {string | undefined} */
export const currentEntry = () => Reflect.get(globalThis, "navigation")?.currentEntry?.key;

/** Whether a submission of this form, on the previous page, would have led to this document. @param {Element | undefined} form */
export function mayFollowSubmissionOf(form) {
  // Null if the tab is new or comes from another origin, and undefined if the browser does not say.
  const previous = Reflect.get(globalThis, "navigation")?.activation?.from;
  if (!entry || previous === null) return false;
  const here = new URL(entry.name, location.href);
  const action = form?.getAttribute("action");
  if (action) return new URL(action, document.baseURI).pathname === here.pathname;
  const { pathname, search } = new URL(previous?.url || document.referrer || "/", document.baseURI);
  // The referrer policy may have hidden the previous page's path, so a submission cannot be ruled out.
  if (!previous?.url && pathname === "/") return true;
  // A form without `action` is sent to the URL of its own page, unless a button has a `formaction`.
  return pathname === here.pathname && (search === here.search || !!document.querySelector("[formaction]"));
}

/** Whether the next `beforeunload` event belongs to the navigation that `loadAgain` starts. */
let expectsOwnNavigation = false;

/**
 * `loadAgain` leaves a record that tells the next page that the element caused the reload. If the user cancels that reload, for example at
 * a `beforeunload` prompt, the record stays behind, so this listener deletes it at the next navigation. Otherwise the next page would
 * mistake a reload by the user for one by the element, and trust the field values that the browser has restored.
 */
function onBeforeUnload() {
  if (!expectsOwnNavigation) reloadMemory.write({ type: undefined });
  expectsOwnNavigation = false;
}

/** @param {import("./arrival.js").OwnReload} type @returns whether the page is being loaded again */
export function loadAgain(type) {
  reloadMemory.write({ type });
  // Without storage, the next page cannot know about this reload, and might reload again in an endless loop.
  if (type !== "button" && reloadMemory.read().type !== type) return false;
  expectsOwnNavigation = true;
  addEventListener("beforeunload", onBeforeUnload, { capture: true });
  // Unlike `reload`, this neither repeats a POST nor restores fields. Remove the URL's fragment, or the browser would only scroll.
  location.replace(location.href.split("#")[0]);
  return true;
}
