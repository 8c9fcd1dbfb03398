// SPDX-License-Identifier: Apache-2.0
/** The storage of a channel (protocol/channels.md#storage): a write takes effect as a whole or not at all. */
import { Refusal, utf8Length } from "../base/request-rules.js";

const KEYS_MAX = 500;
const IS_KEY = /^[ -~]{1,32}$/;

const bytesOf = (/** @type {Iterable<[string, any]>} */ items) =>
  [...items].reduce((sum, [key, { value }]) => sum + key.length + utf8Length(value), 0);

/** @param {{ key: string }[]} data */
const checkKeys = (data) => {
  const seen = new Set();
  for (const { key } of data) {
    if (!IS_KEY.test(key)) throw new Refusal(-12011, `key ${seen.size + 1} of this write must be 1 to 32 printable ASCII characters`);
    if (seen.has(key)) throw new Refusal(-12013, `the key '${key}' appears more than once`, { key });
    seen.add(key);
  }
};

export class Storage {
  /** @type {Map<string, { value: string, revision: number, updated: number, authorUid: string }>} */
  items = new Map();
  majorRevision = 0;

  view() {
    return { totalCount: this.items.size, majorRevision: this.majorRevision, metadata: Object.fromEntries(this.items) };
  }

  /** Refuses a write that is invalid regardless of what is stored. @param {any} request @param {number} bytesMax */
  static check({ op, data = [] }, bytesMax) {
    checkKeys(data);
    if (op !== "removeChannelMetadata") checkSize(data.map((/** @type {any} */ item) => [item.key, item]), bytesMax);
  }

  /**
   * @param {any} request
   * @param {{ userId: string, now: number, bytesMax: number }} context
   * @returns {any} the revision of each key that was written
   */
  write({ op, data, majorRevision = -1 }, { userId, now, bytesMax }) {
    const isRemoval = op === "removeChannelMetadata";
    const changes = data ?? [...this.items.keys()].map((key) => ({ key }));
    checkRevisions(this, { op, changes, majorRevision });
    const items = new Map(this.items);
    const stamp = { revision: this.majorRevision + 1, updated: now, authorUid: userId };
    for (const { key, value } of changes) isRemoval ? items.delete(key) : items.set(key, { value, ...stamp });
    if (items.size > this.items.size || bytesOf(items) > bytesOf(this.items)) checkSize([...items], bytesMax);
    if (isRemoval ? items.size < this.items.size : changes.length) this.majorRevision++;
    this.items = items;
    return Object.fromEntries(isRemoval ? [] : changes.map((/** @type {any} */ { key }) => [key, stamp]));
  }
}

/** @param {Storage} storage @param {{ op: string, changes: any[], majorRevision: number }} write */
const checkRevisions = (storage, { op, changes, majorRevision }) => {
  const isOutdated = majorRevision === 0 ? storage.items.size > 0 : majorRevision > 0 && majorRevision !== storage.majorRevision;
  if (isOutdated) throw new Refusal(-12014, `the channel's metadata has revision ${storage.majorRevision}, not ${majorRevision}`);
  for (const { key, revision = -1 } of changes) {
    const current = storage.items.get(key)?.revision ?? 0;
    if (!current && op === "updateChannelMetadata")
      throw new Refusal(-12014, `there is no key '${key}' to update`, { cause: "NO_SUCH_KEY", key });
    if (revision !== -1 && revision !== current)
      throw new Refusal(-12014, `the key '${key}' has revision ${current}, not ${revision}`, { key });
  }
};

/** @param {[string, any][]} items @param {number} bytesMax */
const checkSize = (items, bytesMax) => {
  const tooLarge = (/** @type {string} */ size) => new Refusal(-12012, `the channel's metadata would have ${size}`);
  const bytes = bytesOf(items);
  if (items.length > KEYS_MAX) throw tooLarge(`${items.length} keys, but the limit is ${KEYS_MAX}`);
  if (bytes > bytesMax) throw tooLarge(`${bytes} bytes, but limits.metadataBytes allows ${bytesMax}`);
};
