// SPDX-License-Identifier: Apache-2.0
import { StrictMode, useEffect, useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { Editor } from "./Editor.jsx";
import { Product } from "./Product.jsx";
import { Row } from "./Row.jsx";
import { get, rtm } from "./locks.js";
import { onSignOutElsewhere, signOut } from "./session.js";

const [documents, products] = await Promise.all(["/documents", "/products"].map(async (url) => JSON.parse(await get(url))));

function onHashChange(listener) {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

function App() {
  const [session, setSession] = useState("signedIn");
  useEffect(() => onSignOutElsewhere(() => setSession("signedOut")), []);

  async function onSignOut() {
    setSession("signingOut");
    const isSignedOut = await signOut();
    setSession(isSignedOut ? "signedOut" : "signedIn");
    if (isSignedOut) location.replace("/");
  }

  if (session === "signedOut") return <p role="status">You are signed out. <a href="/">Open the app again</a></p>;
  return <Documents isSigningOut={session === "signingOut"} onSignOut={onSignOut} />;
}

function Documents({ isSigningOut, onSignOut }) {
  const hash = useSyncExternalStore(onHashChange, () => location.hash);
  // The ID becomes a part of a URL, so it must not come from a link unchecked.
  const openId = [...documents, ...products].find(({ id }) => `#${id}` === hash)?.id;
  const Form = products.some(({ id }) => id === openId) ? Product : Editor;
  return (
    <>
      <header>
        <h1>Documents</h1>
        <p>
          <span role="status">{isSigningOut ? "Saving and signing out…" : <>Signed in as <b>{rtm.userId}</b>.</>}</span>{" "}
          <button disabled={isSigningOut} onClick={onSignOut}>Sign out</button>
        </p>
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
