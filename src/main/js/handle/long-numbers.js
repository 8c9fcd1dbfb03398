// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the numbers of a JSON document that JavaScript would round. The app gets a large integer,
 * such as a 64-bit ID, as a string of its digits. It gets a long decimal rounded, unless it could
 * then not be told from another one. A save writes both as they were stored.
 * @format
 */
import {
  SCALAR,
  STRING,
  isLargeInteger,
  isRounded,
  significantDigits,
} from "../base/json-numbers.js";

/** A key with its value, if that is a string or a number, or such a value in a list. */
const FIELD = new RegExp(`(${STRING})\\s*:\\s*(${SCALAR})?|(${SCALAR})`, "g");
const MAY_BE_ROUNDED = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const DOCUMENTS_MAX = 10_000;

/**
 * @typedef {object} Spellings
 * @property {Map<string, string>} byField the stored number, by its key and its JSON in the app
 * @property {Map<string, string>} integers the same without the key, for an ID that the app moves
 * @property {Set<string>} textKeys the keys under which the document has strings
 */

/** By URL. @type {Map<string, Spellings>} */
const documents = new Map();

/** @param {string} text @param {(key: string, token: string) => string} convert */
const mapScalars = (text, convert) =>
  text.replace(FIELD, (all, key = "", value, item) => {
    const token = value ?? item;
    return token ? all.slice(0, -token.length) + convert(key, token) : all;
  });

/**
 * The different numbers that JavaScript would read alike, by their key and that reading.
 * @param {string} text
 * @param {Spellings} spellings
 */
function surveyNumbers(text, { textKeys }) {
  /** @type {Map<string, Set<string>>} */
  const numbers = new Map();
  mapScalars(text, (key, token) => {
    const field = key + Number(token);
    if (token.startsWith('"')) textKeys.add(key);
    else numbers.set(field, (numbers.get(field) ?? new Set()).add(significantDigits(token)));
    return token;
  });
  return numbers;
}

/** @param {string} url @param {string} text the document as it is stored @returns {unknown} */
export function parseExactly(url, text) {
  if (!documents.has(url) && !MAY_BE_ROUNDED.test(text)) return JSON.parse(text);
  /** @type {Spellings} */
  const spellings = documents.get(url) ?? {
    byField: new Map(),
    integers: new Map(),
    textKeys: new Set(),
  };
  const { byField, integers } = spellings;
  const numbers = surveyNumbers(text, spellings);

  const exact = mapScalars(text, (key, token) => {
    if (token.startsWith('"')) return token;
    const rounded = Number(token);
    if (!isLargeInteger(token) && !isRounded(token)) {
      byField.delete(key + rounded);
      return token;
    }
    const isAmbiguous = numbers.get(key + rounded)?.size !== 1 || !Number.isFinite(rounded);
    const shown = isLargeInteger(token) || isAmbiguous ? `"${token}"` : `${rounded}`;
    byField.set(key + shown, token);
    if (isLargeInteger(token)) integers.set(shown, token);
    return shown;
  });

  documents.delete(url);
  if (byField.size) documents.set(url, spellings);
  if (documents.size > DOCUMENTS_MAX) documents.delete([...documents.keys()][0]);
  return JSON.parse(exact);
}

/** @param {string} url @param {string} text the result of `JSON.stringify` */
export function restoreDigits(url, text) {
  const spellings = documents.get(url);
  if (!spellings) return text;
  const { byField, integers, textKeys } = spellings;
  return mapScalars(text, (key, token) => {
    const moved = textKeys.has(key) ? undefined : integers.get(token);
    return byField.get(key + token) ?? moved ?? token;
  });
}
