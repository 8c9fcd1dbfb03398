// SPDX-License-Identifier: Apache-2.0
/**
 * Decodes and trims a secret in the same way as the service (`Secret` and `TextFile` in Java), so that the app's backend and the service
 * get the same secret from the same file.
 */

/** What Java's `String.strip` removes. Unlike `trim`, it keeps non-breaking spaces. */
const SPACE = "[\\t-\\r\\x1c-\\x20\\u1680\\u2000-\\u2006\\u2008-\\u200a\\u2028\\u2029\\u205f\\u3000]+";
const SURROUNDING_SPACE = new RegExp(`^${SPACE}|${SPACE}$`, "g");

/** @param {string} option @param {unknown} given the secret, or the bytes of its file @returns {string} */
export function readSecret(option, given) {
  if (typeof given !== "string" && !ArrayBuffer.isView(given))
    throw new TypeError(`'${option}' must be a string or the bytes of a file, but is ${given === null ? given : typeof given}`);
  const text = typeof given === "string" ? given : decode(new Uint8Array(given.buffer, given.byteOffset, given.byteLength));
  if (text.includes("\0") || text.includes("\ufffd"))
    throw new TypeError(`'${option}' is not text: pass the bytes of its file, or save the file as plain text in UTF-8`);
  return text.replace(/\r\n?/g, "\n").replace(/^\ufeff+/gm, "").replace(SURROUNDING_SPACE, "");
}

/**
 * Decodes UTF-8, UTF-16 or UTF-32. If there is no byte order mark, the zero bytes of the first character reveal the encoding.
 * @param {Uint8Array} bytes
 */
function decode(bytes) {
  const [a, b, c, d] = bytes;
  const isUtf32 = (a === 0 && b === 0) || (c === 0 && d === 0);
  const isUtf16 = (a === 0xff && b === 0xfe) || (a === 0xfe && b === 0xff) || a === 0 || b === 0;
  if (!isUtf32 && !isUtf16) return new TextDecoder().decode(bytes);

  // `TextDecoder` does not support UTF-32, and in some runtimes it supports only UTF-8.
  const [unitBytes, isLittleEndian] = [isUtf32 ? 4 : 2, a !== 0 && a !== 0xfe];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  try {
    let text = "";
    for (let at = 0; at < bytes.length; at += unitBytes)
      text += String.fromCodePoint(isUtf32 ? view.getUint32(at, isLittleEndian) : view.getUint16(at, isLittleEndian));
    return text;
  } catch {
    return "\ufffd";
  }
}
