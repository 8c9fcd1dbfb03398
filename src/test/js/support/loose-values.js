// SPDX-License-Identifier: Apache-2.0
import { mulberry32 } from "./random.js";

const NAMES = ["channel", "lockName", "userId", "to", "owner", "key", "only"];
/** The only way not to set these is to leave them out. */
const NEVER_UNSET = ["data", "lockName", "ticket", "fencingToken", "owner"];
const DURATIONS = ["idleMs", "idleWarningMs", "saveAfterMs", "connectTimeoutMs", "requestTimeoutMs", "suspendAfterMs"];

/** An id as a database driver has it. */
class RecordId {
  #id;

  constructor(id) {
    this.#id = id;
  }

  toJSON() {
    return this.#id;
  }
}

/** Draws other forms of clean arguments. By the SDK's reference, each means the same as the clean one. */
export class LooseValues {
  constructor(seed) {
    this.random = mulberry32(seed);
  }

  pick(...values) {
    return values[Math.floor(this.random() * values.length)];
  }

  name(text) {
    const numbers = /^\d+$/.test(text) ? [Number(text), BigInt(text), new RecordId(Number(text))] : [];
    return this.pick(text, new RecordId(text), ...numbers);
  }

  options(clean) {
    const entries = Object.entries(clean ?? {}).filter(([name, value]) => value !== undefined || !NEVER_UNSET.includes(name));
    return clean && Object.fromEntries(entries.map(([name, value]) => [name, this.#option(name, value)]));
  }

  #option(name, value) {
    if (value === undefined) return this.pick(undefined, null);
    if (NAMES.includes(name)) return this.name(value);
    if (name === "lockNames") return value.map((each) => this.name(each));
    if (name === "data" || name === "storage") return value.map((item) => this.options(item));
    if (name === "takeOver") return this.options(value);
    if (name === "channelType") return value === "STREAM" ? this.pick(value, 2) : this.pick(value, 1, null);
    if (DURATIONS.includes(name) || name === "fencingToken") return this.pick(value, `${value}`, BigInt(value));
    return Number.isInteger(value) ? this.pick(value, BigInt(value)) : value;
  }

  /** Makes the calls of a client draw the form of their first argument. */
  client(rtm) {
    const wrap = (api, methods = Object.keys(api)) => {
      for (const method of methods) {
        const call = api[method];
        api[method] = (first, ...rest) => call(typeof first === "string" ? this.name(first) : this.options(first), ...rest);
      }
    };
    wrap(rtm.lock);
    wrap(rtm.storage);
    wrap(rtm, ["subscribe", "unsubscribe", "locks"]);
    return rtm;
  }
}
