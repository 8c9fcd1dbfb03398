// SPDX-License-Identifier: Apache-2.0
/**
 * Creates the elements of the status bar and of the list of drafts, adds styles, and reads the text of HTML.
 * @format
 */
import { kebabCase } from "./texts.js";

/** @param {string} tag @param {Record<string, string>} attributes @param {(Node | string)[]} children */
export function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/**
 * The second click of a double click is ignored, because the first may have put another button in this place.
 * @param {string} name the name of the button's text, from which its part is derived
 * @param {() => void} onClick
 */
export function createButton(name, onClick) {
  const button = create("button", { type: "button", part: `button ${kebabCase(name)}` });
  button.addEventListener("click", ({ detail }) => detail < 2 && onClick());
  return button;
}

/** A constructed style sheet works only in the window that made it. @type {WeakMap<Document, Map<string, CSSStyleSheet>>} */
const sheetsByDocument = new WeakMap();

/**
 * Adds the CSS to a document or shadow root, once. It uses a constructed style sheet, which unlike a `<style>` element needs no exception
 * in a Content Security Policy.
 */
export function adoptStyles(/** @type {Document | ShadowRoot} */ root, /** @type {string} */ css) {
  const owner = root.ownerDocument ?? root;
  // jsdom does not support constructed style sheets, and the document of a closed pop-out has no window.
  if (!root.adoptedStyleSheets || !owner.defaultView) return;
  const sheets = sheetsByDocument.get(owner) ?? new Map();
  sheetsByDocument.set(owner, sheets);
  const sheet = sheets.get(css) ?? new owner.defaultView.CSSStyleSheet();
  if (!sheets.has(css)) sheet.replaceSync(css);
  sheets.set(css, sheet);
  if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
}

const BLOCKS = "p, div, br, hr, li, dt, dd, th, td, h1, h2, h3, h4, h5, h6, pre, blockquote, figcaption, summary";

/** A document from `DOMParser` runs no scripts and loads nothing. @param {string} html */
export function textOfHtml(html) {
  const { body } = new DOMParser().parseFromString(html, "text/html");
  for (const image of body.querySelectorAll("img")) image.replaceWith(image.alt);
  for (const block of body.querySelectorAll(BLOCKS)) {
    block.before("\n");
    block.after("\n");
  }
  return `${body.textContent}`.replace(/\n\s*\n/g, "\n").trim();
}
