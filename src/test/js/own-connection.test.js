// SPDX-License-Identifier: Apache-2.0
/** In Node.js, the SDK's requests use the app's dispatcher, and stay off HTTP/2. FailoverIT shows why, with real proxies. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { ownConnection } from "../../main/js/base/own-connection.js";
import { createBackend } from "../../main/js/server.js";
import { createHttpSocket } from "../../main/js/transport/http-socket.js";

const DISPATCHER = Symbol.for("undici.globalDispatcher.2");

const SENDERS = {
  backend: (url) => createBackend({ url }).getLock({ channel: "c", lockName: "l" }),
  httpSocket: (url) => createHttpSocket(`${url.replace("http", "ws")}/rtm`).send("{}"),
};

for (const [name, send] of Object.entries(SENDERS))
  test(`${name}_asksTheGlobalDispatcherForHttp1`, async (context) => {
    const server = createServer((_, response) => response.setHeader("Content-Type", "application/json").end('{"locks":[]}'));
    context.after(() => server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${server.address().port}`;
    await (await fetch(url)).text();
    const dispatch = context.mock.method(globalThis[DISPATCHER], "dispatch");

    await Promise.all([once(server, "request"), send(url)]);

    assert.equal(dispatch.mock.calls[0].arguments[0].allowH2, false);
  });

test("fetchOfTheApp_keepsItsDispatcher", (context) => {
  const nodeFetch = fetch;
  context.after(() => (globalThis.fetch = nodeFetch));
  assert.ok(ownConnection().dispatcher);

  globalThis.fetch = (url, options) => nodeFetch(url, { dispatcher: {}, ...options });

  assert.deepEqual(ownConnection(), {});
});

test("sandboxWithoutTheDefaultDispatcher_getsNoOptions", () => {
  const source = readFileSync(new URL("../../main/js/base/own-connection.js", import.meta.url), "utf8").replace("export ", "");

  assert.equal(runInNewContext(`${source} ownConnection().dispatcher`, { fetch, process }), undefined);
});
