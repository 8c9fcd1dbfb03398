// SPDX-License-Identifier: Apache-2.0
/** A backend may accept only the anti-forgery token that it has rendered last, so the page takes over those of a second rendering. */

const TOKEN_NAME = /csrf|xsrf|forgery|authenticity_token|verificationtoken|(^|\[)_token/i;
/** These count only as whole words, because names of data contain them too: `annonce`, `platform_key`. */
const TOKEN_WORD = /(^|[^a-z])((wp)?nonce|form_?(token|key))($|[^a-z])/i;
/** Such a field changes with each rendering like a token, but must not be renewed, because the page depends on its present value. */
const IDENTIFIER_NAME = /[Cc]aptcha|[Uu]pload|(^|[^a-z]|uu|gu)id\]?$|I[Dd]$/;
const CARRIERS = "input[type=hidden][name], meta[name*=csrf i], meta[name*=xsrf i]";

/** @param {string} name */
export const isTokenName = (name) => TOKEN_NAME.test(name) || TOKEN_WORD.test(name.replace(/([a-z])([A-Z])/g, "$1_$2"));

const attributeOf = (/** @type {Element} */ carrier) => (carrier.localName === "meta" ? "content" : "value");
const valueOf = (/** @type {Element | undefined} */ carrier) => carrier?.getAttribute(attributeOf(carrier));

/** @param {ParentNode[]} roots @param {string[]} moreNames @returns {Map<string, Element>} by a key that is the same in each rendering */
function tokensIn(roots, moreNames) {
  const found = new Map();
  for (const carrier of roots.flatMap((root) => [...root.querySelectorAll(CARRIERS)])) {
    const name = carrier.getAttribute("name") ?? "";
    if (!isTokenName(name) && (!moreNames.includes(name) || IDENTIFIER_NAME.test(name))) continue;
    // A token can be valid for one action only.
    let key = JSON.stringify([carrier.closest("form")?.getAttribute("action"), name]);
    while (found.has(key)) key += "+";
    found.set(key, carrier);
  }
  return found;
}

/**
 * Copies the tokens of a fetched page into all forms of the document, including those outside the element. If the element is in a shadow
 * root, the forms of that root get the tokens too.
 * @param {Element} host
 * @param {Document} latest @param {string[]} moreNames the names of further fields whose value changes with each rendering
 */
export function renewTokens(host, latest, moreNames) {
  const roots = new Set([/** @type {Document | ShadowRoot} */ (host.getRootNode()), document]);
  const [own, fresh] = [tokensIn([...roots], moreNames), tokensIn([latest], moreNames)];
  /** The new carrier by the old value. If the response is only a fragment, this renews the copies of a token in the rest of the page. */
  const successors = new Map([...own].filter(([key]) => fresh.has(key)).map(([key, carrier]) => [valueOf(carrier), fresh.get(key)]));
  for (const [key, carrier] of own) {
    const value = valueOf(fresh.get(key) ?? successors.get(valueOf(carrier)));
    if (value && valueOf(carrier)) carrier.setAttribute(attributeOf(carrier), value);
  }
}
