// SPDX-License-Identifier: Apache-2.0
/** Composables for Vue: vue.d.ts has their API. */
import {
  computed, getCurrentInstance, getCurrentScope, nextTick, onActivated, onDeactivated, onMounted, onScopeDispose, shallowRef, toRaw, unref,
  watch,
} from "vue";
import { isOptions } from "./base/values.js";
import { CLIENT } from "./hooks/client-store.js";
import { ONLINE, OWNER, OWNERS, QUEUE, VIEWERS } from "./hooks/lock-stores.js";
import { LOCK_WITH_MODEL } from "./hooks/vue-model.js";

/**
 * @import { Ref } from "vue"
 * @import * as Api from "./vue.js"
 * @import RTM from "./rtm-locks.js"
 * @import { Store, StoreKind } from "./hooks/lock-stores.js"
 */

/**
 * Unwraps a getter or a ref, like Vue's `toValue`, which is missing before Vue 3.3.
 * @template T @param {Api.Source<T>} source @returns {T}
 */
const valueOf = (source) => (source instanceof Function ? source() : unref(source));

/**
 * Copies the options and unwraps their refs. Reading each field makes Vue track it.
 * @template T @param {Api.OptionsSource<T>} source @returns {T | null}
 */
function optionsOf(source) {
  const options = valueOf(source) || null;
  if (!options || !isOptions(options)) return /** @type {T | null} */ (options);
  return /** @type {T} */ (Object.fromEntries(Object.entries(options).map(([name, value]) => [name, unref(value)])));
}

/**
 * Whether a component is inside a page that `<KeepAlive>` has hidden. Vue mounts components there too, without deactivating them.
 * @param {import("./base/internal.js").Json} instance @returns {boolean}
 */
const isHidden = (instance) => !!instance && (instance.isDeactivated || isHidden(instance.parent));

/**
 * Reports when the caller's effect scope becomes active or inactive. A component is active while it is mounted and not deactivated by
 * `<KeepAlive>`. Any other scope is active at once, except on a server. That includes a Pinia store, whose setup runs inside whichever
 * component uses it first, and which outlives that component.
 * @param {(isActive: boolean) => void} report
 */
function followScope(report) {
  const scope = getCurrentScope();
  if (scope) onScopeDispose(() => report(false));
  const instance = getCurrentInstance();
  if (scope && scope === instance?.scope) {
    onMounted(() => report(!isHidden(instance)));
    onActivated(() => report(true));
    onDeactivated(() => report(false));
  } else if (typeof window !== "undefined") report(true);
}

/**
 * @template State, Options
 * @param {StoreKind<State, Options>} kind @param {Api.ClientSource} client @param {Api.OptionsSource<Options>} source
 * @returns {Readonly<Ref<State>>}
 */
function useStore(kind, client, source) {
  /** @type {Ref<Options | null>} */
  const options = computed(() => optionsOf(source));
  /** @type {{ rtm: RTM | null, key: string | null, store: Store<State, Options> } | undefined} */
  let latest;
  /** @type {Ref<Store<State, Options>>} */
  const wanted = computed(() => {
    const rtm = toRaw(valueOf(client)) ?? null;
    const key = options.value ? kind.key(options.value) : null;
    if (!latest || latest.rtm !== rtm || latest.key !== key) latest = { rtm, key, store: kind.create(rtm, options.value) };
    return latest.store;
  });
  /** The store that has a subscription, with its state. @type {Ref<{ store: Store<State, Options>, state: State } | undefined>} */
  const shown = shallowRef();
  /** @type {{ store: Store<State, Options>, unsubscribe: () => void } | undefined} */
  let subscription;
  let isActive = false;

  const follow = () => {
    const store = isActive ? wanted.value : undefined;
    if (store && options.value) store.setOptions?.(options.value);
    if (store === subscription?.store) return;
    subscription?.unsubscribe();
    const show = () => (shown.value = store && { store, state: store.get() });
    subscription = store && { store, unsubscribe: store.subscribe(show) };
    show();
  };

  // Wait a tick. A component sees a new route before it is unmounted or deactivated, and must not ask for the next page's lock.
  watch([wanted, options], () => nextTick(follow));
  followScope((isNowActive) => {
    isActive = isNowActive;
    follow();
  });
  return computed(() => (shown.value?.store === wanted.value ? shown.value.state : wanted.value.initial));
}

/** @type {typeof Api.useClient} */
export const useClient = (options) => useStore(CLIENT, null, options);

/** @type {typeof Api.useLock} */
export const useLock = (rtm, options) => useStore(LOCK_WITH_MODEL, rtm, options);

/** @type {typeof Api.useOwner} */
export const useOwner = (rtm, lock) => useStore(OWNER, rtm, lock);

/** @type {typeof Api.useOwners} */
export const useOwners = (rtm, channel) => useStore(OWNERS, rtm, channel);

/** @type {typeof Api.useQueue} */
export const useQueue = (rtm, lock) => useStore(QUEUE, rtm, lock);

/** @type {typeof Api.useViewers} */
export const useViewers = (rtm, lock) => useStore(VIEWERS, rtm, lock);

/** @type {typeof Api.useOnline} */
export const useOnline = (rtm) => useStore(ONLINE, rtm, true);
