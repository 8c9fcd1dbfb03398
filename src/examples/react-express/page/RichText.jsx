// SPDX-License-Identifier: Apache-2.0
// RichText.jsx
import { EditorContent, useEditor } from "@tiptap/react";
import StarterKit from "@tiptap/starter-kit";
import { useEffect } from "react";

export function RichText({ label, content, editable, onChange }) {
  const editor = useEditor({
    extensions: [StarterKit], content, editable,
    // Otherwise a space at the end of a paragraph is lost at the next load.
    parseOptions: { preserveWhitespace: true },
    // With a tabindex, the editor keeps the focus while it is read-only.
    editorProps: { attributes: { role: "textbox", "aria-label": label, tabindex: "0" } },
    // Tiptap also reports updates that the user has not made, such as that of setEditable.
    onUpdate: ({ editor, transaction }) => transaction.docChanged && onChange(editor.getHTML()),
  });
  useEffect(() => editor.setEditable(editable), [editor, editable]);
  return <EditorContent editor={editor} />;
}
