// SPDX-License-Identifier: Apache-2.0
/** The backend of protect-your-writes.md. A text is a list of characters, each of which is typed only once and never deleted. */

/** One document. It always checks fencing tokens, and versions if it has them. */
class Document {
  text = [];
  #version = 1;
  #token = 0;

  /** @param {boolean} isBlind its editor saves without loading, which overwrites on purpose */
  constructor(backend, name, hasVersions, isBlind) {
    Object.assign(this, { backend, name, hasVersions, isBlind });
  }

  /** From then on, former owners cannot save. A reader has no token. */
  open({ fencingToken = 0 } = {}) {
    this.#token = Math.max(this.#token, fencingToken);
    return { value: [...this.text], version: this.hasVersions ? this.#version : undefined };
  }

  /** @returns the next version, "conflict", or "refused" for a former owner */
  write(who, { fencingToken }, { value, version }) {
    const { world, wasStored } = this.backend;
    if (fencingToken < this.#token) return "refused";
    if (this.hasVersions && version !== this.#version) return "conflict";
    const overwritten = this.isBlind ? [] : this.text.filter((char) => !value.includes(char));
    if (overwritten.length) world.broken("noStoredTextIsOverwritten", `${who} erases ${overwritten} of ${this.name} under ${fencingToken}`);
    world.trace(`${who} stores [${value}] in ${this.name} under ${fencingToken}`);
    for (const char of value) wasStored.add(char);
    [this.text, this.#token] = [[...value], fencingToken];
    return ++this.#version;
  }

  /** A task reads the text. @returns what writes it back, with one more character */
  beginTask(who, grant) {
    const { value, version } = this.open(grant);
    return () => this.write(`a task of ${who}`, grant, { value: [...value, this.backend.newChar()], version });
  }
}

export class Backend {
  wasStored = new Set();
  /** The characters of drafts that their user has discarded. */
  discarded = new Set();
  #documents = new Map();
  #chars = 0;

  constructor(world) {
    this.world = world;
  }

  newChar() {
    return `#${++this.#chars}`;
  }

  documentOf({ channel, lockName }) {
    const name = `${channel} ${lockName}`;
    if (!this.#documents.has(name)) this.#documents.set(name, new Document(this, name, this.world.chance(0.5), false));
    return this.#documents.get(name);
  }

  /** For an editor that does not protect the text of others: it does not load, or it shares the lock and has no versions. */
  privateDocument() {
    return new Document(this, "a private document", false, true);
  }
}
