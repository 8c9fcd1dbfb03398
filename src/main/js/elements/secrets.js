// SPDX-License-Identifier: Apache-2.0
/**
 * Pure functions that recognize credentials and payment data, which no draft may contain. A false positive only means that one field gets
 * no draft.
 */

const CREDENTIAL = /pass ?(word|phrase|code)|\b(passwd|pwd|otp|one time code|secret|(api|access|auth|private) (key|token))\b/;
const PAYMENT = /\b(cvv|cvc|csc|iban|security code|credit ?card|(card|cc|account|routing) ?(number|num|no|exp\w*))\b/;
// These two use a lookahead, so that their matches can overlap. Otherwise a year before a card number would hide it.
const CARD_NUMBER = /\b(?=([2-6](?:\d{13,18}|\d{3}(?:[ -]\d{4}){3}|\d{3}[ -]\d{6}[ -]\d{4,5}))\b)/g;
const IBAN = /\b(?=([A-Z]{2}\d{2}(?: ?[A-Z\d]{4}){2,7}(?: ?[A-Z\d]{1,3})?)\b)/g;
const IBAN_LENGTH_MIN = 15;

/** @param {string} name of a field in any spelling, such as `cardNumber` or `user[new_password1]` */
export function isSecretName(name) {
  const words = name.replace(/([a-z])([A-Z])/g, "$1 $2").toLowerCase().replace(/[^a-z]+/g, " ");
  return CREDENTIAL.test(words) || PAYMENT.test(words);
}

/** @param {string} number */
function passesLuhnCheck(number) {
  const terms = [...number.replace(/\D/g, "")].reverse().map((digit, i) => Number(digit) * (i % 2 ? 2 : 1));
  return terms.reduce((sum, term) => sum + (term > 9 ? term - 9 : term), 0) % 10 === 0;
}

/** @param {string} iban without spaces */
function passesIbanCheck(iban) {
  const digits = `${iban.slice(4)}${iban.slice(0, 4)}`.replace(/[A-Z]/g, (letter) => `${parseInt(letter, 36)}`);
  return [...digits].reduce((rest, digit) => (rest * 10 + Number(digit)) % 97, 0) === 1;
}

/** A match can include short words that follow the IBAN, such as "BIC", so the IBAN may end at any space. @param {string} match */
const startsWithIban = (match) => match.split(" ").map((_, i, words) => words.slice(0, i + 1).join(""))
  .some((start) => start.length >= IBAN_LENGTH_MIN && passesIbanCheck(start));

/** @param {string} text @param {RegExp} pattern */
const matchesIn = (text, pattern) => [...text.matchAll(pattern)].map(([, match]) => match);

/**
 * Whether a text contains a card number or an IBAN. A number within other text must have valid check digits, whereas a number on its own
 * counts even with a typo.
 * @param {string} text
 */
export const looksLikePaymentData = (text) => /^([2-6]\d{13,18}|[a-z]{2}\d{2}[a-z]{0,4}\d{10,26})$/i.test(text.replace(/[\s-]/g, ""))
  || matchesIn(text, CARD_NUMBER).some(passesLuhnCheck) || matchesIn(text, IBAN).some(startsWithIban);
