// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the numbers in a ticket (protocol/tokens.md#claims-of-a-ticket), without verifying it.
 * @format
 */

/**
 * @param {string} ticket
 * @returns {{ fencingToken?: number, iat?: number, exp?: number }} nothing if the ticket is not a JSON Web Token
 */
export function claimsOfTicket(ticket) {
  try {
    return JSON.parse(atob(ticket.split(".")[1].replace(/-/g, "+").replace(/_/g, "/")));
  } catch {
    return {};
  }
}
