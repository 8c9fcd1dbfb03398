// SPDX-License-Identifier: Apache-2.0
/** A page around the examples for React, for `HookExamplesTest`. */
import { StrictMode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./App.js";
import { Card } from "./Card.js";
import { Editor } from "./Editor.js";
import { Field } from "./Field.js";
import { Note } from "./Note.js";
import { Profile } from "./Profile.js";
import { Row } from "./Row.js";
import { rtm } from "./locks.js";

function useStored(channel) {
  const [items, setItems] = useState(null);
  useEffect(() => {
    const show = (event) => event.channel === channel && setItems(event.metadata);
    rtm.addEventListener("storage", show);
    rtm.subscribe(channel, { withStorage: true });
    return () => rtm.removeEventListener("storage", show);
  }, [channel]);
  return items;
}

const PAGES = {
  editor: (props) => <><Editor {...props} /><Row id={props.id} /></>,

  note: (props) => <Note rtm={rtm} {...props} />,

  profile: Profile,

  form({ form }) {
    const items = useStored(form);
    return items && ["street", "city", "country"].map((name) =>
      <Field key={name} form={form} name={name} value={items[name]?.value ?? ""} />);
  },

  board() {
    const items = useStored("board");
    return items && ["todo", "done"].map((column) => (
      <div key={column} data-column={column} style={{ height: 100 }}>{(items.task?.value ?? "todo") === column && <Card id="task" />}</div>
    ));
  },

  app: ({ user }) => <App user={{ id: user }} Page={(props) => <button>{props.rtm?.userId}</button>} />,
};

export function show(name, props) {
  const Page = PAGES[name];
  createRoot(document.getElementById("app")).render(<StrictMode><Page {...props} /></StrictMode>);
}
