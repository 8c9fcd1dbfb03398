// SPDX-License-Identifier: Apache-2.0
/**
 * Renews the page's anti-forgery tokens after the element has fetched the form again, because a backend may accept only the latest ones.
 */

/** The names that frameworks give their tokens. elements.md lists them, so an app can tell which of its fields are replaced. */
const TOKEN_NAMES = new Set([
  "csrfmiddlewaretoken", "authenticity_token", "_token", "__RequestVerificationToken", "__anti-forgery-token", "_wpnonce", "form_token",
  "form_key", "csrf_test_name", "csrf_name", "csrf_value", "_csrf-frontend", "_csrf-backend",
]);
const TOKEN_ENDING = /([cx]srf([-_]?token)?\]?|\[_token\])$/i;
const MARKER = "data-rtm-token";
const CARRIERS = "input[type=hidden][name], meta[name]";

/** @param {string} name */
export const isTokenName = (name) => TOKEN_NAMES.has(name) || TOKEN_ENDING.test(name);

/** Whether a hidden field or a `<meta>` holds an anti-forgery token instead of stored data. @param {Element} carrier */
export const hasToken = (carrier) => isTokenName(carrier.getAttribute("name") ?? "") || carrier.hasAttribute(MARKER);

const attributeOf = (/** @type {Element} */ carrier) => (carrier.localName === "meta" ? "content" : "value");
const valueOf = (/** @type {Element | undefined} */ carrier) => carrier?.getAttribute(attributeOf(carrier));

/** @param {ParentNode[]} roots @returns {Map<string, Element>} by a key that is the same in each rendering */
function tokensIn(roots) {
  const found = new Map();
  for (const carrier of roots.flatMap((root) => [...root.querySelectorAll(CARRIERS)])) {
    if (!hasToken(carrier)) continue;
    // Include the form's action in the key, because a token may be valid for only one action.
    let key = JSON.stringify([carrier.closest("form")?.getAttribute("action"), carrier.getAttribute("name")]);
    while (found.has(key)) key += "+";
    found.set(key, carrier);
  }
  return found;
}

/**
 * Copies the tokens of a fetched page into all forms of the document, including those outside the element. If the element is in a shadow
 * root, the forms of that root get the tokens too.
 * @param {Element} host
 * @param {Document} latest
 */
export function renewTokens(host, latest) {
  const roots = new Set([/** @type {Document | ShadowRoot} */ (host.getRootNode()), document]);
  const [own, fresh] = [tokensIn([...roots]), tokensIn([latest])];
  /**
   * Maps each old token to the element that has its replacement. If the response is only a fragment, this also renews the copies of a token
   * in the rest of the page.
   */
  const successors = new Map([...own].filter(([key]) => fresh.has(key)).map(([key, carrier]) => [valueOf(carrier), fresh.get(key)]));
  for (const [key, carrier] of own) {
    const value = valueOf(fresh.get(key) ?? successors.get(valueOf(carrier)));
    if (value && valueOf(carrier) && carrier.getAttribute(MARKER) !== "keep") carrier.setAttribute(attributeOf(carrier), value);
  }
}
