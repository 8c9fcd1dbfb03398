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
import { VerificationError } from "rtm-locks/server";
import { db } from "./db.js";
import { locks } from "./lock-service.js";

const SAVE = "update document set body = $3, version = version + 1 where id = $1 and version = $2 returning version";

async function save(id, userId, fields) {
  const [row] = (await db.query("select version from document where id = $1", [id])).rows;
  if (!row) return false;
  try {
    await locks.verifyForm(fields, { userId, channel: "documents", lockName: id, version: row.version });
  } catch (error) {
    if (!(error instanceof VerificationError)) throw error;
    console.warn(`A form was refused: ${error.message}`);
    return false;
  }
  return (await db.query(SAVE, [id, row.version, fields.body])).rows.length > 0;
}

/**
 * After a refusal, your function `showForm` renders the form again, with the user's text and an error. It must put the `version` that it
 * receives into `lock_version`. With the stored version instead, a user could get an outdated form accepted by submitting it twice.
 */
export const formRoute = (showForm) =>
  express.Router().post("/documents/:id/edit", express.urlencoded({ limit: "1mb" }), async (request, response) => {
    const { id } = request.params;
    const { body, lock_version: version } = request.body ?? {};
    if (typeof body !== "string") return response.status(400).type("text").send("the form must have one field named body");
    if (await save(id, request.session.userId, request.body)) return response.redirect(303, request.originalUrl);
    showForm(response.status(409), { id, body, version, error: "Not saved: you do not have the lock, or the document has changed." });
  });
