// SPDX-License-Identifier: Apache-2.0
/**
 * Saves a form inside `<rtm-lock>` in Express 5, if the signed-in user owns its lock and the document has not changed. Put this route
 * behind your sign-in check, together with `tokenRoute` from `lock-service.js`, which gives the element its login token. The page has:
 *
 *     <rtm-lock channel="documents" name="ID" token-url="/lock-token">
 *       <form method="post" action="/documents/ID/edit">
 *         <input type="hidden" name="lock_version" value="VERSION">
 *         <textarea name="body">TEXT</textarea> <button>Save</button>
 *       </form>
 *     </rtm-lock>
 */
import express from "express";
import { db } from "./db.js";
import { locks } from "./lock-service.js";

const SAVE = "update document set body = $3, version = version + 1 where id = $1 and version::text = $2 returning version";

/** A former owner's ticket remains valid, so this also asks the service who owns the lock now. */
async function ownsLock(userId, lockName, ticket) {
  try {
    const fencingToken = await locks.verifyTicket(ticket, { userId, channel: "documents", lockName });
    const headers = { Authorization: `Bearer ${await locks.loginToken({ userId, allow: ["documents=get"] })}` };
    const url = `${process.env.LOCKS_URL}/v1/channels/documents/locks/${encodeURIComponent(lockName)}`;
    const lock = await (await fetch(url, { headers, signal: AbortSignal.timeout(10_000) })).json();
    return lock.owner === userId && lock.fencingToken === fencingToken;
  } catch (error) {
    // The ticket is missing or invalid, or the service does not answer.
    console.warn(`Cannot confirm the lock of a form: ${error.message}`);
    return false;
  }
}

/**
 * After a refusal, your function `showForm` renders the form again, with the user's text and an error. It must put the `version` that it
 * receives into `lock_version`. With the stored version instead, a user could get an outdated form accepted by submitting it twice.
 */
export const formRoute = (showForm) =>
  express.Router().post("/documents/:id/edit", express.urlencoded({ limit: "1mb" }), async (request, response) => {
    const { id } = request.params;
    const { body, lock_version: version, lock_ticket: ticket } = request.body ?? {};
    if (typeof body !== "string") return response.status(400).type("text").send("the form must have one field named body");
    const isSaved = (await ownsLock(request.session.userId, id, ticket)) && (await db.query(SAVE, [id, version, body])).rows.length > 0;
    if (isSaved) return response.redirect(303, request.originalUrl);
    showForm(response.status(409), { id, body, version, error: "Not saved: you do not have the lock, or the document has changed." });
  });
