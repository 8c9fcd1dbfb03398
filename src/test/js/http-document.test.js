// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { documentAt } from "../../main/js/handle.js";
import { DOC } from "./support/in-memory.js";

const GRANT = { ...DOC, ticket: async () => "signed", signal: new AbortController().signal };
const VERSION = { "Document-Version": "4" };

/** Answers every request alike, and returns the requests. */
function answerWith(context, body, init) {
  const requests = [];
  context.mock.method(globalThis, "fetch", async (url, { headers, ...options }) => {
    requests.push({ url, ...options, headers: Object.fromEntries(headers) });
    return new Response(body, init);
  });
  return requests;
}

test("load_sendsTheTicket_andPreviewDoesNot", async (context) => {
  const requests = answerWith(context, "text", { headers: VERSION });
  const { load, preview } = documentAt(({ lockName }) => `/documents/${lockName}`);
  for (const loaded of [await load(GRANT), await preview(DOC)]) assert.deepEqual(loaded, { value: "text", version: "4" });
  assert.deepEqual(requests.map(({ url, method, headers, signal, cache }) => [url, method, headers, signal, cache]), [
    ["/documents/7", "GET", { "lock-ticket": "signed" }, GRANT.signal, "no-store"],
    ["/documents/7", "GET", {}, undefined, "no-store"],
  ]);
});

test("save_sendsTicketAndVersion_andTakesA204", async (context) => {
  const requests = answerWith(context, null, { status: 204, headers: VERSION });
  assert.equal(await documentAt("/7").save(GRANT, { value: "", version: 0 }), "4");
  const [{ method, body, headers }] = requests;
  assert.deepEqual([method, body, headers], ["PUT", "", { "lock-ticket": "signed", "document-version": "0" }]);
});

test("options_addJsonHeadersAndCookies", async (context) => {
  const requests = answerWith(context, '{"title":"a"}', { headers: VERSION });
  const { load, save } = documentAt("/7", { json: true, headers: async () => ({ "X-CSRF": "c" }), credentials: "include" });
  await save(GRANT, await load(GRANT));
  const { body, headers, credentials } = requests[1];
  assert.deepEqual([body, headers["content-type"], headers["x-csrf"], credentials], ['{"title":"a"}', "application/json", "c", "include"]);
});

test("objectWithoutJson_isNotSentAsText", async (context) => {
  const requests = answerWith(context, null, { headers: VERSION });
  await assert.rejects(documentAt("/7").save(GRANT, { value: {} }), /json: true/);
  assert.deepEqual(requests, []);
});

for (const status of [409, 412]) {
  test(`conflict_isTheResultOfSave_andAnErrorOfLoad: ${status}`, async (context) => {
    answerWith(context, "", { status });
    assert.equal(await documentAt("/7").save(GRANT, { value: "text" }), "conflict");
    await assert.rejects(documentAt("/7").load(GRANT), { status });
  });
}

for (const [body, init, message] of [
  ["another lock", { status: 403, headers: VERSION }, /\/7 failed with status 403: another lock$/],
  ["<h1>Down</h1>", { status: 502, headers: { "Content-Type": "text/html" } }, /\/7 failed with status 502$/],
  ["<h1>Sign in</h1>", { status: 200 }, /\/7 returned no Document-Version header/],
]) {
  test(`otherResponse_isAnError: ${init.status}`, async (context) => {
    answerWith(context, body, init);
    const { load, preview, save } = documentAt("/7");
    for (const call of [load, preview, save]) await assert.rejects(call(GRANT, { value: "text" }), { message, status: init.status });
  });
}

test("save_leavesThePreflightCacheAlone", async (context) => {
  const requests = answerWith(context, null, { headers: VERSION });
  await documentAt("/7").save(GRANT, { value: "text" });
  assert.equal(requests[0].cache, undefined);
});
