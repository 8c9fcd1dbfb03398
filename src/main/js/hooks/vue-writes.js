// SPDX-License-Identifier: Apache-2.0
/**
 * Reports the writes to a Vue ref at any depth. A deep `watch` would read the whole value again after each write, so here each object has
 * its own effect, and only the objects that have changed are read again.
 * @format
 */
import { effect, effectScope, isReactive, isRef, toRaw } from "vue";
/** @import { Json } from "../base/internal.js" */

/** @param {Json} part @returns {unknown[]} */
function childrenOf(part) {
  if (isRef(part)) return [part.value];
  return part instanceof Map || part instanceof Set ? [...part.values()] : Object.values(part);
}

/**
 * Nothing keeps the scope, so an effect outlives the component that is being rendered, and is collected together with its object.
 * @param {() => void} run
 */
const runDetached = (run) => effectScope(true).run(run);

/**
 * @param {import("vue").Ref<unknown>} root
 * @param {() => void} onWrite called synchronously. An object may report only its first write until `resume` is called.
 */
export function watchWrites(root, onWrite) {
  const watched = new WeakSet();
  /** The effects of the objects that have changed. @type {Set<() => void>} */
  const changed = new Set();
  let hasRefs = false;

  /** @param {Json} part */
  function watch(part) {
    const isObservable = isRef(part) || isReactive(part);
    if (!isObservable || watched.has(part)) return;
    watched.add(part);
    const scheduler = () => {
      changed.add(read);
      onWrite();
    };
    /** @type {() => void} */
    const read = effect(() => watchChildren(part), { scheduler });
  }

  /** @param {Json} part */
  function watchChildren(part) {
    hasRefs ||= childrenOf(toRaw(part)).some(isRef);
    childrenOf(part).forEach(watch);
  }

  runDetached(() => watch(root));
  return {
    /** Goes on watching the objects that have changed, and whatever has been added to them. */
    resume() {
      const effects = [...changed];
      changed.clear();
      runDetached(() => effects.forEach((read) => read()));
    },

    /** The value without Vue's proxies, which are slow to read. They are needed if they unwrap refs. */
    read: () => (hasRefs ? root.value : toRaw(root.value)),
  };
}
