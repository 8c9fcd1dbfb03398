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

/** @param {string} name the name of the button's text, from which its part is derived @param {() => void} onclick */
export const createButton = (name, onclick) =>
  Object.assign(create("button", { type: "button", part: `button ${kebabCase(name)}` }), { onclick });
