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
import { open, save as store } from "./documents.js";
import { rtm } from "./locks.js";
import { lockToken } from "./login.js";
import { edit, save } from "./save.js";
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
  return request.method === "GET" ? open(db, id, token) : store(db, id, body, token).then(() => "saved");
}

const server = createServer((request, response) => {
  answer(request).then(
    (result) => response.end(result),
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
  assert.deepEqual(await read(refused), [409, "another user has opened or saved this document since"]);
  return old.toUpperCase();
});
assert.deepEqual(await read(response), [200, "saved"]);
assert.equal((await db.query("select body from document")).rows[0].body, "HAMLET, PRINCE OF DENMARK");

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
assert.deepEqual([storage.majorRevision > majorRevision, storage.metadata.title.authorUid], [true, "alice"]);

const guarded = new RTM({ url: guardedUrl, userId: "bob", getToken: () => lockToken("bob", secret) });
await guarded.login();
assert.equal(await guarded.lock.withLock(lock, () => "mine"), "mine");

console.log("all recipes work");
process.exit(); // storage.js keeps its connection
