// SPDX-License-Identifier: Apache-2.0
/** For an app's backend: `import { createBackend } from "rtm-locks/server"`. It uses only Web APIs. server.d.ts has its API. */
import { createDocumentRoute } from "./server/documents.js";
import { expressHandler } from "./server/express.js";
import { createFormVerifier } from "./server/forms.js";
import { createTokenSigner } from "./server/login-tokens.js";
import { createTicketVerifier } from "./server/tickets.js";
import { VerificationError } from "./server/verification-error.js";
import { createWebhookVerifier } from "./server/webhooks.js";

export { VerificationError, expressHandler };

/** @type {typeof import("./server.js").createBackend} */
export function createBackend(options) {
  const missing = (/** @type {string} */ option) => async () => {
    throw new TypeError(`this call needs the option '${option}' of createBackend`);
  };
  // Test with `in`, so that an undefined option, as from an unset environment variable, fails now instead of at the first request.
  const loginToken = "secret" in options ? createTokenSigner(options.secret) : missing("secret");
  const verifyTicket = "url" in options ? createTicketVerifier(options) : missing("url");
  return {
    loginToken,
    verifyTicket,
    documentRoute: (routeOptions) => createDocumentRoute(verifyTicket, routeOptions),
    verifyForm: createFormVerifier({ loginToken, verifyTicket }, options.url),
    verifyWebhook: "webhookSecret" in options ? createWebhookVerifier(options.webhookSecret) : missing("webhookSecret"),
  };
}
