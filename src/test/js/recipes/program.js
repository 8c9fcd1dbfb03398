// SPDX-License-Identifier: Apache-2.0
/**
 * A page and its backend in one program: the editor of lock-a-document.md, and the examples for Node.js on PostgreSQL. The node asks for
 * login tokens, and sends its webhook to PORT.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { documentAt, lockHandle } from "rtm-locks/handle";
import { db } from "./db.js";
import { openDocument } from "./document.js";
import { documentRoutes } from "./documents.js";
import { formRoute } from "./form.js";
import { locks, tokenRoute } from "./lock-service.js";
import { clientOf, rtm } from "./locks.js";
import { withDailyReport } from "./daily-report.js";
import { closeRoom, openRoom, roomToken, whoSpoke } from "./rooms.js";
import { createSeat } from "./seats.js";
import { saveTitle } from "./storage.js";
import { webhookRoute } from "./webhook.js";

const events = [];
const signIn = (request, _response, next) => ((request.session = { userId: request.get("X-User") }), next());
const showForm = (response, form) => response.json(form);
const app = express().use(webhookRoute((event) => events.push(event)), signIn, tokenRoute, documentRoutes, formRoute(showForm));
app.use("/parsed", express.text(), documentRoutes);
await once(app.listen(process.env.PORT, "127.0.0.1"), "listening");

const realFetch = globalThis.fetch;
/** The browser adds the host to a path, and the cookie of the user. */
const fetchAs = (user) => (url, options) =>
  String(url).startsWith("/")
    ? realFetch(`http://127.0.0.1:${process.env.PORT}${url}`, { ...options, headers: [...(options?.headers ?? []), ["X-User", user]] })
    : realFetch(url, options);
globalThis.fetch = fetchAs("alice");

async function until(condition) {
  for (const deadline = Date.now() + 60_000; !condition(); await sleep(20)) assert.ok(Date.now() < deadline, `${condition}`);
}

const stored = async () => (await db.query("select body from document where id = 'minutes'")).rows[0].body;
const lock = { channel: "documents", lockName: "minutes", create: true };
const minutes = documentAt("/documents/minutes");

await assert.rejects(rtm.lock.withLock(lock, (grant) => minutes.save(grant, { value: "no version" })), { status: 428 });
await assert.rejects(rtm.lock.withLock(lock, (grant) => minutes.save(grant, { value: "x".repeat(2e6), version: 1 })), { status: 413 });
await rtm.lock.withLock(lock, (grant) => minutes.save(grant, { value: "Hamlet", version: 1 }));
const textarea = {};
const close = openDocument("minutes", textarea, () => {});
await until(() => textarea.readOnly === false);
textarea.value += ", Prince of Denmark";
textarea.oninput();
assert.deepEqual([await close(), (await minutes.preview(lock)).value], [true, "Hamlet, Prince of Denmark"]);

// The route also works behind a body parser.
const parsed = documentAt("/parsed/documents/minutes");
await rtm.lock.withLock(lock, async (grant) => parsed.save(grant, { ...(await parsed.load(grant)), value: '"Ophelia"' }));
assert.equal(await stored(), '"Ophelia"');

// Opening a document leaves its value alone, even if the driver does not read it exactly, as with a long number in JSON.
const query = db.query.bind(db);
db.query = async (...args) => ({ rows: (await query(...args)).rows.map((row) => ({ ...row, value: "inexact" })) });
await rtm.lock.withLock(lock, minutes.load);
db.query = query;
assert.equal(await stored(), '"Ophelia"');

// A late write of a former owner comes after the next owner has opened the document, and before that one saves.
const lateTicket = await rtm.lock.withLock(lock, ({ ticket }) => ticket());
await rtm.lock.withLock(lock, async (grant) => {
  const { version } = await minutes.load(grant);
  assert.equal(await minutes.save({ ticket: () => lateTicket }, { value: "late", version }), "conflict");
  await minutes.save(grant, { value: "", version });
});
assert.equal(await stored(), "");

// A gateway answers a save with 504. The request arrives after the retry, or before it.
for (const isLate of [true, false]) {
  const handle = lockHandle(rtm, { ...lock, ...minutes, saveAfterMs: 0 });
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
  assert.equal(await stored(), `one ${isLate} two`);
}

// A form is saved only for the current owner of its lock, and only if it is based on the stored version.
const submit = (user, fields) =>
  fetchAs(user)("/documents/minutes/edit", { method: "POST", body: new URLSearchParams(fields), redirect: "manual" });
const lastForm = await rtm.lock.withLock(lock, async (grant) => {
  const { version } = await minutes.load(grant);
  const form = { body: "from the form", lock_version: version, lock_ticket: await grant.ticket() };
  assert.equal((await submit("bob", form)).status, 409);
  for (const change of [{ lock_ticket: "" }, { lock_ticket: lateTicket }, { lock_version: "" }]) {
    assert.equal((await submit("alice", { ...form, ...change })).status, 409);
  }
  assert.equal((await submit("alice", {})).status, 400);
  assert.equal((await submit("alice", form)).status, 303);
  const shownAgain = await (await submit("alice", { ...form, body: "stale" })).json();
  assert.deepEqual([shownAgain.body, shownAgain.version], ["stale", String(version)]);
  return { ...form, lock_version: (await minutes.load(grant)).version };
});
assert.equal((await submit("alice", { ...lastForm, body: "after the release" })).status, 409);
assert.equal(await stored(), "from the form");

await assert.rejects(minutes.save(lock, { value: "text" }), /403: the request has no ticket/);
globalThis.fetch = fetchAs("bob");
await assert.rejects(rtm.lock.withLock(lock, minutes.load), /403: the ticket is for the user "alice", not for "bob"/);

const carol = clientOf("carol", () => locks.loginToken({ userId: "carol", channels: ["documents"], extraRights: ["storage.write"] }));
await carol.lock.withLock(lock, async ({ ticket }) => saveTitle(await ticket(), "Hamlet"));
const admin = clientOf("admin", () => locks.loginToken({ userId: "admin", allow: ["*=*"] }));
assert.equal((await admin.storage.getChannelMetadata({ channel: "documents" })).metadata["title-minutes"].authorUid, "carol");

const report = { channel: "reports", lockName: "daily" };
await withDailyReport(async (fencingToken) => assert.equal((await locks.getLock(report)).fencingToken, fencingToken));
assert.equal((await locks.getLock(report)).owner, "");
await createSeat("s1");
assert.equal((await locks.getLock({ channel: "hall", lockName: "s1" })).maxHoldSeconds, 900);

await openRoom("room-7");
const stage = { channel: "room-7", lockName: "stage" };
const member = (userId, isHost) => clientOf(userId, () => roomToken("room-7", { userId, isHost }));
const [host, student] = [member("host", true), member("student", false)];
const admit = ({ lock }) => lock.admitWaiter({ ...stage, userId: "student" });
await new Promise((onWaiting) => student.lock.acquireLock({ ...stage, mode: "shared", retry: true, onWaiting }));
await assert.rejects(admit(student), { errorCode: -14010 });
await admit(host);
assert.equal((await closeRoom("room-7")).removedLocks, 2);
await assert.rejects(student.lock.acquireLock({ ...stage, create: true }), { errorCode: -14010 });
assert.equal((await whoSpoke("room-7")).holds.map(({ owner, cause }) => `${owner} ${cause}`).join(), "student CHANNEL_REMOVED");

// Not even a customer whose ID is a pattern gets at the channels of another.
const [acme, star] = ["acme", "*"].map((customer) => {
  const userId = `${customer}:alice`;
  return clientOf(userId, () => locks.loginToken({ userId, channels: [`${customer}:documents`], extraRights: ["revoke"] }));
});
const ofAcme = { ...lock, channel: "acme:documents" };
await Promise.all([acme.lock.acquireLock(ofAcme), star.lock.acquireLock({ ...lock, channel: "*:documents" })]);
for (const call of ["acquireLock", "getLock", "revokeLock"]) await assert.rejects(star.lock[call](ofAcme), { errorCode: -14010 });
await assert.rejects(star.subscribe(ofAcme.channel), { errorCode: -14010 });

await until(() => events.some(({ id, type, data }) => id && type === "hold.ended" && data.owner === "carol"));
assert.equal((await fetch("/hooks/locks", { method: "POST", body: "{}" })).status, 403);

console.log("all recipes work");
process.exit();
