// SPDX-License-Identifier: Apache-2.0
/**
 * The operations through the admin API.
 * @format
 */

/**
 * @param {string} url of the management port
 * @returns {import("./agent.js").Operations}
 */
export function adminOperations(url) {
  /** @param {string} path @param {object} [body] makes it a POST */
  async function send(path, body) {
    const post = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
    const response = await fetch(`${url}/admin/api/v1/${path}`, body && post);
    if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
    return response.json();
  }

  /** @param {string} path @param {Record<string, string>} query */
  async function readPages(path, query) {
    const pages = [await send(`${path}?${new URLSearchParams(query)}`)];
    while (pages.at(-1).next) pages.push(await send(`${path}?${new URLSearchParams({ ...query, after: pages.at(-1).next })}`));
    return pages;
  }

  /** @param {"locks" | "channels"} list @param {Record<string, string>} query */
  const count = async (list, query) => (await readPages(list, { ...query, limit: "500" })).flatMap((page) => page[list]).length;

  /** Looks first and then removes, as the command does. @param {"locks" | "channels"} list @param {string} match */
  async function prune(list, match) {
    const [{ unusedSince }] = await readPages(`unused/${list}`, { match, unusedForSeconds: "1" });
    let [removed, after] = [0, undefined];
    do {
      const step = await send(`unused/${list}/remove`, { match, unusedSince, after });
      [removed, after] = [removed + step.removed, step.next];
    } while (after);
    return removed;
  }

  /** @param {{ channel: string, lockName: string }} lock */
  const pathOf = ({ channel, lockName }) => `locks/MESSAGE/${encodeURIComponent(channel)}/${encodeURIComponent(lockName)}`;

  return {
    revokeLock: async (call) => (await send(`${pathOf(call)}/revoke`, {})).owner,
    removeLock: (call) => send(`${pathOf(call)}/remove`, {}).then(() => {}),
    getLock: async (call) => (await send(pathOf(call))).lock.owner,
    getLocks: ({ channel }) => count("locks", { channel }),
    removeChannel: async ({ channel }) => (await send(`channels/MESSAGE/${encodeURIComponent(channel)}/remove`, {})).removedLocks,
    listLocks: ({ match }) => count("locks", { match }),
    listChannels: ({ match }) => count("channels", { match }),
    listUsers: async () => (await send("users?sort=locks&limit=1")).users[0].locks,
    pruneLocks: ({ match }) => prune("locks", match),
    pruneChannels: ({ match }) => prune("channels", match),
  };
}
