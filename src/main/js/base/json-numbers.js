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

/** Whether `JSON.parse` may round a number of this JSON. @param {string} text */
export const hasLongNumber = (text) =>
  [...text.matchAll(new RegExp(SCALAR, "g"))].some(([token]) => !token.startsWith('"') && (isLargeInteger(token) || isRounded(token)));
