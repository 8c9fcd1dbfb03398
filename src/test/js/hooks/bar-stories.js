// SPDX-License-Identifier: Apache-2.0
/** The status bar behaves alike in React, in Vue and without a framework. Each export is a story; see `stories.js`. */
import { StrictMode, createElement } from "react";
import { createRoot } from "react-dom/client";
import { showLockBar } from "rtm-locks/bar";
import { clearDrafts, lockHandle } from "rtm-locks/handle";
import * as react from "rtm-locks/react";
import { LockBar as ReactBar } from "rtm-locks/react-bar";
import * as vue from "rtm-locks/vue";
import { LockBar as VueBar } from "rtm-locks/vue-bar";
import { createApp, h } from "vue";
import { PAPER, assertEqual } from "./stories.js";

const BAR = { takeOver: true, label: "The paper", texts: { takeOver: "Übernehmen" } };

/** Each of these shows a bar, and sets `scene.edit` and `scene.unmount`. */
function mountPlain(scene, options) {
  const handle = lockHandle(scene.alice, options);
  const remove = showLockBar(scene.box, scene.alice, handle, BAR);
  Object.assign(scene, { edit: handle.edit, unmount: () => (remove(), handle.update(null)) });
}

function mountReact(scene, options) {
  const root = createRoot(scene.box);
  function Editor() {
    const lock = react.useLock(scene.alice, options);
    scene.edit = lock.edit;
    return createElement(ReactBar, { lock, ...BAR });
  }
  root.render(createElement(StrictMode, null, createElement(Editor)));
  scene.unmount = () => root.unmount();
}

function mountVue(scene, options) {
  const app = createApp({
    setup() {
      const lock = vue.useLock(scene.alice, options);
      scene.edit = (value) => lock.value.edit(value);
      return () => h(VueBar, { lock: lock.value, ...BAR });
    },
  });
  app.mount(scene.box);
  scene.unmount = () => app.unmount();
}

const asksBeforeLeaving = () => !dispatchEvent(new Event("beforeunload", { cancelable: true }));
const notice = () => document.querySelector("rtm-lock-notice")?.firstChild.firstChild.data;

const followsAnEditor = (mount) => async (scene) => {
  const stored = { value: "old", version: 1 };
  let isDown = false;
  const save = (_, { value }) => (isDown ? { ok: false, status: 503 } : ((stored.value = value), ++stored.version));
  const options = { ...PAPER, load: () => ({ ...stored }), save, saveAfterMs: 5000, idleMs: 20_000 };
  const press = (label) => [...scene.box.querySelectorAll("button:not([hidden])")].find((button) => button.textContent === label).click();
  const says = async (pattern, afterMs) => {
    await scene.pass(afterMs);
    if (!pattern.test(scene.box.innerText)) throw new Error(`expected ${pattern}, but the bar says: ${scene.box.innerText}`);
  };
  // As in an app, the area around the bar stays visible when the bar is removed.
  scene.box.style.minHeight = "10em";
  clearDrafts();
  const bobs = lockHandle(scene.bob, PAPER);
  await bobs.acquire();

  mount(scene, options);
  await says(/Bob Lee is editing. You are number 1/);
  press("Übernehmen");
  await says(/Taking over.*\n\d s left/);
  await says(/You are editing.*\nAll changes are saved.\nBob Lee is waiting/, 12_000);
  await says(/You have been inactive/, 10_000);
  press("Keep editing");
  await says(/^(?![^]*inactive)[^]*All changes are saved/);
  await bobs.release();
  assertEqual(asksBeforeLeaving(), false);

  scene.edit("<b>new</b>");
  await says(/not saved yet/);
  isDown = true;
  scene.unmount();
  await scene.pass();
  assertEqual([asksBeforeLeaving(), notice()], [true, "Your changes to “The paper” are not saved yet. Keep this page open."]);
  await scene.pass(40_000);
  assertEqual([asksBeforeLeaving(), notice()], [true, "Your changes to “The paper” were not saved. Open it again to get them back."]);

  isDown = false;
  mount(scene, options);
  await says(/Your unsaved changes[^]*<b>new<\/b>/);
  press("Restore");
  await says(/All changes are saved/, 6000);
  assertEqual([stored.value, asksBeforeLeaving(), notice()], ["<b>new</b>", false, undefined]);
};

export const plainBar_followsAnEditor = followsAnEditor(mountPlain);
export const reactBar_followsAnEditor = followsAnEditor(mountReact);
export const vueBar_followsAnEditor = followsAnEditor(mountVue);
