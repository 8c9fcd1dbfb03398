// SPDX-License-Identifier: Apache-2.0
/**
 * Creates the elements of the status bar and of the list of drafts.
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
