// SPDX-License-Identifier: Apache-2.0
/** Runs the route of a document in Express. @format */
/** @import { Json } from "../base/internal.js" */

const FORWARDED_HEADERS = ["lock-ticket", "document-version", "save-id"];

/** A body parser of the app may have read the request already. @param {Json} request @returns {BodyInit} */
function bodyOf(request) {
  const { body, readableEnded } = request;
  if (readableEnded) {
    const isRaw = body instanceof Uint8Array || (typeof body === "string" && !request.is("json"));
    return isRaw ? request.body : JSON.stringify(body);
  }
  const chunks = request[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
  });
}

/** @type {typeof import("../server.js").expressHandler} */
export const expressHandler = (route, targetOf) => async (request, response, next) => {
  try {
    const { method } = request;
    const headers = Object.fromEntries(FORWARDED_HEADERS.map((name) => [name, request.headers[name] ?? ""]));
    const init = { method, headers, body: method === "PUT" ? bodyOf(request) : undefined, duplex: "half" };
    // The route does not look at the URL, but a request must have one.
    const answer = await route(new Request("http://localhost/", init), await targetOf(request));
    // The rest of a refused body would block the next request on this connection.
    if (!request.complete) response.setHeader("Connection", "close");
    answer.headers.forEach((value, name) => response.append(name, value));
    response.status(answer.status).end(new Uint8Array(await answer.arrayBuffer()));
  } catch (error) {
    next(error);
  }
};
