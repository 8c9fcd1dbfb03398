// SPDX-License-Identifier: Apache-2.0
/**
 * Writes to channel storage for a page that has sent its ticket. The service checks the ticket and its fencing token, and writes in the
 * name of its user, who needs the right `storage.write` too. Without the SDK, send the same `data` and `ticket` to
 * `PATCH /v1/channels/documents/storage`.
 */
import { decodeJwt } from "jose";
import { locks } from "./lock-service.js";

export async function saveTitle(ticket, title) {
  // The service accepts a ticket for any lock of the channel, so the key must not come from another value that the page sends.
  const key = `title-${decodeJwt(ticket).lockName}`;
  await locks.writeStorage({ channel: "documents", data: [{ key, value: title }], ticket });
}
