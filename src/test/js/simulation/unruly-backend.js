// SPDX-License-Identifier: Apache-2.0
/** A backend that normalizes, delays, refuses and redirects at random, and the ways in which apps talk to it. @format */
import { sleep } from "../support/in-memory.js";

const mapText = (value, change) => {
  if (typeof value === "string") return change(value);
  return typeof value?.text === "string" ? { ...value, text: change(value.text) } : value;
};
const withFields = (value, fields) => (value?.constructor === Object ? { ...value, ...fields } : value);
const withIds = (rows, count) => rows.map((row, i) => ({ ...row, id: row.id > 0 ? row.id : 10 * count + i }));

/** Each gets the value and the number of writes so far. */
export const NORMALIZERS = {
  exact: (value) => value,
  trims: (value) => mapText(value, (text) => text.trim()),
  shouts: (value) => mapText(value, (text) => text.toUpperCase()),
  rewrites: (value) => mapText(value, (text) => `${text}.`.replace("w", "v")),
  reorders: (value) => (value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value),
  stamps: (value) => withFields(value, { at: Date.now() }),
  stampsInWords: (value) => withFields(NORMALIZERS.trims(value), { at: new Date(Date.now()).toISOString() }),
  counts: (value, count) => withFields(value, { title: `title ${count}` }),
  numbersRows: (value, count) => {
    if (Array.isArray(value)) return withIds(value, count);
    return Array.isArray(value?.rows) ? { ...value, rows: withIds(value.rows, count) } : value;
  },
  reverses: (value) => (Array.isArray(value?.rows) ? { ...value, rows: value.rows.map(({ id }) => ({ id: -id })).reverse() } : value),
  addsARow: (value, count) => withFields(value, { rows: [{ id: count, name: "added" }] }),
};

const VERSIONS = [(count) => count, (count) => count, (count) => `tag-${count}`, (count) => 2e9 + count, () => undefined];
const DELAYS_MS = [700, 700, 2500, 6000, 13_000, 33_000, 70_000];
const REFUSALS = [400, 403, 409, 412, 422, 422, 429, 503, 503];
/** These come after a save has been stored. */
const LOST_ANSWERS = ["answerIsLost", "isSentTwice", "redirects", "redirectsWithoutVersion", "moves", "omitsVersion"];
const TROUBLES = [...LOST_ANSWERS, "refuses", "refuses", "offline", "signIn", "redirectsToGet", "slow", "slowAnswer", "bumpsVersion"];

export class UnrulyBackend {
  #rows = new Map();

  /** @param {import("./unruly-editors.js").UnrulyApp} app */
  constructor(app) {
    this.app = app;
    this.normalize = app.pick([NORMALIZERS.exact, ...Object.values(NORMALIZERS)]);
    this.versionOf = app.pick(VERSIONS);
    this.skipsUnchanged = app.chance(0.3);
    this.troubles = [app.pick(TROUBLES), ...TROUBLES.filter(() => app.chance(0.15))];
    this.statuses = [app.pick(REFUSALS), app.pick(REFUSALS)];
    this.troubleRate = app.pick([0, 0.2, 0.5, 0.9]);
    this.troubleRateOfLoads = app.pick([0, 0, 0.1, 0.5]);
    this.delaysMs = DELAYS_MS;
    this.latencyMs = app.pick([0, 40, 400]);
  }

  row(name) {
    if (!this.#rows.has(name)) this.#rows.set(name, { value: this.app.firstValue(), count: 1, history: [] });
    return this.#rows.get(name);
  }

  store(name, value) {
    const row = this.row(name);
    const next = this.normalize(value, row.count);
    if (this.skipsUnchanged && JSON.stringify(next) === JSON.stringify(row.value)) return;
    row.history.push(row.value);
    Object.assign(row, { value: next, count: row.count + 1 });
  }

  /** A job that takes no lock changes the text or another field, restores an earlier value, or only increases the version. */
  import(name) {
    const { app } = this;
    const { value, history } = this.row(name);
    const changes = [mapText(value, (text) => `${text} imported`), withFields(value, { title: app.newWord() }), history.at(-1), value];
    this.store(name, app.pick(changes) ?? value);
  }

  /** Answers a save if it has a body, and otherwise a load. */
  async serve(name, body, version) {
    const { app } = this;
    const row = this.row(name);
    const isSave = body !== undefined;
    const trouble = app.chance(isSave ? this.troubleRate : this.troubleRateOfLoads) ? app.pick(this.troubles) : undefined;
    const wait = (isSlow) => (isSlow || this.latencyMs ? sleep(isSlow ? app.pick(this.delaysMs) : this.latencyMs) : undefined);
    await wait(trouble === "slow");
    if (trouble === "offline") throw new TypeError("Failed to fetch");
    if (trouble === "bumpsVersion") row.count++;

    const isStale = isSave && version !== undefined && `${version}` !== `${this.versionOf(row.count)}`;
    const isUnheard = ["refuses", "signIn", "redirectsToGet"].includes(trouble);
    if (isSave && !isStale && !isUnheard) this.store(name, body);
    const reply = { status: isStale ? 409 : 200, json: JSON.stringify(row.value), version: this.versionOf(row.count) };
    const differences = {
      refuses: { status: app.pick(this.statuses), json: '"refused"' },
      answerIsLost: { status: 504 },
      isSentTwice: isSave && { status: 409 },
      signIn: { status: 200, json: '"Sign in"', version: undefined, redirected: true },
      redirects: { redirected: true },
      redirectsToGet: { status: 200, redirected: true },
      redirectsWithoutVersion: { redirected: true, version: undefined },
      moves: { redirected: true, hasMoved: true },
      omitsVersion: { version: undefined },
    };
    await wait(trouble === "slowAnswer");
    app.countMicrotasks();
    return { ...reply, ...differences[trouble] };
  }

  /** Like a `Response`, without the microtasks of its streams. */
  responseOf(url, { status, json = "", version, redirected = false, hasMoved }) {
    const headers = new Map([
      ["Document-Version", version === undefined ? null : `${version}`],
      ["Content-Type", "application/json"],
    ]);
    // These IDs are different, but JavaScript reads them as the same number.
    let digits = 846_977;
    const text = json.replaceAll("847000", () => digits++);
    const body = { text: async () => text, json: async () => JSON.parse(json) };
    return { status, ok: status === 200, redirected, headers, url: `http://app${url}${hasMoved ? "/" : ""}`, ...body, clone: () => body };
  }

  fetch = async (url, { body, headers, keepalive, signal }) => {
    if (keepalive && this.app.chance(this.troubleRateOfLoads)) throw new TypeError("Failed to fetch");
    const isJson = headers.has("Content-Type");
    const served = this.serve(url.slice(1), isJson ? JSON.parse(body) : body, headers.get("Document-Version") ?? undefined);
    const aborted = new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
    return this.responseOf(url, await Promise.race([served, aborted]));
  };

  /** The result of an app's own `load` or `preview`. */
  async load(name) {
    const reply = await this.serve(name);
    if (reply.status !== 200) return this.#failure(name, reply);
    const result = { value: reply.json && JSON.parse(reply.json), version: reply.version };
    const mistakes = [undefined, null, result.value, { version: reply.version }, Object.create(result)];
    return this.app.misbehaves() ? this.app.pick(mistakes) : result;
  }

  /** The result of an app's own `save`. @param {"version" | "response" | "record"} returns */
  async save(name, value, version, returns) {
    const reply = await this.serve(name, JSON.parse(JSON.stringify(value ?? null)), version);
    if (returns === "response") return this.responseOf(`/${name}`, reply);
    if (reply.status === 409) return "conflict";
    if (reply.status !== 200) return this.#failure(name, reply);
    if (this.app.misbehaves()) return this.app.pick([undefined, null, false, { errors: [] }, { ok: false }, { success: false }, {}]);
    return returns === "record" ? { value: JSON.parse(reply.json), version: reply.version } : reply.version;
  }

  #failure(name, reply) {
    const { app } = this;
    const { status } = reply;
    if (app.chance(0.3)) return app.pick([this.responseOf(`/${name}`, reply), { ok: false, status }]);
    throw app.chance(0.1) ? undefined : Object.assign(new Error(`status ${status}`), { status });
  }
}
