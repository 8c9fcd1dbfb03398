// SPDX-License-Identifier: Apache-2.0

/**
 * Encodes the lines of an HTTP request to a node as a form (protocol/http-transport.md), for `fetch` and `sendBeacon`. A form needs no CORS
 * preflight, and web application firewalls accept it, whereas they refuse plain text.
 * @param {string} lines
 */
export const toForm = (lines) => {
  let bytes = "";
  for (const byte of new TextEncoder().encode(lines)) bytes += String.fromCharCode(byte);
  return new URLSearchParams({ lines: btoa(bytes).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "") });
};
