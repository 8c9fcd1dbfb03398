// SPDX-License-Identifier: Apache-2.0
/** @import { VerificationCode } from "../server.js" */

/** @type {Partial<Record<VerificationCode, number>>} */
const STATUSES = { SERVICE_UNAVAILABLE: 503, TICKET_OUTDATED: 409, VERSION_OUTDATED: 409, VERSION_MISSING: 428 };

/** A ticket, a form or a webhook was not accepted. */
export class VerificationError extends Error {
  name = "VerificationError";

  /** @param {VerificationCode} code @param {string} message @param {unknown} [cause] */
  constructor(code, message, cause) {
    super(message, cause ? { cause } : undefined);
    this.code = code;
    this.status = STATUSES[code] ?? 403;
  }
}
