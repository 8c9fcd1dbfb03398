// SPDX-License-Identifier: Apache-2.0
/** The calls of a handle's `save()` that have no result yet. */

const RESULT_MS_MAX = 30_000;

/** @param {() => number} now */
export function createSaveRequests(now) {
  /** The oldest first. @type {{ isSaved: () => boolean, until: number, resolve: (isSaved: boolean) => void }[]} */
  const requests = [];

  return {
    exist: () => requests.length > 0,
    deadline: () => requests[0]?.until ?? Infinity,

    /** @param {() => boolean} isSaved @returns {Promise<boolean>} */
    add: (isSaved) => new Promise((resolve) => void requests.push({ isSaved, until: now() + RESULT_MS_MAX, resolve })),

    resolveSaved() {
      while (requests[0]?.isSaved()) requests.shift()?.resolve(true);
    },

    failAll() {
      for (const { resolve } of requests.splice(0)) resolve(false);
    },
  };
}
