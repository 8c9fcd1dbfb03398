// SPDX-License-Identifier: Apache-2.0
// The API's URL is relative to this script, because a proxy may serve the page under another path.
const ROOT = new URL("api/v1/", import.meta.url).href;
const TOKEN = "rtm-locks.management.token";
const TIMEOUT_MS = 8_000;

export const UNREACHABLE = 0;
export const UNAUTHORIZED = 401;
export const NOT_FOUND = 404;

/** A failed request. `status` is the HTTP status or `UNREACHABLE`, and `canForce` says whether the operator can override the refusal. */
export class ApiError extends Error {
  constructor(status, message, canForce = false) {
    super(message);
    this.status = status;
    this.canForce = canForce;
  }
}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;

export const forgetToken = () => sessionStorage.removeItem(TOKEN);

/** Remembers a token for this tab, once the node has accepted it. */
export async function logIn(token) {
  await request("actions", {}, token);
  sessionStorage.setItem(TOKEN, token);
}

async function request(path, options = {}, token = sessionStorage.getItem(TOKEN)) {
  const headers = { ...options.headers, ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(ROOT + path, { ...options, headers, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => {
    throw new ApiError(UNREACHABLE, "the node is not responding");
  });
  const body = await response.json().catch(() => undefined);
  if (response.ok && body) return body;
  if (body?.error) throw new ApiError(response.status, body.error, body.canForce);
  // The node itself refuses an oversized request without JSON. Any other such answer is cut off, or is the error page of a proxy.
  const isRefusal = response.status >= 400 && response.status < 500;
  if (isRefusal) throw new ApiError(response.status, `the node responded with HTTP status ${response.status}`);
  throw new ApiError(UNREACHABLE, "the node is not responding");
}

/** @param {Record<string, string | number | boolean | undefined>} query undefined, false and empty values are left out */
export function get(path, query = {}) {
  const parameters = Object.entries(query).filter(([, value]) => value !== undefined && value !== "" && value !== false);
  return request(parameters.length ? `${path}?${new URLSearchParams(parameters)}` : path);
}

export function post(path, body) {
  return request(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
}

/**
 * Fills in a path such as `users/{userId}`. A browser would remove a name that is `.` or `..` from the path, so such a name is sent as a
 * query parameter, with `_` in its place in the path.
 */
export function apiPath(template, names) {
  const query = new URLSearchParams();
  const path = template.replace(/\{(\w+)}/g, (_, parameter) => {
    if (names[parameter] !== "." && names[parameter] !== "..") return encodeURIComponent(names[parameter]);
    query.set(parameter, names[parameter]);
    return "_";
  });
  return String(query) ? `${path}?${query}` : path;
}

/** The path of a lock in the API, or of an action on it such as `/revoke`. */
export function lockPath(lock, action = "") {
  return apiPath(`locks/{channelType}/{channel}/{lockName}${action}`, lock);
}
