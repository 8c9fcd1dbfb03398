// SPDX-License-Identifier: Apache-2.0
/** Finds the numbers in a JSON text that JavaScript would round. @format */

export const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/.source;
export const SCALAR = `${STRING}|-?\\d[\\d.eE+-]*`;

/** @param {string} number */
export const significantDigits = (number) => number.replace(/[eE].*|[-.]/g, "").replace(/^0+|0+$/g, "");

/** @param {string} token */
export const isLargeInteger = (token) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));

/** @param {string} token */
export const isRounded = (token) => significantDigits(token) !== significantDigits(`${Number(token)}`);

/** A large integer with no more significant digits than this, such as 1e20, is hardly an ID that its sender has rounded. */
const ROUND_NUMBER_DIGITS_MAX = 10;

/** @param {string} token */
const mayHaveBeenRounded = (token) => isLargeInteger(token) && significantDigits(token).length > ROUND_NUMBER_DIGITS_MAX;

/** Whether `JSON.parse` would round a number of this JSON, or may have done so already. @param {string} text */
export const hasLongNumber = (text) =>
  [...text.matchAll(new RegExp(SCALAR, "g"))].some(([token]) => !token.startsWith('"') && (mayHaveBeenRounded(token) || isRounded(token)));
