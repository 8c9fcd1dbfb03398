// SPDX-License-Identifier: Apache-2.0
/** The routes of `documentAt` with their usual troubles. A record's `text` consists of words that are typed only once. */

const TROUBLES = ["down", "unreachable", "slow", "timesOut", "refuses", "invalid", "signedOut", "redirects", "redirectsBack", "caches"];

const NORMALIZERS = {
  exact: (record) => record,
  reordered: (record) => Object.fromEntries(Object.entries(record).reverse()),
  trimmed: (record) => ({ ...record, text: record.text.trim() }),
  stamped: (record, now) => ({ ...record, updatedAt: now }),
};

export const wordsOf = (record) => record?.text.split(" ").filter(Boolean) ?? [];

const response = (status, text = "", version = null, redirected = false) => ({
  status, ok: status === 200, redirected, text: async () => text,
  headers: new Map([["Document-Version", version], ["Content-Type", version ? "application/json" : "text/plain"]]),
});

export class HttpBackend {
  /** The current trouble, if any. */
  trouble;
  /** When the latest slow request or response arrives. */
  slowUntil = 0;
  stored = new Set();
  /** The words of all saves that have left the browser. */
  sent = new Set();
  /** The words that their author has cancelled: in which editor, and whether a save with them had already begun. */
  #cancelled = new Map();
  #rows = new Map();
  /** By word, the editor in which it was typed. */
  #authors = new Map();

  constructor(world) {
    this.world = world;
    this.normalize = world.pick(Object.values(NORMALIZERS));
    this.namesSaves = world.chance(0.5);
    this.troubles = TROUBLES.filter(() => world.chance(0.5));
    this.#change();
  }

  #change() {
    const { world } = this;
    world.after(world.between(0, world.pick([5000, 20_000, 90_000])), () => {
      this.trouble = this.trouble || world.isCalm ? undefined : world.pick(this.troubles);
      world.trace(`the backend ${this.trouble ?? "works"}`);
      this.#change();
    });
  }

  newWord(editor) {
    const word = `w${this.#authors.size + 1}`;
    this.#authors.set(word, editor);
    return word;
  }

  /** `sources` lists who has written the row, or has made it look different. */
  row(id) {
    if (!this.#rows.has(id)) this.#rows.set(id, { record: { title: id, text: "" }, version: 1, token: 0, sources: [] });
    return this.#rows.get(id);
  }

  /** A job that takes no lock adds a word. */
  import(id) {
    const row = this.row(id);
    this.#write(row, { ...row.record, text: `${row.record.text} ${this.newWord()}` }, "an import");
  }

  /** A save that has begun may still store a cancelled word, and that editor's next edit removes it again, also after a reload. */
  cancel(word, editor, isBeingSaved) {
    this.#cancelled.set(word, { editor, isSent: isBeingSaved || this.sent.has(word) });
  }

  #write(row, record, source, saveId) {
    const words = wordsOf(record);
    const revived = words.filter((word) => this.#cancelled.get(word)?.isSent === false);
    if (revived.length) this.world.broken("noCancelledTextIsSaved", `${source} stores ${revived}`);
    const editors = [source, ...words.filter((word) => !this.stored.has(word)).map((word) => this.#authors.get(word))];
    const wasCancelled = (word) => this.#cancelled.has(word) && editors.includes(this.#cancelled.get(word).editor);
    const erased = wordsOf(row.record).filter((word) => !words.includes(word) && !wasCancelled(word));
    if (erased.length) this.world.broken("noStoredTextIsOverwritten", `${source} erases ${erased}`);
    for (const word of words) this.stored.add(word);
    row.record = this.normalize(record, this.world.now);
    row.version++;
    row.saveId = saveId;
    row.sources.push(source);
  }

  #serve(row, { method, headers, body }) {
    const ticket = headers.get("Lock-Ticket");
    const token = ticket ? JSON.parse(Buffer.from(ticket.split(".")[1], "base64url")).fencingToken : row.token;
    if (token < row.token || (method === "PUT" && Number(headers.get("Document-Version")) !== row.version)) return response(409);
    row.token = token;
    if (method === "PUT") this.#write(row, JSON.parse(body), headers.get("Editor"), headers.get("Save-Id"));
    const answer = response(200, JSON.stringify(row.record), `${row.version}`);
    if (this.namesSaves) answer.headers.set("Save-Id", row.saveId ?? "none");
    return answer;
  }

  #answer(row, request) {
    const { trouble } = this;
    const isSave = request.method === "PUT";
    if (trouble === "unreachable") return new TypeError("Failed to fetch");
    if (trouble === "down") return response(502);
    if (trouble === "signedOut") return response(401);
    if (trouble === "redirects") return response(200, "<h1>Sign in</h1>", null, true);
    if (trouble === "redirectsBack") {
      // A backend may answer a conflict with a redirect to the document, which then has a new version.
      if (isSave && this.world.chance(0.3)) this.import(row.record.title);
      return { ...this.#serve(row, { ...request, method: "GET" }), redirected: true };
    }
    if (trouble === "refuses" && isSave) return response(409, "closed");
    if (trouble === "invalid" && isSave) return response(422, "too long");
    if (trouble === "caches" && !isSave && row.cached) return row.sources.push("a cache"), row.cached;
    const answer = this.#serve(row, request);
    if (!isSave && answer.ok) row.cached = answer;
    return trouble === "timesOut" && isSave ? response(504) : answer;
  }

  /** As in a browser, a request that is aborted or lacks `keepalive` may never leave a page that is going away. */
  fetch(page, url, request) {
    const { world } = this;
    const delayMs = () => {
      const ms = world.between(1, this.trouble === "slow" ? 25_000 : 100);
      if (this.trouble === "slow") this.slowUntil = Math.max(this.slowUntil, world.now + ms);
      return ms;
    };
    return new Promise((resolve, reject) => {
      const { signal, keepalive, method, body } = request;
      const arrive = () => {
        const answer = this.#answer(this.row(url.split("/").at(-1)), request);
        world.trace(`${page.name} ${method} ${url} ${body?.slice(-60) ?? ""}: ${answer.status ?? answer}`);
        const settle = () => (answer instanceof Error || signal?.reason ? reject(signal?.reason ?? answer) : resolve(answer));
        world.after(delayMs(), () => page.run(settle));
      };
      world.after(1, () => {
        if (signal?.reason || (page.isDead && !keepalive)) return page.run(() => reject(signal.reason));
        if (body) for (const word of wordsOf(JSON.parse(body))) this.sent.add(word);
        world.after(delayMs(), arrive);
      });
    });
  }
}
