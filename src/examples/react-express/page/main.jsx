// SPDX-License-Identifier: Apache-2.0
import { StrictMode, useSyncExternalStore, useTransition } from "react";
import { createRoot } from "react-dom/client";
import { saveEdits } from "rtm-locks/handle";
import { Editor } from "./Editor.jsx";
import { Product } from "./Product.jsx";
import { Row } from "./Row.jsx";
import { rtm } from "./locks.js";

const [documents, products] = await Promise.all(["/documents", "/products"].map(async (url) => (await fetch(url)).json()));

function onHashChange(listener) {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

async function signOut() {
  const unsaved = await saveEdits();
  const names = unsaved.map(({ lock }) => lock.lockName).join(", ");
  if (unsaved.length && !confirm(`Your changes to ${names} may not be saved. Sign out and discard them?`)) return;
  const response = await fetch("/sign-out", { method: "POST" }).catch(() => null);
  if (!response?.ok) return alert("You could not be signed out. Try again later.");
  for (const { discard } of unsaved) discard();
  await rtm.logout();
  location.replace("/");
}

function App() {
  const [isSigningOut, start] = useTransition();
  const hash = useSyncExternalStore(onHashChange, () => location.hash);
  // The ID becomes a part of a URL, so it must not come from a link unchecked.
  const openId = [...documents, ...products].find(({ id }) => `#${id}` === hash)?.id;
  const Form = products.some(({ id }) => id === openId) ? Product : Editor;
  return (
    <>
      <header>
        <h1>Documents</h1>
        <p>Signed in as <b>{rtm.userId}</b>. <button disabled={isSigningOut} onClick={() => start(signOut)}>Sign out</button></p>
      </header>
      <nav>
        <ul>{documents.map(({ id }) => <Row key={id} id={id} />)}</ul>
        <ul aria-label="Products">{products.map(({ id }) => <Row key={id} id={id} channel="products" />)}</ul>
      </nav>
      {openId
        ? <article inert={isSigningOut}><header><h2>{openId}</h2><a href="#">Close</a></header><Form id={openId} /></article>
        : <article className="empty">Choose a document. To see the lock at work, open it as another user in a private window.</article>}
    </>
  );
}

createRoot(document.querySelector("main")).render(<StrictMode><App /></StrictMode>);
