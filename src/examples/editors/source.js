// SPDX-License-Identifier: Apache-2.0
/** CodeMirror 6, without a framework. */
import { Compartment, EditorState } from "@codemirror/state";
import { EditorView, minimalSetup } from "codemirror";
import { showLockBar } from "rtm-locks/bar";
import { documentAt, lockHandle } from "rtm-locks/handle";
import { rtm } from "./locks.js";

/** Returns a function that opens a document. */
export function createSourceEditor(status, parent) {
  const [handle, view, access] = [lockHandle(rtm, null), new EditorView({ parent }), new Compartment()];
  const onChange = EditorView.updateListener.of(({ docChanged, state }) => docChanged && handle.edit(state.doc.toString()));
  let shownKey;
  handle.subscribe(({ contentKey, value, editable }) => {
    if (contentKey !== shownKey) view.setState(EditorState.create({ doc: value, extensions: [minimalSetup, onChange, access.of([])] }));
    shownKey = contentKey;
    if (view.state.readOnly === editable) view.dispatch({ effects: access.reconfigure(EditorState.readOnly.of(!editable)) });
  });
  showLockBar(status, rtm, handle);
  return (id) => handle.update({ channel: "documents", lockName: id, ...documentAt(`/documents/${id}`) });
}
