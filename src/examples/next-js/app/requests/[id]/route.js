// SPDX-License-Identifier: Apache-2.0
// app/requests/[id]/route.js
import { currentUser, db, locks } from "../../backend.js";

const ROW = `fields as value, version, fencing_token as "fencingToken", save_id as "saveId"`;
const WRITE = `update request set fields = case when version = $3 then fields else $2 end, version = $3, fencing_token = $4, save_id = $5
  where id = $1 and version = $6 and fencing_token = $7 returning ${ROW}`;

const route = locks.documentRoute({
  channel: "requests",
  json: true,
  read: async (id) => (await db.query(`select ${ROW} from request where id = $1`, [id])).rows[0],
  write: async (id, { value, version, fencingToken, saveId }, stored) =>
    (await db.query(WRITE, [id, value, version, fencingToken, saveId, stored.version, stored.fencingToken])).rows[0],
  accept(sent) {
    const { reply, status } = sent ?? {};
    const isRequest = typeof reply === "string" && ["open", "closed"].includes(status);
    if (!isRequest) return new Response("The reply or the status is invalid.", { status: 400 });
    if (status === "closed" && !reply.trim()) return Response.json({ errors: { reply: "Reply before you close it." } }, { status: 422 });
    return { reply, status };
  },
});

export const GET = async (request, { params }) => route(request, { id: (await params).id, userId: await currentUser() });
export const PUT = GET;
