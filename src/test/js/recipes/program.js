// SPDX-License-Identifier: Apache-2.0
/**
 * A page and its backend in one program, from the recipes of backend.md. Arguments: the URLs of a node, of a database,
 * and of a node that asks for login tokens; its secret.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";
import RTM from "rtm-locks";
import { lockHandle } from "rtm-locks/handle";
import { customerLogin } from "./customers.js";
import { open, save as store } from "./documents.js";
import { rtm } from "./locks.js";
import { lockToken } from "./login.js";
import { edit, loadDocument, save, saveDocument } from "./save.js";
import { saveTitle } from "./storage.js";
import { fencingTokenOf } from "./tickets.js";

const [, , , database, guardedUrl, secret] = process.argv;
const db = new pg.Pool({ connectionString: database });
await db.query(readFileSync(new URL("table.sql", import.meta.url), "utf8"));

/** As a framework would do it: the body comes first, then the check. */
async function answer(request) {
  const id = request.url.split("/").at(-1);
  const body = await text(request);
  const token = await fencingTokenOf(request.headers["lock-ticket"], request.headers["x-user"], "documents", id);
  if (request.method === "GET") return open(db, id, token);
  return { body: "saved", version: await store(db, id, body, token, request.headers["document-version"]) };
}

const server = createServer((request, response) => {
  answer(request).then(
    ({ body, version }) => response.setHeader("Document-Version", version).end(body),
    (error) => response.writeHead(409).end(error.message),
  );
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));

const realFetch = globalThis.fetch;
const backend = `http://127.0.0.1:${server.address().port}`;
/** The browser adds the host to a path, and the cookie of the user. */
const fetchAs = (user) => (url, options) =>
  String(url).startsWith("/")
    ? realFetch(backend + url, { ...options, headers: { ...options.headers, "X-User": user } })
    : realFetch(url, options);
const read = async (response) => [response.status, await response.text()];
globalThis.fetch = fetchAs("alice");

assert.deepEqual(await read(await save("7", "Hamlet")), [200, "saved"]);
assert.deepEqual(await read(await edit("7", (old) => `${old}, Prince of Denmark`)), [200, "saved"]);

// A late write of a former owner comes after the next owner has opened the document, and before that one saves.
const lock = { channel: "documents", lockName: "7", create: true };
const late = await rtm.lock.withLock(lock, ({ ticket }) => ticket());
const response = await edit("7", async (old) => {
  const refused = await fetch("/documents/7", { method: "PUT", body: "late", headers: { "Lock-Ticket": late } });
  assert.deepEqual(await read(refused), [409, "the document has been opened or saved since"]);
  return old.toUpperCase();
});
assert.deepEqual(await read(response), [200, "saved"]);
assert.equal((await db.query("select body from document")).rows[0].body, "HAMLET, PRINCE OF DENMARK");

// A gateway answers a save with 504. The request arrives after the retry, or before it.
for (const isLate of [true, false]) {
  const handle = lockHandle(rtm, { ...lock, load: loadDocument, save: saveDocument, saveAfterMs: 0 });
  await handle.acquire();
  const deliver = await new Promise((resolve) => {
    globalThis.fetch = async (url, options) => {
      const send = () => fetchAs("alice")(url, { ...options, signal: undefined });
      globalThis.fetch = fetchAs("alice");
      if (!isLate) await send();
      resolve(send);
      return new Response("", { status: 504 });
    };
    handle.edit(`one ${isLate}`);
  });
  handle.edit(`one ${isLate} two`);
  assert.deepEqual([await handle.release(), handle.state.drafts, (await deliver()).status], [true, [], 409]);
  assert.equal((await db.query("select body from document")).rows[0].body, `one ${isLate} two`);
}

/** Checks the ticket by a clock that differs. */
async function tokenByClock(differenceMinutes) {
  const RealDate = Date;
  globalThis.Date = class extends RealDate {
    constructor(...time) {
      super(...(time.length ? time : [RealDate.now() + differenceMinutes * 60_000]));
    }
  };
  return fencingTokenOf(late, "alice", "documents", "7").finally(() => (globalThis.Date = RealDate));
}
assert.equal(await tokenByClock(50), await tokenByClock(-50));
await assert.rejects(tokenByClock(120), /clocks/);

globalThis.fetch = fetchAs("bob");
assert.equal((await save("7", "text")).status, 409);

const { majorRevision } = await rtm.storage.getChannelMetadata({ channel: "documents" });
await rtm.lock.withLock(lock, async ({ ticket }) => saveTitle(await ticket(), "Hamlet"));
const storage = await rtm.storage.getChannelMetadata({ channel: "documents" });
assert.deepEqual([storage.majorRevision > majorRevision, storage.metadata["title-7"].authorUid], [true, "alice"]);

const guarded = new RTM({ url: guardedUrl, userId: "bob", getToken: () => lockToken("bob", secret) });
await guarded.login();
assert.equal(await guarded.lock.withLock(lock, () => "mine"), "mine");

const [acme, acme2] = ["acme", "acme2"].map((customer) => new RTM({ url: guardedUrl, ...customerLogin(customer, "alice", secret) }));
await Promise.all([acme.login(), acme2.login()]);
const ofAcme2 = { ...lock, channel: "acme2:documents" };
await Promise.all([acme.lock.acquireLock({ ...lock, channel: "acme:documents" }), acme2.lock.acquireLock(ofAcme2)]);
for (const call of ["acquireLock", "getLock", "revokeLock"]) await assert.rejects(acme.lock[call](ofAcme2), { errorCode: -14010 });
await assert.rejects(acme.subscribe(ofAcme2.channel), { errorCode: -14010 });
assert.throws(() => customerLogin("*", "alice", secret), /illegal/);

console.log("all recipes work");
process.exit(); // storage.js keeps its connection
