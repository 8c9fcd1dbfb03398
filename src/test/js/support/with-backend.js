// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { DOC, inMemory } from "./in-memory.js";
import { TabStorage } from "./page.js";
import { sdkModules } from "./sdk-modules.js";

export const newModules = sdkModules(["fetch", "console", "sessionStorage"]);
export const FIRST = { title: "Minutes", body: "" };

export const answer = (status, body = "", { version, redirected } = {}) => {
  const isText = typeof body === "string";
  const headers = new Headers({ "Content-Type": isText ? "text/plain" : "application/json" });
  if (version) headers.set("Document-Version", version);
  return { status, ok: status === 200, headers, redirected, text: async () => (isText ? body : JSON.stringify(body)) };
};

/** A page with its own modules. `backend.GET` and `backend.PUT` replace a route, and get the function that would have served it. */
export const withBackend = (story) => inMemory(async (scene) => {
  const backend = { value: FIRST, version: 1, requests: [], normalize: (value) => value };
  backend.write = (value) => Object.assign(backend, { value: backend.normalize(value), version: backend.version + 1 });
  const serve = ({ method, headers, body }) => {
    if (method === "PUT" && Number(headers.get("Document-Version")) !== backend.version) return answer(409);
    if (method === "PUT") backend.write(JSON.parse(body));
    return answer(200, backend.value, backend);
  };
  const fetch = async (_url, request) => {
    backend.requests.push(request);
    return backend[request.method]?.(() => serve(request), request) ?? serve(request);
  };
  const [warnings, sessionStorage] = [[], new TabStorage()];
  const sdk = newModules({ fetch, sessionStorage, console: { warn: (text) => warnings.push(text), error: assert.fail } })("handle.js");
  const open = async (options, rtm = scene.alice) => {
    const handle = sdk.lockHandle(rtm, { ...DOC, ...sdk.documentAt("/7", { json: true }), saveAfterMs: 1000, ...options });
    await scene.advance(500);
    return Object.assign(handle, { type: (body) => handle.edit({ ...FIRST, body }) });
  };
  await story({ ...scene, backend, sdk, open, warnings, sessionStorage, fetch });
});
