// SPDX-License-Identifier: Apache-2.0
// The routes of a record. They make the same checks as those in documents.js, and validate its fields.
import express from "express";
import { VerificationError } from "rtm-locks/server";
import { db } from "./db.js";
import { locks } from "./lock-service.js";

await db.query(`create table if not exists product (
  id text primary key, fields jsonb not null, version integer not null default 1, fencing_token bigint not null default 0)`);
await db.query("insert into product (id, fields) values ('chair', $1), ('table', $2) on conflict do nothing", [
  { name: "Chair", description: "<p>Made of <strong>solid oak</strong>.</p>", variants: [{ id: "1", name: "Oiled" }] },
  { name: "Table", description: "<p>It seats six.</p>", variants: [] },
]);

const READ = "select fields, version from product where id = $1";
const OPEN = "update product set fencing_token = $2 where id = $1 and fencing_token <= $2 returning fields, version";
const SAVE = `update product set fields = $3, fencing_token = $2, version = version + 1
  where id = $1 and fencing_token <= $2 and version = coalesce($4, version) returning fields, version`;

const fencingTokenOf = (request) =>
  locks.verifyTicket(request.get("Lock-Ticket"), { userId: request.session.userId, channel: "products", lockName: request.params.id });

const areTexts = (...values) => values.every((value) => typeof value === "string");
const refuse = (response, status, message) => response.status(status).type("text").send(message);

function send(response, { rows: [row] }) {
  if (!row) return refuse(response, 409, "The product does not exist, or somebody else has opened it.");
  response.set({ "Cache-Control": "no-store", "Document-Version": row.version }).json(row.fields);
}

export const productRoutes = express.Router()
  .get("/products/:id", async (request, response) => {
    const { id } = request.params;
    send(response, request.get("Lock-Ticket") ? await db.query(OPEN, [id, await fencingTokenOf(request)]) : await db.query(READ, [id]));
  })
  .put("/products/:id", express.json(), async (request, response) => {
    const token = await fencingTokenOf(request);
    // The description is a user's HTML. Sanitize it if you show it anywhere but in the editor.
    const { name, description, variants } = request.body ?? {};
    const isProduct = areTexts(name, description) && Array.isArray(variants) && variants.every((row) => areTexts(row?.id, row?.name));
    if (!isProduct) return refuse(response, 400, "This is not a product.");
    if (!name.trim()) return response.status(422).json({ errors: { name: "Enter a name." } });
    send(response, await db.query(SAVE, [request.params.id, token, { name, description, variants }, request.get("Document-Version")]));
  })
  .use((error, _request, response, next) =>
    error instanceof VerificationError ? refuse(response, error.status, error.message) : next(error));
