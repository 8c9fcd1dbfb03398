// SPDX-License-Identifier: Apache-2.0
// documents.js, in the backend
import express from "express";
import { VerificationError } from "rtm-locks/server";
import { db } from "./db.js";
import { locks } from "./lock-service.js";

const READ = "select body, version from document where id = $1";
const OPEN = "update document set fencing_token = $2 where id = $1 and fencing_token <= $2 returning body, version";
const SAVE = `update document set body = $3, fencing_token = $2, version = version + 1
  where id = $1 and fencing_token <= $2 and version = coalesce($4, version) returning version`;

const fencingTokenOf = (request) =>
  locks.verifyTicket(request.get("Lock-Ticket"), { userId: request.session.userId, channel: "documents", lockName: request.params.id });

function send(response, { rows: [row] }) {
  response.set({ "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff" }).type("text");
  if (!row) return response.status(409).send("the document does not exist, or somebody else has opened it");
  response.set("Document-Version", row.version).send(row.body);
}

export const documentRoutes = express.Router()
  .get("/documents/:id", async (request, response) => {
    const { id } = request.params;
    // A user who waits for the lock reads without a ticket.
    send(response, request.get("Lock-Ticket") ? await db.query(OPEN, [id, await fencingTokenOf(request)]) : await db.query(READ, [id]));
  })
  .put("/documents/:id", express.text({ limit: "1mb" }), async (request, response) => {
    const values = [request.params.id, await fencingTokenOf(request), request.body, request.get("Document-Version")];
    send(response, await db.query(SAVE, values));
  })
  .use((error, _request, response, next) =>
    error instanceof VerificationError ? response.status(error.status).type("text").send(error.message) : next(error));
