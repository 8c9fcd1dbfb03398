// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the same random requests to the service in memory and to a node, and compares all frames after each. Prints the first difference,
 * and what was never sent or seen.
 *
 * The argument is a file with `url` (a node with one shard and no rate limits), its `settings`, the first `seed`, the number of `rounds`,
 * and the `fields` of all requests, such as "acquireLock.takeOver.reason". Each round has a seed, a channel and users of its own.
 * With `checksCoverage`, the run also fails if a field was never sent or an event never seen.
 * With the node's `secret`, each user has random rights.
 */
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { LockService } from "../../../main/js/testing/index.js";
import { RandomRequests, USERS } from "./random-requests.mjs";
import { ALLOWED_PROBE, ODD_CHANNEL, randomRules } from "./random-rules.mjs";

const { url, settings, seed, rounds, fields, checksCoverage, secret } = JSON.parse(readFileSync(process.argv[2], "utf8"));
const STEPS_PER_ROUND = 100;
/** Values that differ from run to run: only their type is compared. */
const IS_VOLATILE = /^(timestamp|since|updated|waitedMs|sessionId|resumeToken|node|ticket)$/;
const IS_TOKEN = /^(fencing|previous)Token$/;
/** Times that run down are compared in units that are longer than a round. */
const IS_COUNTDOWN = /^(expiresInMs|endsInMs|keptMs)$/;
const COUNTDOWN_UNIT_MS = 100_000;
/** The clock decides when these are sent, and how many. The scenarios of asyncapi.yaml compare them. */
const TIMED_EVENTS = ["heartbeat", "QUEUE", "WAITING", "LOCK_WANTED"];
/** Without these the requests were too tame. */
const WANTED_EVENTS = ["DEADLOCK", "LOCK_ENDING", "LOCK_KEPT", "LOCK_LOST"];
/** The ids of the requests that only observe. */
const FIRST_PROBE_ID = 1_000_000;
/** How long to wait for a ticket or a snapshot that the service in memory has given. */
const LATE_MS_MAX = 10_000;

const FORBIDDEN = [-14010, -12020];
const OPERATIONS_WITH_RIGHTS = fields.filter((field) => /^(?!unsubscribe)\w+\.channel$/.test(field)).map((field) => field.split(".")[0]);

const missing = new Set(
  secret ? OPERATIONS_WITH_RIGHTS.flatMap((op) => [`${op} forbidden`, `${op} allowed`]) : [...fields, ...WANTED_EVENTS],
);

function loginToken(sub, allow) {
  const parts = [{ alg: "HS256" }, { sub, allow, exp: Math.floor(Date.now() / 1000) + 3600 }];
  const content = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${content}.${createHmac("sha256", secret).update(content).digest("base64url")}`;
}

/** One session after another of a user. */
class Client {
  frames = [];
  #waits = new Map();
  /** The ids of the requests for a ticket that may be held back until a later step. */
  #ticketIds = new Set();
  /** The replies to them in this step. A node has to sign them first, so they have no place in the order of the other frames. */
  tickets = [];
  ticketCount = 0;
  /** The resume token of the last login reply, and the token or the session key that this login used. */
  #resumeTokens = {};

  constructor(side, userId) {
    Object.assign(this, { side, userId });
  }

  /** Sends a request, and waits for its reply if that cannot be told from the order of frames. */
  async perform(request) {
    const needsToken = secret && ["login", "renewToken"].includes(request.op);
    if (needsToken) request = { ...request, token: loginToken(this.userId, this.side.allow[this.userId] ?? ["*=*"]) };
    if (request.op === "login") return this.#login({ ...request, userId: this.userId });
    if (request.op === "close") return this.#close(request.code);
    if (request.afterAcquire) {
      this.#ticketIds.add(request.id);
      return this.#send(request, this.socket);
    }
    // To sign or verify a ticket takes a moment, so these replies may come after later ones.
    if (!["logout", "getTicket", "renewToken"].includes(request.op) && !request.ticket) return this.#send(request, this.socket);
    const { ticket } = await this.ask(request);
    this.side.ticket = ticket ?? this.side.ticket;
    if (request.op !== "logout") return;
    this.socket = undefined;
    this.#resumeTokens = {};
  }

  ask(request, socket = this.socket) {
    return new Promise((resolve) => {
      this.#waits.set(request.id, resolve);
      this.#send(request, socket);
    });
  }

  #send(request, socket) {
    const { tokens, ticket } = this.side;
    const made = { fencingToken: (number) => tokens[number], ticket: () => ticket, resumeToken: (which) => this.#resumeTokens[which] };
    if (request.id < FIRST_PROBE_ID) noteSent(request.op, request);
    socket.send(JSON.stringify(request, (key, value) => (key in made ? made[key](value) : value)));
  }

  #onFrame(frame) {
    this.#waits.get(frame.id)?.(frame);
    if (this.#ticketIds.has(frame.id)) this.tickets.push(frame);
    else if (!TIMED_EVENTS.includes(frame.type ?? frame.eventType ?? frame.event)) this.frames.push(frame);
    missing.delete(frame.type);
  }

  /** Waits for so many replies with tickets, and appends them to the frames. */
  async collectTickets(count) {
    const endsAt = Date.now() + LATE_MS_MAX;
    while (this.tickets.length < count && Date.now() < endsAt) await sleep(1);
    this.ticketCount = this.tickets.length;
    this.frames.push(...this.tickets.splice(0).sort((a, b) => a.id - b.id));
  }

  /** A node reads the snapshots of a removed channel in a request of its own, so they may come after the reply to a probe. */
  async collectSnapshots(count) {
    const snapshots = () => this.frames.filter(({ eventType }) => eventType === "SNAPSHOT");
    const endsAt = Date.now() + LATE_MS_MAX;
    while (snapshots().length < count && Date.now() < endsAt) await sleep(1);
    this.snapshotCount = snapshots().length;
    this.frames.sort((a, b) => (a.id >= FIRST_PROBE_ID) - (b.id >= FIRST_PROBE_ID));
  }

  /** On a new connection. The former one stays if the login is refused. */
  async #login(request) {
    const socket = new this.side.WebSocket(url, "rtm-locks.v1");
    socket.onmessage = ({ data }) => this.#onFrame(JSON.parse(data));
    await new Promise((resolve) => (socket.onopen = resolve));
    const usedKey = request.resumeToken === "used" ? this.#resumeTokens.key : undefined;
    const sessionKey = usedKey ?? (request.sessionKey && `key-${request.id}`);
    const reply = await this.ask({ ...request, sessionKey }, socket);
    if (reply.errorCode) return socket.close();
    const key = reply.resumed ? usedKey : sessionKey;
    const used = reply.resumed ? this.#resumeTokens[request.resumeToken] : reply.resumeToken;
    this.#resumeTokens = { latest: reply.resumeToken, ...(key ? { key } : { used }) };
    this.socket = socket;
    if (reply.resumed) return;
    this.beacon = { channel: `${this.side.channel}-${request.id}`, lockName: "online" };
    await this.ask({ id: this.side.nextProbeId(), op: "acquireLock", ...this.beacon, create: true });
    this.#forgetProbes();
  }

  #forgetProbes() {
    this.frames = this.frames.filter(({ id }) => !(id >= FIRST_PROBE_ID));
  }

  /** A shard hears of a close later than the client, and then shows it at the lock that the session has for this purpose. */
  async #close(code) {
    const { observer } = this.side;
    this.socket.close(code);
    this.socket = undefined;
    const isOnline = async () => (await observer.ask({ id: this.side.nextProbeId(), op: "getLock", ...this.beacon })).locks[0]?.ownerOnline;
    while (await isOnline());
    observer.#forgetProbes();
  }
}

/** The node, or the service in memory. */
class Side {
  /** Each fencing token, in the order of the grants. */
  tokens = [0];
  /** The latest one. */
  ticket = "";
  #probeId = FIRST_PROBE_ID;

  constructor(WebSocket, channel, users, allow) {
    Object.assign(this, { WebSocket, channel, allow });
    this.observer = new Client(this, `observer-${channel}`);
    this.clients = [...users.map((userId) => new Client(this, userId)), this.observer];
  }

  nextProbeId() {
    return this.#probeId++;
  }

  /**
   * The frames of each client since the last call, when the shard has answered all of them: first `sender`, who may be overtaken.
   * @param {Side} [model] has done this step already, and shows which tickets are no longer held back
   */
  async collect(sender, model, op) {
    const read = (client) => (client === this.observer ? { op: "getLock", withQueue: true } : { op: "getChannelMetadata" });
    const probeOf = (client) => (this.allow[client.userId] ? ALLOWED_PROBE : read(client));
    const look = (client) => client.socket && client.ask({ id: this.nextProbeId(), channel: this.channel, ...probeOf(client) });
    await look(sender);
    await Promise.all(this.clients.filter((client) => client !== sender).map(look));
    if (op === "removeChannel")
      await Promise.all(this.clients.map((client, i) => client.collectSnapshots(model?.clients[i].snapshotCount ?? 0)));
    await Promise.all(this.clients.map((client, i) => client.collectTickets(model?.clients[i].ticketCount ?? 0)));
    const lists = this.clients.map(({ frames }) => frames.splice(0));
    this.#noteTokens(lists);
    return lists.map((frames) => frames.map((frame) => JSON.stringify(this.#comparable(frame))));
  }

  /** Requests and comparisons name the tokens by their numbers. */
  #noteTokens(frames) {
    const seen = new Set(this.#tokensIn(frames));
    this.tokens.push(...[...seen].filter((token) => !this.tokens.includes(token)).sort((a, b) => a - b));
  }

  /** Tokens of different channels have no order, so only those of the round's channel count. */
  #tokensIn(value) {
    if (!value || typeof value !== "object" || this.#isElsewhere(value)) return [];
    return [value.fencingToken ?? 0, ...Object.values(value).flatMap((each) => this.#tokensIn(each))];
  }

  #isElsewhere({ channel = this.channel, channelType = "MESSAGE" }) {
    return channel !== this.channel || channelType !== "MESSAGE";
  }

  #comparable(value, key) {
    if (IS_VOLATILE.test(key) || (key === "id" && value >= FIRST_PROBE_ID)) return typeof value;
    if (IS_COUNTDOWN.test(key)) return Math.ceil(value / COUNTDOWN_UNIT_MS);
    if (IS_TOKEN.test(key)) return this.tokens.indexOf(value);
    if (typeof value === "string") return value.replace(/\d{15,}/g, "N");
    if (Array.isArray(value)) return value.map((each) => this.#comparable(each));
    if (!value || typeof value !== "object") return value;
    const names = Object.keys(value).filter((name) => !IS_TOKEN.test(name) || !this.#isElsewhere(value));
    return Object.fromEntries(names.sort().map((name) => [name, this.#comparable(value[name], name)]));
  }
}

const noteSent = (path, value) => {
  missing.delete(path);
  for (const each of [value].flat())
    if (each && typeof each === "object") for (const [name, inner] of Object.entries(each)) noteSent(`${path}.${name}`, inner);
};

/** @returns the first difference, with the requests that led to it */
const playRound = async (roundSeed) => {
  const channel = `${secret ? ODD_CHANNEL : "round"}-${roundSeed}-${Date.now().toString(36)}`;
  const users = USERS.map((name) => `${name}-${channel.slice(-5)}`);
  const random = new RandomRequests(roundSeed, channel, users);
  const allow = secret ? Object.fromEntries(users.map((user) => [user, randomRules(random)])) : {};
  const service = new LockService({ settings, allow });
  const sides = [service.WebSocket, globalThis.WebSocket].map((WebSocket) => new Side(WebSocket, channel, users, allow));
  const sent = [];

  const step = async (who, request) => {
    sent.push({ who, request });
    const play = async (side, model) => {
      await side.clients[who].perform(request);
      return side.collect(side.clients[who], model, request.op);
    };
    const memory = await play(sides[0]);
    const node = await play(sides[1], sides[0]);
    const reply = node[who].map((frame) => JSON.parse(frame)).find(({ id }) => id === request.id);
    if (reply) missing.delete(`${request.op} ${FORBIDDEN.includes(reply.errorCode) ? "forbidden" : "allowed"}`);
    const other = memory.findIndex((frames, i) => frames.join() !== node[i].join());
    if (other < 0) return undefined;
    const story = sent.map((each) => `${each.who}: ${JSON.stringify(each.request)}`);
    story.unshift(`seed ${roundSeed}, rights ${JSON.stringify(allow)}`);
    return [...story, `client ${other} in memory:`, ...memory[other], "from the node:", ...node[other]].join("\n");
  };

  const draw = (who, id) => {
    const own = sent.filter((each) => each.who === who && each.request.channel).map(({ request }) => request);
    if (!sides[0].clients[who].socket) return { id, ...random.next({}, "login") };
    if (own.length && !random.below(40)) return random.pick(own.slice(-3));
    const acquireIds = own.filter(({ op }) => op === "acquireLock").map((request) => request.id);
    return { id, ...random.next({ tokenCount: sides[0].tokens.length, acquireIds }) };
  };

  const observer = users.length;
  let difference = await step(observer, { id: 1, op: "login" });
  difference ??= await step(observer, { id: 2, op: "subscribe", channel, withStorage: true });
  for (let id = 3; id < STEPS_PER_ROUND + 3 && !difference; id++) {
    const who = random.below(users.length);
    difference = await step(who, draw(who, id));
  }
  for (const { socket } of sides[1].clients) socket?.close(1000);
  await service.stop();
  return difference;
};

let difference;
for (let round = 0; round < rounds && !difference; round++) difference = await playRound(seed + round);
const failure = difference ?? (checksCoverage && missing.size ? `never sent or seen: ${[...missing].join(", ")}` : "");
process.stdout.write(failure, () => process.exit(failure ? 1 : 0));
