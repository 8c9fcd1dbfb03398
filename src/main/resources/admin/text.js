// SPDX-License-Identifier: Apache-2.0
/**
 * Texts that contain names. Clients choose those names, so a name must not change how the words around it read.
 *
 * @format
 */

/** The characters that change the direction of writing, and the spaces without a width. */
const INVISIBLE = /[\u061c\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;

/** @param {string} character */
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/**
 * Shows invisible characters as escapes, as the commands do.
 *
 * @param {unknown} value
 */
export const visible = (value) => String(value).replace(INVISIBLE, escaped);

/**
 * Shows the spaces at the ends of a name as escapes, so that it cannot be taken for the name without them.
 *
 * @param {string} name
 */
export const exact = (name) => name.replace(/^\s+|\s+$/g, (spaces) => [...spaces].map(escaped).join(""));

/** A text whose inserted values each have their own direction of writing. */
class Sentence {
  /** @param {{ content: string, isInserted: boolean }[]} parts */
  constructor(parts) {
    this.parts = parts;
  }

  toString() {
    return this.parts.map(({ content }) => content).join("");
  }
}

/** @typedef {string | number | Sentence} Text */

/**
 * The tag for a template with names, as in text`${owner} loses the lock.`
 *
 * @param {TemplateStringsArray} literals
 * @param {...Text} values
 */
export function text(literals, ...values) {
  const inserted = values.map((value) => (value instanceof Sentence ? value.parts : [{ content: String(value), isInserted: true }]));
  return new Sentence(literals.flatMap((content, i) => [{ content, isInserted: false }, ...(inserted[i] ?? [])]));
}

/**
 * @param {Text} value
 * @returns {(Node | string)[]}
 */
export function nodesOf(value) {
  if (!(value instanceof Sentence)) return [visible(value)];
  return value.parts.map(({ content, isInserted }) =>
    isInserted ? Object.assign(document.createElement("bdi"), { textContent: visible(content) }) : content,
  );
}

/**
 * The message of an error as the end of a sentence.
 *
 * @param {Error} error
 */
export const reasonOf = ({ message }) => (/[.?]$/.test(message) ? text`${message}` : text`${message}.`);

/**
 * A number with its noun, such as "2 sessions".
 *
 * @param {number} count
 * @param {string} noun
 */
export const counted = (count, noun) => `${count.toLocaleString()} ${noun}${count === 1 ? "" : "s"}`;

/**
 * An amount of memory, such as "3 KiB".
 *
 * @param {number} bytes
 */
export const size = (bytes) => (bytes < 2 ** 20 ? `${Math.ceil(bytes / 2 ** 10)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`);

/**
 * Removes what an operator may copy together with a name without seeing it.
 *
 * @param {string} pasted
 */
export const trimmed = (pasted) => pasted.replace(/^[\s\p{Cf}]+/u, "").replace(/(?<![\s\p{Cf}])[\s\p{Cf}]+$/u, "");
