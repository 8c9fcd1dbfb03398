// SPDX-License-Identifier: Apache-2.0
import { StrictMode, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { clearDrafts, unsavedEdits } from "rtm-locks/handle";
import { Editor } from "./Editor.jsx";
import { Row } from "./Row.jsx";
import { rtm } from "./locks.js";

const documents = await (await fetch("/documents")).json();

function onHashChange(listener) {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

async function signOut() {
  // The logout saves what the user has typed, which needs the session.
  await rtm.logout();
  if (unsavedEdits().length && !confirm("Some of your changes are not saved. Sign out and lose them?")) return rtm.login();
  clearDrafts();
  await fetch("/sign-out", { method: "POST" });
  location.replace("/");
}

function App() {
  const hash = useSyncExternalStore(onHashChange, () => location.hash);
  // The ID becomes a part of a URL, so it must not come from a link unchecked.
  const openId = documents.find(({ id }) => `#${id}` === hash)?.id;
  return (
    <>
      <header><h1>Documents</h1><p>Signed in as <b>{rtm.userId}</b>. <button onClick={signOut}>Sign out</button></p></header>
      <nav><ul>{documents.map(({ id }) => <Row key={id} id={id} />)}</ul></nav>
      {openId
        ? <article><header><h2>{openId}</h2><a href="#">Close</a></header><Editor id={openId} /></article>
        : <article className="empty">Choose a document. To see the lock at work, open it as another user in a private window.</article>}
    </>
  );
}

createRoot(document.querySelector("main")).render(<StrictMode><App /></StrictMode>);
