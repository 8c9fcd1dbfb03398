// SPDX-License-Identifier: Apache-2.0
/** The status bar of `useLock` for Vue: vue-bar.d.ts has its API. */
import { defineComponent, h, onActivated, onBeforeUnmount, onDeactivated, onMounted, shallowRef, unref, watch } from "vue";
import { createLockBar } from "./bar/lock-bar.js";

/** @type {typeof import("./vue-bar.js").LockBar} */
export const LockBar = defineComponent({
  name: "LockBar",
  props: {
    lock: { type: Object, required: true },
    takeOver: [Boolean, Number],
    label: String,
    texts: Object,
    fields: Object,
    format: [String, Function],
  },

  /** @param {import("./vue-bar.js").LockBarProps} props */
  setup(props) {
    const container = shallowRef();
    /** @type {ReturnType<typeof createLockBar> | undefined} */
    let bar;
    const show = () => bar?.show(unref(props.lock), { ...props });
    const add = () => {
      bar ??= createLockBar(container.value);
      show();
    };
    const remove = () => {
      bar?.remove();
      bar = undefined;
    };
    onMounted(add);
    onActivated(add);
    onDeactivated(remove);
    onBeforeUnmount(remove);
    watch(() => [unref(props.lock), { ...props }, { ...props.texts }, { ...props.fields }], show);
    return () => h("div", { ref: container });
  },
});
