// SPDX-License-Identifier: Apache-2.0
/**
 * Plays scenarios of asyncapi.yaml on the service in memory, by the rules of `docs/ScenarioPlayer.java`, which plays them on a node.
 * Argument: a file with `examples` by name and `scenarios`. Prints each difference.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { LockService } from "../../../main/js/testing/index.js";
import { SETTINGS } from "../../../main/js/testing/service.js";

const PATIENCE_MS = 30_000;
/** Fields whose values a service makes up, and those that only have to be numbers. */
const GENERATED = ["fencingToken", "previousToken", "sessionId", "resumeToken", "ticket"];
const TIMES = ["timestamp", "since", "updated", "waitedMs", "endsInMs", "expiresInMs", "keptMs", "acked", "n"];
/** A socket in memory has no binary frames and no limit of size. */
const IS_ABOUT_BYTES = /sends (binary|\d+ bytes)|is closed with (binaryFrame|frameTooLarge)/;

const { examples, scenarios } = JSON.parse(readFileSync(process.argv[2], "utf8"));

class Client {
  received = [];
  closedWith;

  constructor(service) {
    this.service = service;
    this.socket = new service.WebSocket("ws://memory/rtm", "rtm-locks.v1");
    this.socket.onmessage = ({ data }) => this.received.push(JSON.parse(data));
    this.socket.onclose = (event) => (this.closedWith = event);
  }

  async send(frame) {
    await this.service.advance(0);
    this.socket.send(typeof frame === "string" ? frame : JSON.stringify(frame));
    await this.service.advance(0);
  }

  /** The first frame of this kind, now or when time has gone on. */
  async take(isMeant) {
    for (let ms = 0; ms <= PATIENCE_MS; ms += 100) {
      const found = this.received.findIndex(isMeant);
      if (found >= 0) return this.received.splice(found, 1)[0];
      await this.service.advance(100);
    }
    assert.fail(`not received; got ${JSON.stringify(this.received)}`);
  }
}

class Player {
  clients = new Map();
  /** The value of this run for each value of the examples. */
  values = new Map();

  constructor({ settings }) {
    const known = Object.entries(settings).filter(([name]) => name in SETTINGS);
    this.service = new LockService({ fakeTimers: true, settings: Object.fromEntries(known) });
  }

  client(name) {
    if (!this.clients.has(name)) this.clients.set(name, new Client(this.service));
    return this.clients.get(name);
  }

  /** A request with what this run has generated. */
  withValues(request) {
    return Object.fromEntries(Object.entries(request).map(([key, value]) => [key, this.values.get(`${key} ${value}`) ?? value]));
  }

  /** The frame as the example would have it, as far as both mean the same. */
  asExample(example, actual, field) {
    if (Array.isArray(actual)) return actual.map((each, i) => this.asExample(example?.[i], each));
    if (actual && typeof actual === "object")
      return Object.fromEntries(Object.entries(actual).map(([key, value]) => [key, this.asExample(example?.[key], value, key)]));
    if (TIMES.includes(field)) return typeof actual === "number" ? example : actual;
    if (!GENERATED.includes(field) || !example || !actual) return actual;
    const key = `${field === "previousToken" ? "fencingToken" : field} ${example}`;
    if (!this.values.has(key)) this.values.set(key, actual);
    return this.values.get(key) === actual ? example : actual;
  }

  compare(name, actual) {
    const example = { ...examples[name], ...(examples[name].heartbeatMs && this.#settingsOfLogin()) };
    assert.deepEqual(this.asExample(example, actual), example);
  }

  #settingsOfLogin() {
    const { "session.heartbeatMs": heartbeatMs = 5000 } = this.settings ?? {};
    return { heartbeatMs };
  }

  async play(step) {
    const [, name, verb, what = ""] =
      /^(\S+) (sends|asks|gets|connects|closes with|loses its connection|is closed with)(?: (.*))?$/.exec(step);
    if (verb === "connects") return void this.clients.set(name, new Client(this.service));
    const client = this.client(name);
    if (verb === "asks") {
      const request = this.withValues(JSON.parse(what));
      await client.send(request);
      assert.equal((await client.take(({ id }) => id === request.id)).errorCode, 0);
    } else if (verb === "sends")
      await client.send(what.startsWith("text ") ? what.slice(5) : this.withValues(examples[what] ?? JSON.parse(what)));
    else if (verb === "closes with") client.socket.close(Number(what));
    else if (verb === "loses its connection") client.socket.break();
    else if (verb === "gets") {
      const kindOf = ({ id, event, eventType, type, quorum }) => [id, event, eventType, type, quorum].join();
      this.compare(what, await client.take((frame) => kindOf(frame) === kindOf(examples[what])));
    } else {
      for (let ms = 0; ms <= PATIENCE_MS && !client.closedWith; ms += 100) await this.service.advance(100);
      this.compare(what, { ...client.closedWith });
    }
  }
}

for (const scenario of scenarios) {
  const player = new Player(scenario);
  player.settings = scenario.settings;
  for (const step of scenario.steps.filter((each) => !IS_ABOUT_BYTES.test(each)))
    await player.play(step).catch((error) => console.log(`${scenario.name}: '${step}': ${error.message}`));
  await player.service.stop();
}
