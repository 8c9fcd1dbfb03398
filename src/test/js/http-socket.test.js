// SPDX-License-Identifier: Apache-2.0
/** Where no WebSocket gets through, the client goes on over HTTP: which way it takes when, and what the requests say. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linesOf } from "./simulation/simulated-proxy.js";
import { inWorld } from "./support/page.js";
import { turn } from "./support/scripted-server.js";

const NOBODY_WAITS = 400;

/** The far end of `fetch`: a service that speaks frames over HTTP, as far as a test scripts it. */
class ScriptedHttp {
  /** Requests without a response. @type {any[]} */
  open = [];
  isReachable = true;
  /** The body of each request. */
  bodies = [];

  fetch = async (url, { body, signal }) => {
    if (!this.isReachable) throw new TypeError("failed to fetch");
    this.bodies.push(body);
    const [first, ...frames] = linesOf(body).split("\n").map((line) => JSON.parse(line));
    if (!("received" in first) && !first.connectionId) return { ok: false, status: NOBODY_WAITS };
    return new Promise((resolve, reject) => {
      const request = { url, first, frames, resolve, reject };
      signal?.addEventListener("abort", () => this.cut(request));
      this.open.push(request);
    });
  };

  forget(request) {
    this.open = this.open.filter((each) => each !== request);
  }

  /** The open request whose first line has this field. */
  async next(field) {
    await turn();
    const request = this.open.find(({ first }) => field in first);
    assert.ok(request, `no request with ${field}`);
    return request;
  }

  /** Sends lines as one response; an unfinished one goes on. */
  async respond(request, lines, isFinished = true) {
    const text = new TextEncoder().encode(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    request.body ??= new ReadableStream({ start: (controller) => void (request.controller = controller) });
    if (text.length) request.controller.enqueue(text);
    if (isFinished) {
      request.controller.close();
      this.forget(request);
    }
    request.resolve({ ok: true, status: 200, body: request.body });
    await turn();
  }

  async cut(request) {
    this.forget(request);
    request.controller?.error(new TypeError("cut"));
    request.reject(new TypeError("cut"));
    await turn();
  }

  /** Answers the login of a client. */
  async welcome() {
    await turn();
    const request = this.open.find(({ frames }) => frames[0]?.op === "login");
    assert.ok(request, "no login");
    const reply = { id: request.frames[0].id, errorCode: 0, sessionId: "s", resumeToken: "r", heartbeatMs: 5000, offlineAfterMs: 15_000 };
    await this.respond(request, [{ connectionId: "secret" }, reply]);
  }
}

/** A page whose network has these WebSockets. */
const inNetwork = (WebSocket, story) =>
  inWorld(async (world) => {
    const { warn } = console;
    const browsersOwn = globalThis.WebSocket;
    const http = new ScriptedHttp();
    Object.assign(globalThis, { WebSocket, fetch: http.fetch, location: { href: "http://one/", protocol: "http:" } });
    console.warn = () => {};
    try {
      const page = await world.page();
      const newClient = (options = {}) => new page.RTM({ url: "ws://one/rtm", userId: "alice", ...options });
      globalThis.sessionStorage = page.storage;
      await story({ world, page, http, newClient });
    } finally {
      Object.assign(console, { warn });
      globalThis.WebSocket = browsersOwn;
    }
  });

/** A proxy answers the upgrade with a status. */
class Refused {
  constructor() {
    queueMicrotask(() => this.onclose?.({ code: 1006, reason: "" }));
  }
  close() {}
}

/** A proxy accepts the upgrade, and lets nothing through. */
class Swallowed {
  constructor() {
    queueMicrotask(() => this.onopen?.({}));
  }
  send() {}
  close() {}
}

for (const [name, WebSocket, withinMs] of [["refused", Refused, 500], ["swallowed", Swallowed, 3000]])
  test(`webSocket_${name}_goesOnOverHttp_andRemembersIt`, inNetwork(WebSocket, async ({ world, http, newClient }) => {
    const login = newClient().login();
    for (let ms = 0; ms < withinMs && !http.open.length; ms += 50) await world.time.advance(50);
    await http.welcome();
    assert.equal((await login).sessionId, "s");

    const another = newClient({ userId: "bob" }).login();
    await http.welcome();
    await another;
  }));

const logInOverHttp = async (world, http, client) => {
  const login = client.login();
  await world.time.advance(500);
  await http.welcome();
  await login;
};

test("requests_areFormsWithOneHarmlessField_whateverTheFramesSay", inNetwork(Refused, async ({ world, http, newClient }) => {
  const userId = "<b>Zoë</b> ??? ~~~ 🔒";
  await logInOverHttp(world, http, newClient({ userId }));

  assert.ok(http.bodies.every((body) => body instanceof URLSearchParams && /^lines=[\w-]+$/.test(`${body}`)));
  assert.ok(http.bodies.some((body) => linesOf(body).includes(userId)));
}));

/** Round trips of 800 ms: two until it is open, one for a reply. */
class Slow {
  constructor() {
    setTimeout(() => this.onopen?.({}), 1600);
  }
  send() {
    setTimeout(() => this.onmessage?.({ data: "{}" }), 800);
  }
  close() {}
}

test("webSocketOnASlowNetwork_isNotTakenForBlocked", inNetwork(Slow, async ({ world, page, http }) => {
  globalThis.fetch = (...request) => new Promise((resolve) => setTimeout(() => resolve(http.fetch(...request)), 800));
  const cause = page.module("transport/no-websocket.js").explore("ws://one/rtm");
  await world.time.advance(5000);
  assert.equal(await cause, "");
}));

test("nodeThatIsDown_isNotLookedForOverHttp", inNetwork(Refused, async ({ world, http, newClient }) => {
  http.isReachable = false;
  const refused = assert.rejects(newClient().login(), { errorCode: -14009 });
  await world.time.advance(9900);
  http.isReachable = true;
  assert.equal(http.open.length, 0);
  await world.time.advance(100);
  await refused;
}));

test("webSocketOfTheApp_isTheOnlyWay", inNetwork(Refused, async ({ world, http, newClient }) => {
  const refused = assert.rejects(newClient({ WebSocket: Refused }).login(), { reason: /but WebSocket connections are blocked/ });
  await world.time.advance(10_000);
  await refused;
  assert.equal(http.open.length, 0);
}));

test("webSocketGetsThroughAgain_isTakenWhenNothingIsAtStake", inNetwork(Refused, async ({ world, http, newClient }) => {
  const rtm = newClient();
  const login = rtm.login();
  await world.time.advance(500);
  await http.welcome();
  await login;
  let opened = 0;
  globalThis.WebSocket = class {
    constructor() {
      opened++;
      queueMicrotask(() => this.onopen?.({}));
    }
    send() {
      queueMicrotask(() => this.onmessage?.({ data: '{"errorCode":-10002}' }));
    }
    close() {}
  };
  for (let ms = 0; ms < 32_000; ms += 1000) {
    const waiting = http.open.find(({ first }) => first.stream);
    if (waiting && !waiting.body) await http.respond(waiting, [{ connectionId: "secret" }], false);
    if (waiting) await http.respond(waiting, [{ event: "heartbeat", n: ms, acked: 0, quorum: true }], false);
    for (const sending of http.open.filter(({ first }) => "sent" in first && !first.close)) await http.respond(sending, []);
    await world.time.advance(1000);
  }
  assert.ok(opened >= 2, "once to look, once to connect");
  assert.equal((await http.next("close")).first.close, 4000);
}));

/** A socket of its own whose connection is open. */
const connected = async ({ page, http }) => {
  const { HttpSocket } = page.module("http.js");
  const socket = new HttpSocket("ws://one/rtm");
  const heard = [];
  socket.onmessage = ({ data }) => heard.push(JSON.parse(data).n);
  socket.onclose = ({ code }) => heard.push(`closed ${code}`);
  await turn();
  socket.send('{"n":1}');
  await http.respond(await http.next("received"), [{ connectionId: "secret" }, { n: 1 }]);
  return { socket, heard };
};

const withSocket = (story) => inNetwork(Refused, async (network) => story({ ...network, ...(await connected(network)) }));

test("brokenResponse_nextOneGoesOnBehindWhatCame", withSocket(async ({ http, heard }) => {
  const first = await http.next("stream");
  assert.deepEqual(first.first, { connectionId: "secret", received: 1, stream: true });
  await http.respond(first, [{ connectionId: "secret" }, { n: 2 }], false);
  await http.cut(first);
  const second = await http.next("stream");
  assert.equal(second.first.received, 2);
  await http.respond(second, [{ connectionId: "secret" }, { n: 3 }]);
  assert.deepEqual(heard, [1, 2, 3]);
}));

test("responseThatIsHeldBack_isAskedForWithoutStream", withSocket(async ({ world, http, heard }) => {
  await http.next("stream");
  await world.time.advance(1600);
  const plain = await http.next("stream");
  assert.equal(plain.first.stream, false);
  await http.respond(plain, [{ connectionId: "secret" }, { n: 2 }]);
  assert.equal((await http.next("stream")).first.stream, false);
  assert.deepEqual(heard, [1, 2]);
}));

test("frames_travelOneRequestAtATime_andAgainWhenItFails", withSocket(async ({ http, socket }) => {
  socket.send('{"n":2}');
  socket.send('{"n":3}');
  const lost = await http.next("sent");
  assert.deepEqual([lost.first.sent, lost.frames], [1, [{ n: 2 }]]);
  await http.cut(lost);
  const again = await http.next("sent");
  assert.deepEqual([again.first, again.frames], [lost.first, lost.frames]);
  await http.respond(again, []);
  const rest = await http.next("sent");
  assert.deepEqual([rest.first.sent, rest.frames], [2, [{ n: 3 }]]);
}));

test("lateRequest_isSentAgain_andTheSocketLeavesItsConnectionToOtherTabs", withSocket(async ({ world, http, socket }) => {
  await http.respond(await http.next("stream"), [{ connectionId: "secret" }], false);
  socket.send('{"n":2}');
  await world.time.advance(1500);
  const [hanging, again] = http.open.filter(({ frames }) => frames.length);
  assert.deepEqual(again.frames, hanging.frames);
  await http.respond(await http.next("timeoutMs"), [{ connectionId: "secret" }]);
  assert.deepEqual(http.open, [hanging, again], "a pause");

  await http.respond(again, []);

  await http.respond(await http.next("timeoutMs"), [{ connectionId: "secret" }]);
  await world.time.advance(300_000);
  await http.respond(await http.next("timeoutMs"), [{ connectionId: "secret" }, { n: 2 }]);
  assert.equal((await http.next("stream")).first.stream, true);
}));

for (const [name, lines] of [["empty", []], ["ofALoginPage", ["<h1>Welcome to our hotel</h1>"]]])
  test(`responses_${name}_closeWith1006`, withSocket(async ({ http, heard }) => {
    for (let i = 0; i < 2 && http.open.length; i++) await http.respond(http.open[0], lines);
    assert.deepEqual([heard, http.open], [[1, "closed 1006"], []]);
  }));

test("close_tellsTheCode_withTheFramesThatWait", withSocket(async ({ http, socket }) => {
  socket.send('{"n":2}');
  await http.next("sent");
  socket.send('{"n":3}');
  socket.close(4001);
  const closing = await http.next("close");
  assert.deepEqual([closing.first, closing.frames], [{ connectionId: "secret", sent: 1, close: 4001 }, [{ n: 2 }, { n: 3 }]]);
}));

test("requestsFailJustBeforeThePageGoes_serviceLearnsThatItLeft", withSocket(async ({ page, http }) => {
  await http.cut(await http.next("stream"));
  await http.cut(await http.next("stream"));
  page.fire("pagehide", { persisted: true });
  assert.equal((await http.next("close")).first.close, 4001);
}));

test("serviceCloses_theClientGetsTheLastFramesAndTheCode", withSocket(async ({ http, heard }) => {
  await http.respond(await http.next("stream"), [{ connectionId: "secret" }, { n: 2 }, { close: 1001, reason: "bye" }]);
  assert.deepEqual(heard, [1, 2, "closed 1001"]);
}));

test("serviceIsGone_closesWith1006", withSocket(async ({ http, heard }) => {
  await http.cut(await http.next("stream"));
  await http.cut(await http.next("stream"));
  await turn();
  assert.deepEqual(heard, [1, "closed 1006"]);
}));

test("proxyThatWantsCookies_getsThemFromTheNextSocket", inWorld(async (world) => {
  const page = await world.page();
  const { HttpSocket } = page.module("http.js");
  const used = [];
  globalThis.location = { href: "https://shop.example/" };
  globalThis.fetch = async (_, { credentials }) => {
    used.push(credentials);
    return new Response(credentials ? '{"connectionId":"1"}\n{"close":1013}\n' : "sign in", { status: credentials ? 200 : 401 });
  };
  for (let sockets = 0; sockets < 3; sockets++) {
    const socket = new HttpSocket("wss://one/rtm");
    socket.onopen = () => socket.send("{}");
    await new Promise((resolve) => (socket.onclose = resolve));
    await turn();
  }
  assert.deepEqual(used, [undefined, "include", "include"]);
}));
