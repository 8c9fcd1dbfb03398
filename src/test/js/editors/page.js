// SPDX-License-Identifier: Apache-2.0
/**
 * Shows the listing that the query names, with the record that the hash names.
 * @format
 */
import { StrictMode, createElement } from "react";
import { createRoot } from "react-dom/client";
import { unsavedEdits } from "rtm-locks/handle";
import { createClassComponent } from "svelte/legacy";
import { h, render } from "vue";

const main = document.querySelector("main");

function inReact(component) {
  const root = createRoot(main);
  return (id) => root.render(createElement(StrictMode, null, createElement(component, { id })));
}

/** Each resolves to a function that opens a record in the same component. */
const LISTINGS = {
  TIPTAP: async () => inReact((await import("./Description.jsx")).Description),
  REACT_HOOK_FORM: async () => inReact((await import("./ProductForm.jsx")).ProductForm),
  CODEMIRROR: async () => (await import("./source.js")).createSourceEditor(main.appendChild(document.createElement("div")), main),
  async VUE() {
    const { default: component } = await import("./Product.vue");
    return (id) => render(h(component, { id }), main);
  },
  async SVELTE() {
    const { default: component } = await import("./Product.svelte");
    let mounted;
    return (id) => (mounted ??= createClassComponent({ component, target: main, props: { id } })).$set({ id });
  },
};

window.unsavedEdits = unsavedEdits;
LISTINGS[new URLSearchParams(location.search).get("listing")]().then((open) => {
  window.onhashchange = () => open(location.hash.slice(1));
  window.onhashchange();
});
