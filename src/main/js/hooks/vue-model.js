// SPDX-License-Identifier: Apache-2.0
/**
 * Adds `model` to Vue's `useLock`: a reactive copy of the handle's value that reports each of its changes to `edit`.
 *
 * `value` itself is not made reactive, because apps pass it to `structuredClone`, which refuses a proxy, and because it can be a form
 * object that the app reuses for its next record.
 * @format
 */
import { effectScope, nextTick, ref, watch } from "vue";
import { tryTo } from "../base/storage.js";
import { warnOnce } from "../base/warnings.js";
import { isSameContent } from "../handle/comparison.js";
import { contentOf } from "../handle/content.js";
import { LOCK } from "./lock-stores.js";
/** @import { HandleOptions, Loose } from "../rtm-locks.js" */
/** @import { LockState, VueLockState } from "../vue.js" */
/** @import { Store, StoreKind } from "./lock-stores.js" */

const jsonOf = (/** @type {unknown} */ value) => tryTo(() => JSON.stringify(value));

const CHANGED_IN_PLACE = "a change of lock.value is not saved. Bind v-model to lock.model, or call lock.edit.";
const OUTDATED = "a change of an outdated lock.model is not saved. Read lock.model again for each change.";

/**
 * Copies the store's value, and reports the changes to the copy until the store has another value.
 * @param {Pick<Store<LockState>, "get">} store
 */
function createModel(store) {
  const first = store.get();
  let known = contentOf(first.value);
  const copy = ref(known.copy());

  /** A load that finds the same data keeps the model, because components under the same `contentKey` may still refer to it. */
  const isCurrent = () => {
    const { value, contentKey } = store.get();
    if (contentKey !== first.contentKey || (value !== known.value && !isSameContent(known, contentOf(value)))) return false;
    known.value = value;
    return true;
  };

  const onChange = () => {
    if (!isCurrent()) return store.get().contentKey === first.contentKey && warnOnce(OUTDATED);
    known = contentOf(copy.value);
    first.edit((known.value = known.copy()));
  };

  // The scope is detached, because the first component to read the model may be unmounted before the others. The watcher is synchronous,
  // so that a `save` or a change of the lock in the same event handler includes the edit.
  const scope = effectScope(true);
  scope.run(() => watch(copy, onChange, { deep: true, flush: "sync" }));
  return { copy, isCurrent, stop: () => scope.stop() };
}

/**
 * Warns about `v-model="lock.value.name"`, which changes the loaded value without the handle knowing.
 * @param {Pick<Store<LockState>, "get">} store @returns {() => void} call it whenever the app reads `value`
 */
function createChangeCheck(store) {
  let isScheduled = false;
  return () => {
    const { value, unsaved } = store.get();
    if (isScheduled || unsaved) return;
    isScheduled = true;
    const before = jsonOf(value);
    nextTick(() => {
      isScheduled = false;
      if (store.get().value === value && !store.get().unsaved && jsonOf(value) !== before) warnOnce(CHANGED_IN_PLACE);
    });
  };
}

/** @type {StoreKind<VueLockState, Loose<HandleOptions>>} */
export const LOCK_WITH_MODEL = {
  key: LOCK.key,
  create(rtm, options) {
    const store = LOCK.create(rtm, options);
    const checkForChange = createChangeCheck(store);
    /** @type {ReturnType<typeof createModel> | undefined} */
    let model;

    /** @param {LockState} state @returns {VueLockState} */
    const extend = (state) => ({
      ...state,
      get value() {
        checkForChange();
        return state.value;
      },
      set value(value) {
        state = { ...state, value };
        state.edit(value);
      },
      get model() {
        if (!model?.isCurrent()) {
          model?.stop();
          model = createModel(store);
        }
        return model.copy.value;
      },
      set model(value) {
        // The new value may share rows with the model, which the app goes on changing.
        if (model?.isCurrent()) model.copy.value = value;
        else state.edit(value);
      },
    });

    let [source, extended] = [store.initial, extend(store.initial)];
    const get = () => {
      const state = store.get();
      if (state !== source) [source, extended] = [state, extend(state)];
      return extended;
    };
    return { ...store, initial: extended, get };
  },
};
