// SPDX-License-Identifier: Apache-2.0
"use client";
/** Hooks for React: react.d.ts has their API. */
import { useMemo, useSyncExternalStore } from "react";
import { channelStore, lockStore, onlineStore, viewersStore } from "./lock-stores.js";

/** Arguments with equal content give the same store, also in a new object. @param {any} rtm @param {any} storeFor @param {any} [of] */
const useStore = (rtm, storeFor, of = "") => {
  const key = JSON.stringify(of);
  const { get, subscribe, initial } = useMemo(() => storeFor(rtm, JSON.parse(key)), [rtm, storeFor, key]);
  return useSyncExternalStore(subscribe, get, () => initial);
};

export const useLock = (/** @type {any} */ rtm, /** @type {any} */ lock) => useStore(rtm, lockStore, lock);

export const useOwners = (/** @type {any} */ rtm, /** @type {any} */ channel) => useStore(rtm, channelStore, channel).owners;

export const useViewers = (/** @type {any} */ rtm, /** @type {any} */ lock) => useStore(rtm, viewersStore, lock);

export const useOnline = (/** @type {any} */ rtm) => useStore(rtm, onlineStore);
