// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the properties that the app's `save` adds to its copy of the value, such as the IDs of new
 * rows, and passes them on. A property that was null counts as added. Other changes stay in the
 * copy, because `save` may convert fields for its backend.
 * @format
 */
import { contentOf, copyOf } from "./content.js";
/** @import { Content, Visitor } from "./content.js" */

/**
 * @typedef {Map<object, Record<string, unknown>>} Additions the added properties, by the app's
 *   object to which they belong
 */

const isMissing = (/** @type {object} */ part, /** @type {string} */ key) =>
  (Reflect.get(part, key) ?? undefined) === undefined;

/**
 * Adds the properties that an object lacks, unless it is frozen.
 * @param {object} part
 * @param {Record<string, unknown>} [added]
 */
export function addTo(part, added = {}) {
  for (const key of Object.keys(added).filter((each) => isMissing(part, each)))
    Reflect.set(part, key, copyOf(added[key]));
}

/**
 * Makes the copy that `save` gets.
 * @param {Content} sent
 * @param {(part: object) => object} originalOf returns the app's object for a part of an edit
 */
export function lendCopy(sent, originalOf) {
  /** @type {{ copy: object, original: object, known: object }[]} */
  const parts = [];
  const value = sent.copy(
    (copy, part) =>
      Array.isArray(copy) || parts.push({ copy, original: originalOf(part), known: { ...copy } }),
  );

  return {
    value,

    /** What has been added since the previous call. @returns {Additions} */
    takeAdditions() {
      const additions = new Map();
      for (const { copy, original, known } of parts) {
        const added = Object.entries(copy).filter(
          ([key]) => isMissing(known, key) && !isMissing(copy, key),
        );
        if (!added.length) continue;
        additions.set(original, copyOf(Object.fromEntries(added)));
        Object.assign(known, copy);
      }
      return additions;
    },
  };
}

/**
 * The content as it would be if the app's objects had had these properties when it was taken.
 * @param {Content} content
 * @param {Additions} additions
 * @param {(part: object) => object} originalOf
 * @returns {Content}
 */
export function withAdditions(content, additions, originalOf) {
  const copy = (/** @type {Visitor | undefined} */ visit) =>
    content.copy((part, source) => {
      addTo(part, additions.get(originalOf(source)));
      visit?.(part, source);
    });
  return { ...contentOf(copy(undefined)), value: content.value, copy };
}
