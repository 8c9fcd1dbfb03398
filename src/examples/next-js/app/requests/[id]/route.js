// SPDX-License-Identifier: Apache-2.0
// app/requests/[id]/route.js
import { VerificationError } from "rtm-locks/server";
import { HEADERS, currentUser, db, locks, text } from "../../backend.js";

const READ = "select fields, version from request where id = $1";
const OPEN = "update request set fencing_token = $2 where id = $1 and fencing_token <= $2 returning fields, version";
const SAVE = `update request set fields = $3, fencing_token = $2, version = version + 1
  where id = $1 and fencing_token <= $2 and version = coalesce($4, version) returning fields, version`;

const send = ({ rows: [row] }) => row
  ? Response.json(row.fields, { headers: { ...HEADERS, "Document-Version": row.version } })
  : text(409, "The request does not exist, or somebody else has opened it.");

const route = (handle) => async (request, { params }) => {
  const [{ id }, userId] = [await params, await currentUser()];
  if (!userId) return text(401, "Sign in again.");
  const fencingToken = () => locks.verifyTicket(request.headers.get("Lock-Ticket"), { userId, channel: "requests", lockName: id });
  return handle(request, id, fencingToken)
    .catch((error) => (error instanceof VerificationError ? text(error.status, error.message) : Promise.reject(error)));
};

export const GET = route(async (request, id, fencingToken) =>
  send(request.headers.has("Lock-Ticket") ? await db.query(OPEN, [id, await fencingToken()]) : await db.query(READ, [id])));

export const PUT = route(async (request, id, fencingToken) => {
  const token = await fencingToken();
  const { reply, status } = (await request.json().catch(() => null)) ?? {};
  if (typeof reply !== "string" || !["open", "closed"].includes(status)) return text(400, "The reply or the status is invalid.");
  if (status === "closed" && !reply.trim()) return Response.json({ errors: { reply: "Reply before you close it." } }, { status: 422 });
  return send(await db.query(SAVE, [id, token, { reply, status }, request.headers.get("Document-Version")]));
});
