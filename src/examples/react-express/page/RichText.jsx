// SPDX-License-Identifier: Apache-2.0
// RichText.jsx
import { EditorContent, useEditor } from "@tiptap/react";
import StarterKit from "@tiptap/starter-kit";
import { useEffect } from "react";

export function RichText({ label, content, editable, onChange }) {
  const editor = useEditor({
    extensions: [StarterKit], content, editable,
    editorProps: { attributes: { role: "textbox", "aria-label": label } },
    // Tiptap also reports updates that the user has not made, such as that of setEditable.
    onUpdate: ({ editor, transaction }) => transaction.docChanged && onChange(editor.getHTML()),
  });
  useEffect(() => editor.setEditable(editable), [editor, editable]);
  return <EditorContent editor={editor} />;
}
