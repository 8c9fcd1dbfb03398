// SPDX-License-Identifier: Apache-2.0
/** `useClient`: one client for each service and user, for as long as a component uses it. `lock-stores.js` describes stores. */
import { asName } from "../base/values.js";
import RTM from "../rtm-locks.js";
import { constantStore, sharedStore } from "./lock-stores.js";

/**
 * @import { Loose, RTMOptions } from "../rtm-locks.js"
 * @import { Store, StoreKind } from "./lock-stores.js"
 */

/** The latest options of each client. @type {WeakMap<RTM, Loose<RTMOptions>>} */
const optionsByClient = new WeakMap();

/** The client always calls the latest `getToken`, which may close over the state of a component. @param {Loose<RTMOptions>} options */
function createClient(options) {
  const { getToken } = options;
  /** @type {RTM} */
  const rtm = new RTM({ ...options, getToken: getToken && (() => (optionsByClient.get(rtm)?.getToken ?? getToken)()) });
  optionsByClient.set(rtm, options);
  return rtm;
}

/**
 * Passes a new token on to the client. A refusal is ignored here, because the next call or handle that needs the service reports it.
 * @param {RTM} rtm @param {Loose<RTMOptions>} options
 */
function updateClient(rtm, options) {
  const { token } = options;
  const isNewToken = token !== optionsByClient.get(rtm)?.token;
  optionsByClient.set(rtm, options);
  if (!token || !isNewToken) return;
  (rtm.linkState === "CONNECTED" ? rtm.renewToken(token) : rtm.login({ token })).catch(() => {});
}

/** @type {StoreKind<RTM | null, Loose<RTMOptions>>} */
export const CLIENT = {
  key: ({ url, userId }) => JSON.stringify([url, asName(userId)]),
  create(_, firstOptions) {
    if (!firstOptions) return constantStore(null);
    let options = firstOptions;
    /** @type {Store<RTM | null>} */
    const store = sharedStore(CLIENT, CLIENT.key(options), /** @type {RTM | null} */ (null), (set) => {
      const rtm = createClient(options);
      set(rtm);
      return () => void rtm.logout();
    });
    return {
      ...store,
      setOptions(latest) {
        options = latest;
        const rtm = store.get();
        if (rtm) updateClient(rtm, latest);
      },
    };
  },
};
