// SPDX-License-Identifier: Apache-2.0
import type { Ref } from "vue";
import type { KeptLockRef, LockState, OwnerOptions, OwnerView, QueueView } from "./react.js";
import type RTM from "./rtm-locks.js";
import type { ChannelRef, HandleOptions, LockRef, Loose, Name, NotInferred, RTMOptions } from "./rtm-locks.js";

export type { KeptLockRef, LockState, OwnerOptions, OwnerView, QueueView };

/** The result of `useLock`. */
export interface VueLockState<Value = any> extends LockState<Value> {
  /**
   * A reactive copy of `value` for `v-model`. Assigning it, or changing any of its nested fields and lists, calls `edit` at once. The
   * further changes of a loop are passed on together, a microtask later or before the handle saves.
   *
   * Read it from the lock each time: when the handle gets another value, there is a new copy, and changes to the old one are ignored.
   * @example <input v-if="lock.model" :key="lock.contentKey" v-model="lock.model.name" :readonly="!lock.editable">
   */
  model?: Value;
}

/** A plain value, a ref or a getter. If you pass a ref or a getter, the composable reacts when its value changes. */
export type Source<T> = T | Readonly<Ref<T>> | (() => T);

/** The client that you pass to a composable. While it is null or undefined, the composable does nothing. */
export type ClientSource = Source<RTM | null | undefined>;

/** The options of a composable, which does nothing while they are null. They may also be a reactive object, or have refs as fields. */
export type OptionsSource<T> = Source<T | { [Key in keyof T]: T[Key] | Readonly<Ref<T[Key]>> } | null | undefined>;

/**
 * Returns a client for the signed-in user, or null if the options are null, on a server, and before the component is mounted. When the user
 * or the URL changes, or the last scope that uses the client ends, the client logs out. A new `token` or `getToken` takes effect without
 * creating a new client.
 * @example const rtm = useClient(() => user.value && { url: "wss://example.com/rtm", userId: user.value.id, getToken });
 */
export function useClient(options: OptionsSource<Loose<RTMOptions>>): Readonly<Ref<RTM | null>>;

/**
 * Gives the component a handle for a lock. By default, it waits for the lock and holds it while the component is mounted and not
 * deactivated by `<KeepAlive>`. In a Pinia store or another effect scope, it does so until that scope ends. Components that ask for the
 * same lock share one grant.
 * @example const lock = useLock(rtm, () => ({ channel: "documents", lockName: props.id, load, save }));
 */
export function useLock<Value = any>(
  rtm: ClientSource, options: OptionsSource<Loose<HandleOptions<NotInferred<Value>>>>,
): Readonly<Ref<VueLockState<Value>>>;

/**
 * Returns who has one lock, without asking for it. The ref changes only when this lock does.
 * @example const row = useOwner(rtm, () => ({ channel: "documents", lockName: props.id }));
 */
export function useOwner(rtm: ClientSource, lock: OptionsSource<Loose<OwnerOptions>>): Readonly<Ref<OwnerView>>;

/**
 * Returns an object that maps the name of each lock in a channel to its owner, or to an empty string if the lock is free. The object is
 * empty until the service has answered, so a missing name does not mean that the lock is free; `useOwner` tells the two apart.
 * @example const owners = useOwners(rtm, "documents");
 */
export function useOwners(rtm: ClientSource, channel: OptionsSource<Name | Loose<ChannelRef>>): Readonly<Ref<Record<string, string>>>;

/**
 * Returns everybody who owns a lock or waits for it, as `rtm.lock.queue` does.
 * @example const queue = useQueue(rtm, { channel: "class", lockName: "stage" });
 */
export function useQueue(rtm: ClientSource, lock: OptionsSource<Loose<LockRef>>): Readonly<Ref<QueueView>>;

/**
 * Returns the users who have mounted a component with the same lock, including this user, up to a maximum of 100. Each of them holds the
 * lock in shared mode, so do not use that lock for anything else. `useOwner` or `useQueue` for the same lock has their names.
 * @example const viewers = useViewers(rtm, { channel: "documents", lockName: "readers of 7" });
 */
export function useViewers(rtm: ClientSource, lock: OptionsSource<Loose<LockRef>>): Readonly<Ref<string[]>>;

/**
 * Returns whether the service is reachable.
 * @example const online = useOnline(rtm);
 */
export function useOnline(rtm: ClientSource): Readonly<Ref<boolean>>;
