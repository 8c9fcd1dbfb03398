// SPDX-License-Identifier: Apache-2.0
/** Verifies the requests of a webhook (guides/webhooks.md), which are signed according to Standard Webhooks. */
import { tryTo } from "../base/storage.js";
import { readSecret } from "./secrets.js";
import { VerificationError } from "./verification-error.js";
/** @import { Backend, RequestHeaders } from "../server.js" */

const AGE_SECONDS_MAX = 300;
const KEY_BYTES_MIN = 24;
/** A node signs with up to four secrets. */
const SIGNATURES_MAX = 4;
const HMAC = { name: "HMAC", hash: "SHA-256" };

/**
 * Decodes the Base64 that follows the prefix. The result is empty if the prefix is missing or the Base64 is invalid.
 * @param {string} prefix @param {string} text
 */
const bytesAfter = (prefix, text) =>
  Uint8Array.from((text.startsWith(prefix) && tryTo(() => atob(text.slice(prefix.length)))) || "", (char) => char.charCodeAt(0));

/** @param {RequestHeaders} headers @param {string} name in lower case */
function headerOf(headers, name) {
  if (typeof headers.get === "function") return headers.get(name) ?? "";
  return `${Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1] ?? ""}`;
}

/** @param {unknown} body */
function textOf(body) {
  if (typeof body === "string") return body;
  if (ArrayBuffer.isView(body) || body instanceof ArrayBuffer) return new TextDecoder().decode(/** @type {BufferSource} */ (body));
  throw new TypeError("verifyWebhook needs the body as it was sent, as a string or as bytes: do not parse it as JSON first");
}

/** @param {unknown} secrets @returns {Backend["verifyWebhook"]} */
export function createWebhookVerifier(secrets) {
  const keys = readSecret("webhookSecret", secrets).split(/[\s,]+/).map((secret) => bytesAfter("whsec_", secret));
  if (keys.some((key) => key.length < KEY_BYTES_MIN))
    throw new TypeError(`'webhookSecret' must be whsec_ followed by at least ${KEY_BYTES_MIN} bytes in Base64`);

  /** @param {string} content @param {string} signatures */
  async function isSigned(content, signatures) {
    const bytes = new TextEncoder().encode(content);
    for (const raw of keys) {
      const key = await crypto.subtle.importKey("raw", raw, HMAC, false, ["verify"]);
      for (const signature of signatures.split(" ", SIGNATURES_MAX))
        if (await crypto.subtle.verify(HMAC, key, bytesAfter("v1,", signature), bytes)) return true;
    }
    return false;
  }

  return async (body, headers) => {
    const text = textOf(body);
    const [id, sentAt, signatures] = ["id", "timestamp", "signature"].map((name) => headerOf(headers, `webhook-${name}`));
    if (!/^\d+$/.test(sentAt) || !(await isSigned(`${id}.${sentAt}.${text}`, signatures)))
      throw new VerificationError("WEBHOOK_INVALID", "the request is not signed with this webhook's secret, or its body was changed");
    if (Math.abs(Date.now() / 1000 - Number(sentAt)) > AGE_SECONDS_MAX)
      throw new VerificationError("WEBHOOK_EXPIRED", "the request is too old, or the clocks of the backend and the service differ");
    const message = JSON.parse(text);
    return message.type === "batch" ? message.data.events : [{ id, ...message }];
  };
}
