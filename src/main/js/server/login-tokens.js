// SPDX-License-Identifier: Apache-2.0
/** Signs login tokens (protocol/tokens.md). */
import { refuseUnknown, requireInteger, requireName } from "./arguments.js";
import { loadJose } from "./jose.js";
import { readSecret } from "./secrets.js";

/** The rights that a page needs to watch, take and release locks. None of them can end another user's grant. */
const PAGE_RIGHTS = "subscribe,get,create,acquire,release";
const LIFETIME_SECONDS = 600;
const SECRET_BYTES_MIN = 32;

/** The pattern that matches only this channel. @param {unknown} channel */
function patternOf(channel) {
  const name = requireName("channel", channel);
  // No legal name contains a control character.
  if (/\p{Cc}/u.test(name)) throw new TypeError("'channel' must not contain a control character");
  return name.replace(/[\\*/]/g, "\\$&");
}

/** @param {import("../server.js").BackendOptions} options @returns {import("../server.js").Backend["loginToken"]} */
export function createTokenSigner({ secret, claims: commonClaims }) {
  const key = new TextEncoder().encode(readSecret("secret", secret));
  if (key.length < SECRET_BYTES_MIN)
    throw new TypeError(`'secret' has ${key.length} bytes, but the auth.hmacSecret of a node has at least ${SECRET_BYTES_MIN}`);

  return async ({ userId, channels, extraRights = [], allow, atMost, claims, lifetimeSeconds = LIFETIME_SECONDS, ...others }) => {
    refuseUnknown("loginToken", others);
    requireInteger("lifetimeSeconds", lifetimeSeconds, 1);
    if (!channels && !allow) throw new TypeError("loginToken needs the user's 'channels', such as [\"documents\"], or 'allow'");
    for (const [option, list] of Object.entries({ channels, extraRights, allow, atMost }))
      if (list !== undefined && !Array.isArray(list)) throw new TypeError(`'${option}' must be an array`);

    const rights = [PAGE_RIGHTS, ...extraRights].join(",");
    const rules = [...(channels ?? []).map((channel) => `${patternOf(channel)}=${rights}`), ...(allow ?? [])];
    const iat = Math.floor(Date.now() / 1000);
    const payload = { ...commonClaims, ...claims, sub: requireName("userId", userId), iat, exp: iat + lifetimeSeconds, allow: rules };
    const { SignJWT } = await loadJose();
    return new SignJWT({ ...payload, ...(atMost && { atMost }) }).setProtectedHeader({ alg: "HS256", typ: "JWT" }).sign(key);
  };
}
