// SPDX-License-Identifier: Apache-2.0
/** A seed gives the same trace each time, and the trace shows small changes that break no promise. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inBrowser, inClient, inHandles, inOptions, scaledTimeouts } from "./simulation/planted-defects.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { loadSubjects, traceOf } from "./traces/recording.js";

const SEED = 2;
const subjects = await loadSubjects();

/** Compares without `deepEqual`, whose message for two long traces takes minutes. */
const areEqual = (some, others) => some.join("\n") === others.join("\n");

for (const [name, subject] of Object.entries(subjects)) {
  test(`sameSeed_givesTheSameTrace: ${name}`, async () => {
    const trace = await traceOf(subject, SEED);
    assert.match(trace.at(-1), /^\S+ ends with/);
    assert.ok(areEqual(trace, await traceOf(subject, SEED)));
    assert.ok(!areEqual(trace, await traceOf(subject, SEED + 1)));
  });
}

const inEachClient = (change) =>
  inClient(
    (RTM) =>
      class extends RTM {
        constructor(options) {
          super(options);
          change(this);
        }
      },
  );

const inEachHandle = (change) =>
  inClient((RTM) => {
    const { lockHandle } = RTM;
    return Object.assign(RTM, { lockHandle: (...args) => change(lockHandle(...args)) });
  });

const withSuffixInFrames = (suffix) =>
  inOptions(({ WebSocket }) => ({
    WebSocket: function (url) {
      const socket = new WebSocket(url);
      const send = socket.send.bind(socket);
      return Object.assign(socket, { send: (text) => send(text + suffix) });
    },
  }));

const withHeader = (request) => ({ ...request, headers: [...new Headers(request.headers), ["Extra", "1"]] });

/** Each has its subject, and a defect that gets `isOn`. The control run has the same wrappers, but they change nothing. */
const CHANGES = {
  frameHasAnotherSpace: ["apps", (isOn) => withSuffixInFrames(isOn ? " " : "")],
  timersRunLater: ["apps", (isOn) => scaledTimeouts(isOn ? 1.001 : 1)],
  resultHasAnotherField: [
    "apps",
    (isOn) =>
      inEachClient((rtm) => {
        const { login } = rtm;
        rtm.login = async () => ({ ...(await login()), extra: isOn });
      }),
  ],
  backendGetsAnotherHeader: [
    "saving",
    (isOn) => inBrowser(({ fetch }) => ({ fetch: (url, request) => fetch(url, isOn ? withHeader(request) : request) })),
  ],
  callbackGetsAnotherArgument: ["apps", (isOn) => inHandles(({ save }) => ({ save: save && ((grant, data) => save(grant, data, isOn)) }))],
  listenerGetsACopyOfTheState: [
    "apps",
    (isOn) =>
      inEachHandle((handle) => {
        const { subscribe } = handle;
        return Object.assign(handle, { subscribe: (listener) => subscribe((state) => listener(isOn ? { ...state } : state)) });
      }),
  ],
  storageHasAnotherEntry: [
    "apps",
    (isOn) =>
      inBrowser(({ localStorage }) => {
        if (isOn) localStorage.setItem("extra", "1");
        return {};
      }),
  ],
};

for (const [name, [subject, defect]] of Object.entries(CHANGES)) {
  test(`plantedChange_showsInTheTrace: ${name}`, async () => {
    const traceWith = (isOn) => traceOf(subjects[subject], SEED, defect(isOn)(sdkOfPage));
    const control = await traceWith(false);
    assert.match(control.at(-1), /^\S+ ends with/);
    assert.ok(areEqual(control, await traceWith(false)));
    assert.ok(!areEqual(control, await traceWith(true)));
  });
}
