// SPDX-License-Identifier: Apache-2.0
/** The adapters for widgets. Each finds its widget in the page at run time, so the package depends on no editor. */
import { announceChange, nativeWidget } from "./fields.js";
import { MARKER, ownAttributeOf } from "./read-only.js";
/** @import { Widget } from "../elements.js" */

/**
 * @typedef {any} Foreign an object of another library, or an element with properties that such a library has added
 * @typedef {{ selector: string, attach: (element: Foreign) => Widget | undefined }} Adapter
 */

/** @type {Foreign} */
const page = globalThis;

/**
 * Creates a `setReadOnly` function that undoes only its own change, so an editor that the app made read-only stays read-only.
 * @param {() => boolean} isReadOnly @param {(isReadOnly: boolean) => void} set
 */
const readOnlySwitch = (isReadOnly, set, isLocked = false) => (/** @type {boolean} */ locks) => {
  if (locks ? !isReadOnly() : isLocked) set((isLocked = locks));
};

/** @param {Element} element @param {() => void} listener */
const observe = (element, listener) =>
  new MutationObserver(listener).observe(element, { subtree: true, childList: true, characterData: true });

/** @param {Element | undefined} source the element that an editor has replaced */
const fieldOf = (source) => (source?.matches("textarea, input") ? source : undefined);

/** @type {Adapter["attach"]} */
function tinyMce(element) {
  const isHere = (/** @type {Foreign} */ each) => element === (each.inline ? each.getBody() : each.getContainer());
  const editor = page.tinymce?.get().find(isHere);
  if (!editor?.initialized) return undefined;
  return {
    field: fieldOf(editor.getElement()),
    read: () => editor.getContent(),
    text: () => editor.getContent({ format: "text" }),
    write(html) {
      editor.undoManager.transact(() => editor.setContent(html));
      editor.save();
    },
    setReadOnly: readOnlySwitch(() => editor.mode.isReadOnly(), (locks) => editor.mode.set(locks ? "readonly" : "design")),
    onEdit: (listener) => editor.on("input change undo redo keydown mousedown", listener),
  };
}

/** @type {Adapter["attach"]} */
function ckEditor4(element) {
  const editor = Object.values(page.CKEDITOR?.instances ?? {}).find((each) => each.container?.$ === element);
  if (editor?.status !== "ready") return undefined;
  const field = fieldOf(editor.element.$);
  // CKEditor starts read-only if `<rtm-lock>` has already made its textarea read-only. The app did not ask for that state, so the adapter
  // must undo it when the form is unlocked.
  const hasInheritedLock = !!field && editor.readOnly && !editor.config.readOnly && ownAttributeOf(field, "readonly") === null;
  return {
    field,
    read: () => editor.getData(),
    text: () => (editor.mode === "source" ? editor.getData() : editor.editable().$.innerText),
    write: (html) => editor.setData(html, () => (editor.updateElement(), editor.fire("change"))),
    setReadOnly: readOnlySwitch(() => editor.readOnly, (locks) => editor.setReadOnly(locks), hasInheritedLock),
    onEdit: (listener) => ["change", "key"].forEach((type) => editor.on(type, () => listener())),
  };
}

/** @type {Adapter["attach"]} */
function ckEditor5(element) {
  const editable = element.querySelector(".ck-editor__editable_inline") ?? element;
  const editor = editable.ckeditorInstance;
  if (editor?.state !== "ready") return undefined;
  return {
    field: fieldOf(editor.sourceElement),
    read: () => editor.getData(),
    text: () => editable.innerText,
    write: (html) => editor.setData(html),
    setReadOnly: (locks) => (locks ? editor.enableReadOnlyMode("rtm-lock") : editor.disableReadOnlyMode("rtm-lock")),
    onEdit: (listener) => editor.model.document.on("change:data", () => listener()),
  };
}

/** @type {Adapter["attach"]} */
function quill(element) {
  const editor = element.__quill ?? page.Quill?.find(element);
  if (!editor?.getContents) return undefined;
  return {
    read: () => editor.getContents().ops,
    text: () => editor.getText(),
    write: (ops) => editor.setContents(ops, "user"),
    setReadOnly: readOnlySwitch(() => !editor.isEnabled(), (locks) => editor.enable(!locks)),
    onEdit: (listener) => editor.on("text-change", listener),
  };
}

/** @type {Adapter["attach"]} */
const trix = (element) => element.editor && {
  field: element.inputElement,
  read: () => element.value,
  text: () => element.editor.getDocument().toString(),
  write: (html) => element.editor.loadHTML(html),
  onEdit: (listener) => element.addEventListener("trix-change", listener),
};

/** @type {Adapter["attach"]} */
const codeMirror5 = ({ CodeMirror: editor }) => editor && {
  field: editor.getTextArea?.(),
  read: () => editor.getValue(),
  write(text) {
    editor.setValue(text);
    editor.save?.();
  },
  setReadOnly: readOnlySwitch(() => !!editor.getOption("readOnly"), (locks) => editor.setOption("readOnly", locks)),
  onEdit: (listener) => editor.on("changes", listener),
};

/**
 * This adapter has no `setReadOnly`, because only the code that creates a CodeMirror 6 editor can reconfigure it. `<rtm-lock>` turns off
 * `contenteditable` on the editor's content instead.
 * @type {Adapter["attach"]}
 */
function codeMirror6(element) {
  const content = element.querySelector(".cm-content");
  const view = content?.cmTile?.root?.view ?? content?.cmView?.view;
  return view && {
    read: () => view.state.doc.toString(),
    write: (insert) => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } }),
    onEdit: (listener) => observe(content, listener),
  };
}

/** @type {Adapter["attach"]} */
const tiptap = ({ editor }) => editor?.getJSON && {
  read() {
    const json = editor.getJSON();
    const last = json.content?.slice(1).at(-1);
    // Ignore an empty last paragraph. Tiptap adds one after a final list or heading at the first click, which must not count as an edit.
    return last?.type === "paragraph" && !last.content ? { ...json, content: json.content.slice(0, -1) } : json;
  },
  text: () => editor.getText({ blockSeparator: "\n" }),
  // Tiptap 2 expects a boolean as the second argument, and treats this object as true.
  write: (content) => editor.commands.setContent(content, { emitUpdate: true }),
  setReadOnly: readOnlySwitch(() => !editor.isEditable, (locks) => editor.setEditable(!locks, false)),
  onEdit: (listener) => editor.on("update", () => listener()),
};

/** @type {Adapter["attach"]} */
function lexical(element) {
  const editor = element.__lexicalEditor;
  // Leave out the properties that change with the caret or the layout, because they are not part of the content.
  /** @type {(name: string, value: unknown) => unknown} */
  const withoutHints = (name, value) => (/^(direction|textFormat|textStyle)$/.test(name) ? undefined : value);
  return editor && {
    read: () => JSON.parse(JSON.stringify(editor.getEditorState(), withoutHints)),
    text: () => element.innerText,
    write: (state) => editor.setEditorState(editor.parseEditorState(state)),
    setReadOnly: readOnlySwitch(() => !editor.isEditable(), (locks) => {
      editor.setEditable(!locks);
      element.contentEditable = `${!locks}`;
    }),
    onEdit: (listener) => editor.registerUpdateListener(() => listener()),
  };
}

/** @type {Adapter["attach"]} */
function monaco(element) {
  const api = page.monaco?.editor;
  const editor = api?.getEditors().find((/** @type {Foreign} */ each) => each.getDomNode() === element);
  return editor && {
    read: () => editor.getValue(),
    write: (text) => editor.setValue(text),
    setReadOnly: readOnlySwitch(() => editor.getOption(api.EditorOption.readOnly), (readOnly) => editor.updateOptions({ readOnly })),
    onEdit: (listener) => editor.onDidChangeModelContent(() => listener()),
  };
}

/** For an editor whose content cannot be read, because its DOM has only the visible lines. @type {Adapter["attach"]} */
const unreadable = () => ({ read() {} });

/**
 * Reads each selected value together with its label. An autocomplete has an `<option>` only for what the user has chosen, so `write` may
 * have to create the option again.
 * @type {Adapter["attach"]}
 */
function select2(element) {
  const field = element.previousElementSibling;
  if (!(field instanceof HTMLSelectElement)) return undefined;
  const { text, write } = nativeWidget([field]);
  return {
    field,
    text,
    read: () => [...field.selectedOptions].map((option) => [option.value, option.text]),
    write(/** @type {[string, string][]} */ chosen) {
      for (const [value, label] of chosen)
        if (![...field.options].some((each) => each.value === value)) field.add(new Option(label, value));
      write?.(chosen.map(([value]) => value));
      announceChange(field);
    },
    setReadOnly(locks) {
      element.inert = locks;
      // Close an open dropdown with a click elsewhere. It is attached outside the form, so `inert` does not affect it.
      if (locks && element.matches(".select2-container--open")) document.body.dispatchEvent(new MouseEvent("mousedown", { bubbles: true }));
    },
    onEdit: (listener) => observe(element, listener),
  };
}

/** The fallback for unknown editors. Their drafts can be copied as text, but not restored. @type {Adapter["attach"]} */
const richText = (element) => ({ read: () => element.innerText });

/** An unknown editor in a frame. If the frame has another origin, only its focus can be observed. @type {Adapter["attach"]} */
const frame = (element) => ({
  read() {
    const { body } = element.contentDocument ?? {};
    return body?.isContentEditable ? body.innerText : body?.querySelector("[contenteditable]")?.innerText;
  },
  onEdit(listener) {
    const listen = () => ["input", "keydown"].forEach((type) => element.contentDocument?.addEventListener(type, listener, true));
    listen();
    element.addEventListener("load", listen);
    addEventListener("blur", function onBlur() {
      // Remove this listener once the frame is gone, or the window would keep the frame and its form in memory. If the frame is inserted
      // again, the adapter attaches again.
      if (!element.isConnected) return removeEventListener("blur", onBlur);
      if (element !== element.getRootNode().activeElement) return;
      // `document.open` removes the frame's listeners without an event, so add them again whenever the user enters the frame.
      listen();
      listener();
    });
  },
});

/** The first adapter that attaches to an element handles it and everything inside it. @type {Adapter[]} */
export const adapters = Object.entries({
  ".tox-tinymce, .mce-content-body": tinyMce,
  ".cke, .cke_editable_inline": ckEditor4,
  ".ck-editor, .ck-editor__editable_inline": ckEditor5,
  ".ql-container": quill,
  "trix-editor": trix,
  ".CodeMirror": codeMirror5,
  ".cm-editor": codeMirror6,
  ".ProseMirror": tiptap,
  "[data-lexical-editor]": lexical,
  ".monaco-editor[data-uri]": monaco,
  ".monaco-editor, .ace_editor": unreadable,
  "select + .select2": select2,
  [`[contenteditable]:not([contenteditable=false]), [contenteditable][${MARKER}]:not([${MARKER}*=false])`]: richText,
  iframe: frame,
}).map(([selector, attach]) => ({ selector, attach }));

/** Called after each `addWidget`. @type {Set<() => void>} */
export const adapterListeners = new Set();

/** @type {typeof import("../elements.js").addWidget} */
export function addWidget(selector, attach) {
  // Try the selector now, so that an invalid one throws for the caller instead of later in each element.
  globalThis.document?.querySelector(selector);
  adapters.unshift({ selector, attach });
  for (const listener of adapterListeners) listener();
}
