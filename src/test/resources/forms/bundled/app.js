// SPDX-License-Identifier: Apache-2.0
/** Sets up the editors and frameworks of fields.html. None of them knows of `<rtm-lock>`. */
import { registerRichText } from "@lexical/rich-text";
import { Editor } from "@tiptap/core";
import StarterKit from "@tiptap/starter-kit";
import Alpine from "alpinejs";
import { $createParagraphNode, $createTextNode, $getRoot, createEditor } from "lexical";
import { createElement as h, useState } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import { useForm } from "react-hook-form";
import * as monaco from "./node_modules/monaco-editor/esm/vs/editor/editor.api.js";

const $ = (selector) => document.querySelector(selector);
const form = $("form");

const tiptap = new Editor({ element: $(".tiptap-box"), extensions: [StarterKit], content: form.tiptap.value });
tiptap.on("update", () => (form.tiptap.value = tiptap.getHTML()));
$("#rule").onclick = () => tiptap.commands.setHorizontalRule();

const lexical = createEditor({ onError: reportError });
lexical.setRootElement($(".lexical"));
registerRichText(lexical);
lexical.update(() => $getRoot().append($createParagraphNode().append($createTextNode(form.lexical.value))), { discrete: true });
lexical.registerTextContentListener((text) => (form.lexical.value = text));

if (!window.hidesMonaco) window.monaco = monaco;
window.MonacoEnvironment = { getWorker: () => new Worker("data:text/javascript,") };
const code = monaco.editor.create($(".monaco-box"), { value: form.monaco.value });
form.addEventListener("submit", () => (form.monaco.value = code.getValue()));

Alpine.start();

function Fields({ hooked, controlled }) {
  const { register } = useForm({ defaultValues: { hooked } });
  const [value, setValue] = useState(controlled);
  const [checked, setChecked] = useState(false);
  window.reactState = [value, checked];
  return h("div", null,
    h("label", null, "hooked", h("input", register("hooked"))),
    h("label", null, "controlled", h("textarea", { name: "controlled", value, onChange: ({ target }) => setValue(target.value) })),
    h("label", null, "urgent", h("input", { type: "checkbox", checked, onChange: ({ target }) => setChecked(target.checked) })));
}
flushSync(() => createRoot($(".react-box")).render(h(Fields, { ...$(".react-box").dataset })));

window.contents = async () => {
  await new Promise((resolve) => setTimeout(resolve));
  return [tiptap.getHTML(), $(".lexical").innerHTML, code.getValue(), form.alpine.value, form.hooked.value, window.reactState];
};
form.dataset.ready = true;
