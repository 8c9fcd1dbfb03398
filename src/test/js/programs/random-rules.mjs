// SPDX-License-Identifier: Apache-2.0
/**
 * Random rules of a login token for `comparison.mjs`.
 * @format
 */

/** The start of a channel's name, with every character that means something in a rule or in a regular expression. */
export const ODD_CHANNEL = "a*/\\=.(😀";

/** A request that reaches the shard whatever the user's other rights are, and changes nothing. */
export const ALLOWED_PROBE = { op: "cancelAcquire", lockName: "probe" };

const RIGHTS = ["subscribe", "get", "create", "set", "acquire", "release", "revoke", "remove", "storage.read", "storage.write", "journal"];
const LOCK_PATTERNS = ["", "", "", "", "/*", "/**", "/a", "/\\b", "/*c", "/a*", "/\\*", "/.", "/A", "/_*", "/a\\"];

/** @param {import("./random-requests.mjs").RandomRequests} random */
export function randomRules(random) {
  const name = random.channel.replace(/[\\*/]/g, "\\$&");
  const matching = [name, name, `${name}*`, "*", "a*-*", "\\a\\**"];
  const others = [name.slice(0, -1), `${name}\\`, name.replace(".", "x"), name.toUpperCase(), "a\\*"];
  const rule = () => {
    const rights = RIGHTS.filter(() => random.below(2));
    const channel = random.pick(random.below(5) ? matching : others);
    const lock = channel.endsWith("\\") ? "" : random.pick(LOCK_PATTERNS);
    return `${channel}${lock}=${rights.length && random.below(8) ? rights.join() : "*"}`;
  };
  // Without locks, the other rights would hardly matter. The comparison needs the last two rules to observe a client.
  const basics = random.below(3) ? [`${name}=create,acquire`] : [];
  return [...basics, ...Array.from({ length: 1 + random.below(3) }, rule), `${name}/probe=acquire`, `${name}-*=*`];
}
