// SPDX-License-Identifier: Apache-2.0

const LEGAL = /^(?!_)\P{Cc}+$/u;
const NAME_BYTES_MAX = 256;
const WHAT_IS_LEGAL = `1 to ${NAME_BYTES_MAX} bytes of text with no control characters and no leading _`;
const isLegal = (name) => LEGAL.test(name) && new TextEncoder().encode(name).length <= NAME_BYTES_MAX;
const USERS = ["alice", "bob", "carol"];
const PARAMETERS = ["tour", "channel", "users", "ttl", "pace"];

/** Whether an address has a parameter of the page for developers. */
export const hasParameters = (search) => PARAMETERS.some((name) => new URLSearchParams(search).has(name));

/**
 * Reads the parameters in the address of the page. `problem` explains an invalid one; "" for none. `madeUp` is the channel of a tour: it
 * has its own, so that other visitors do not disturb it.
 */
export function readParameters(search, madeUp) {
  const query = new URLSearchParams(search);
  const touring = query.has("tour");
  const channel = query.get("channel") ?? (touring ? madeUp : "demo");
  const names = query.get("users")?.split(",") ?? USERS;
  const ttl = query.get("ttl") ?? "";
  const pace = Number(query.get("pace") ?? 1);
  return { touring, channel, names, ttl, pace, problem: problemOf({ channel, names, ttl }) };
}

function problemOf({ channel, names, ttl }) {
  if (!isLegal(channel)) return `The channel “${channel}” (?channel=) is not valid: use ${WHAT_IS_LEGAL}.`;
  if (names.join("") === "") return "The address lists no users (?users=): separate the names with commas, such as ?users=alice,bob.";
  const illegal = names.find((name) => !isLegal(name));
  if (illegal !== undefined) return `The name “${illegal}” (?users=) is not valid: use ${WHAT_IS_LEGAL}.`;
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice !== undefined) {
    return `“${twice}” appears twice (?users=): list each name once, and open a second window for a second tab of the same person.`;
  }
  return /^\d*$/.test(ttl) ? "" : `“${ttl}” (?ttl=) is not a number of seconds.`;
}
