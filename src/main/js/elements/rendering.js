// SPDX-License-Identifier: Apache-2.0
/** A form as the server has rendered it, and as it would render it now. */
import { VERSION_FIELD, defaultsOf, fieldsOf, groupByName, isGuardedBy, isVisible } from "./fields.js";

/** @typedef {ReturnType<typeof renderingOf>} Rendering */

const FETCH_TIMEOUT_MS = 30_000;

/** What tells one rendering from the next. @param {Element} host */
export const identityOf = (host) => ({
  form: [...host.querySelectorAll("form")].find((form) => isGuardedBy(host, form)),
  version: host.querySelector(`input[name=${VERSION_FIELD}]`)?.getAttribute("value") ?? undefined,
});

const hashOf = (/** @type {string} */ text) => [...text].reduce((hash, char) => (Math.imul(hash, 31) + char.charCodeAt(0)) | 0, 0);

/** @param {Element} host */
export function renderingOf(host) {
  const { form, version } = identityOf(host);
  const groups = [...groupByName(fieldsOf(host).filter((field) => !/^(password|file)$/.test(field.type)))];
  /** By name, as JSON. Hidden fields, such as a CSRF token, differ between renderings of the same data. */
  const visible = new Map(groups.filter(([, all]) => all.some(isVisible))
    .map(([name, all]) => [name, JSON.stringify(all.flatMap(defaultsOf))]));
  /** Equal for renderings of the same data. */
  const basis = version ?? hashOf(`${[...visible]}`);
  return { form, version, visible, basis };
}

/** Unlike `DOMParser`, this works under a policy that requires Trusted Types. @param {string} url @returns {Promise<Document | null>} */
const fetchPage = (url) => new Promise((resolve, reject) => {
  const request = new XMLHttpRequest();
  request.open("GET", url);
  request.setRequestHeader("Accept", "text/html");
  request.setRequestHeader("Cache-Control", "no-cache");
  request.responseType = "document";
  request.timeout = FETCH_TIMEOUT_MS;
  request.onloadend = () => (request.status === 200 ? resolve(request.response) : reject(new Error(`${url}: status ${request.status}`)));
  request.send();
});

/** Whether loading the page again brings the form back, which it does not for a dialog. @param {Element} host */
export const comesWithPage = (host) => new URL(host.getAttribute("src") ?? location.href, document.baseURI).pathname === location.pathname;

/** Asks the server. Rejects if it does not say. @param {Element} host */
export async function latestRenderingOf(host) {
  const url = host.getAttribute("src") ?? location.href;
  const page = await fetchPage(url);
  if (page) host.dispatchEvent(new CustomEvent("rtm-lock-fetch", { bubbles: true, detail: { page } }));
  /** @param {Element} other */
  const isTwin = (other) => ["channel", "name"].every((name) => other.getAttribute(name) === host.getAttribute(name));
  const indexAmongTwins = Math.max(0, [...document.querySelectorAll("rtm-lock")].filter(isTwin).indexOf(/** @type {never} */ (host)));
  const twin = [...(page?.querySelectorAll("rtm-lock") ?? [])].filter(isTwin)[indexAmongTwins];
  if (!twin) throw new Error(`${url} does not contain this <rtm-lock>: set its attribute src`);
  return renderingOf(twin);
}

/** @param {Rendering} rendering @param {Rendering} latest */
export function showsSameData(rendering, latest) {
  if (rendering.version !== undefined) return latest.version === rendering.version;
  return [...latest.visible].every(([name, json]) => json === (rendering.visible.get(name) ?? "[]"));
}
