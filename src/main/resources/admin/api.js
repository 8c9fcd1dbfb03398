// SPDX-License-Identifier: Apache-2.0
// The API's URL is relative to this script, because a proxy may serve the page under another path.
const ROOT = new URL("api/v1/", import.meta.url).href;
const TOKEN = "rtm-locks.management.token";
const TIMEOUT_MS = 8_000;
const UNAUTHORIZED = 401;

/** A failed request. `status` is the HTTP status, or 0 if the node could not be reached. */
class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export function setToken(token) {
  sessionStorage.setItem(TOKEN, token);
}

async function request(path, options = {}) {
  const token = sessionStorage.getItem(TOKEN);
  if (/[^ -\xff\t]/.test(token ?? "")) throw new ApiError(UNAUTHORIZED, "the token has a character that cannot be sent: enter it again");
  const headers = { ...options.headers, ...(token && { Authorization: `Bearer ${token}` }) };
  let response;
  let body;
  try {
    response = await fetch(ROOT + path, { ...options, headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    body = await response.json();
  } catch {
    throw new ApiError(0, "the node is not responding");
  }
  if (!response.ok) throw new ApiError(response.status, body.error ?? `the node responded with HTTP status ${response.status}`);
  return body;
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
