// SPDX-License-Identifier: Apache-2.0
/**
 * Records all that passes between the SDK and the rest of a page: calls in both directions, results, errors, and changed properties.
 * The socket, `fetch`, the storage and the console are called like any callback of the app, so their traffic is recorded in the same way.
 *
 * An object that has functions reaches the other side as a proxy, and becomes itself again when it returns. Plain data passes unchanged.
 * Objects are numbered, because React and Vue notice whether they get the same one again.
 * @format
 */

/** The globals of a page that are recorded. Timers and clocks show in the times of the other events. */
const RECORDED_GLOBALS = ["globalThis", "sessionStorage", "localStorage", "console", "fetch", "WebSocket"];
/** Nobody notices how often the SDK reads the storage. */
const UNRECORDED_CALLS = ["getItem", "key"];
/** Deep enough for `state.drafts[0].discard`. */
const SEARCH_DEPTH = 3;
const OTHER_SIDE = { sdk: "app", app: "sdk" };

const isObject = (value) => Object(value) === value;
const isPlain = (value) => Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value));

/** Calls no getter, because some of the SDK's getters have effects. */
const propertiesOf = (object) => Object.entries(Object.getOwnPropertyDescriptors(object));

function hasFunctions(value, depth = SEARCH_DEPTH) {
  if (typeof value === "function") return true;
  if (!depth || !isObject(value) || !isPlain(value)) return false;
  return propertiesOf(value).some(([, property]) => property.get || hasFunctions(property.value, depth - 1));
}

export class Recorder {
  lines = [];
  /** The virtual time. A simulation with a clock of its own replaces this. */
  now = () => Date.now();
  #numbers = new WeakMap();
  #objectCount = 0;
  /** By the original. */
  #proxies = new WeakMap();
  /** By the proxy: its original, and the side that made that. */
  #origins = new WeakMap();
  #signals = new WeakSet();

  /** Stack traces are left out, because they have the lines of the source files. */
  write = (line) => void this.lines.push(`${this.now()} ${line.replace(/\n +at .*/g, "")}`);

  /** An object or a function of the SDK, as the app gets it. */
  fromSdk(value, name) {
    return this.#pass(value, "sdk", name, true);
  }

  /** The globals of a page, as the SDK gets them. */
  globals(globals) {
    const present = RECORDED_GLOBALS.filter((name) => globals[name]);
    return { ...globals, ...Object.fromEntries(present.map((name) => [name, this.#pass(globals[name], "app", name, true)])) };
  }

  /** Returns the value as the other side gets it. */
  #pass(value, side, name, needsProxy = false) {
    if (!isObject(value)) return value;
    const origin = this.#origins.get(value);
    if (origin) return origin.side === side ? value : origin.original;
    if (this.#proxies.has(value)) return this.#proxies.get(value);
    if (value instanceof Promise) return this.#register(value, side, this.#follow(value, side, name));
    return needsProxy || hasFunctions(value) ? this.#register(value, side, this.#proxy(value, side, name)) : value;
  }

  #register(original, side, proxy) {
    this.#proxies.set(original, proxy);
    this.#origins.set(proxy, { original, side });
    return proxy;
  }

  /** Unhandled rejections are left to the tests, because the copy of a promise cannot tell whether its original has a handler. */
  #follow(promise, side, name) {
    const label = `${side}: ${name} #${this.#numberOf(promise)}`;
    const copy = promise.then(
      (value) => {
        this.write(`${label} resolves ${this.#describe(value)}`);
        return this.#pass(value, side, `${name}()`);
      },
      (error) => {
        this.write(`${label} rejects ${this.#describe(error)}`);
        throw error;
      },
    );
    copy.catch(() => {});
    return copy;
  }

  #call(side, name, args, run) {
    if (side === "app" && UNRECORDED_CALLS.includes(name)) return run(args);
    this.write(`${side}: ${name}(${args.map((each) => this.#describe(each)).join(", ")})`);
    try {
      const result = run(args.map((each) => this.#pass(each, OTHER_SIDE[side], `argument of ${name}`)));
      if (result !== undefined) this.write(`${side}: ${name} returns ${this.#describe(result)}`);
      return result;
    } catch (error) {
      this.write(`${side}: ${name} throws ${this.#describe(error)}`);
      throw error;
    }
  }

  /** The target is an empty substitute, because the proxy of a frozen object could not return proxies of its properties. */
  #proxy(original, side, name) {
    const outward = (value, key) => this.#pass(value, side, String(key));
    const inward = (value, key) => this.#pass(value, OTHER_SIDE[side], String(key));
    const lastRead = new Map();
    const emptyObject = Array.isArray(original) ? [] : {};
    const target = typeof original === "function" ? function () {}.bind() : emptyObject;
    const proxy = new Proxy(target, {
      apply: (_, self, args) => {
        const result = this.#call(side, name, args, (given) => Reflect.apply(original, this.#origins.get(self)?.original ?? self, given));
        return outward(result, name);
      },
      construct: (_, args, subclass) => {
        const create = (given) => Reflect.construct(original, given, subclass === proxy ? original : subclass);
        return this.#pass(this.#call(side, `new ${name}`, args, create), side, name, true);
      },
      get: (_, key) => {
        const value = original[key];
        if (key === "prototype" || key === "constructor") return value;
        const isLanguageMethod = typeof value === "function" && value === target[key];
        if (isLanguageMethod) return value;
        const isSdkData = side === "sdk" && typeof value !== "function";
        if (isSdkData && !Object.is(lastRead.get(key), value)) {
          lastRead.set(key, value);
          this.write(`sdk: ${name}.${String(key)} is ${this.#describe(value)}`);
        }
        return outward(value, key);
      },
      set: (_, key, value) => Reflect.set(original, key, inward(value, key)),
      has: (_, key) => key in original,
      ownKeys: () => Reflect.ownKeys(original),
      deleteProperty: (_, key) => Reflect.deleteProperty(original, key),
      defineProperty: (_, key, property) => Reflect.defineProperty(original, key, property),
      getPrototypeOf: () => Object.getPrototypeOf(original),
      getOwnPropertyDescriptor: (_, key) => {
        const property = Object.getOwnPropertyDescriptor(original, key);
        if (Array.isArray(original) && key === "length") return { ...property, writable: true };
        if (!property) return undefined;
        const access = property.get ? { get: () => proxy[key] } : { value: outward(property.value, key) };
        return { ...property, ...access, configurable: true };
      },
    });
    return proxy;
  }

  #numberOf(object) {
    if (!this.#numbers.has(object)) this.#numbers.set(object, ++this.#objectCount);
    return this.#numbers.get(object);
  }

  #describe(given, parents = []) {
    if (typeof given === "string") return JSON.stringify(given);
    if (!isObject(given)) return String(given);
    const value = this.#origins.get(given)?.original ?? given;
    const number = `#${this.#numberOf(value)}`;
    if (parents.includes(value)) return number;
    const describe = (part) => this.#describe(part, [...parents, value]);
    const fields = (properties) => properties.map(([key, { get, value }]) => `${key}: ${get ? "getter" : describe(value)}`).join(", ");
    if (value instanceof AbortSignal) this.#watch(value, number);
    if (value instanceof Error) {
      const properties = propertiesOf(value).filter(([key]) => key !== "stack" && key !== "message");
      return `${number} ${value.name} ${describe(value.message)} {${fields(properties)}}`;
    }
    if (value instanceof Date) return `${number} ${value.getTime()}`;
    if (ArrayBuffer.isView(value)) return `${number} ${Buffer.from(value.buffer, value.byteOffset, value.byteLength)}`;
    if (isPlain(value)) return `${number} {${fields(propertiesOf(value))}}`;
    return Symbol.iterator in value ? `${number} [${[...value].map(describe)}]` : number;
  }

  #watch(signal, number) {
    if (this.#signals.has(signal)) return;
    this.#signals.add(signal);
    signal.addEventListener("abort", () => this.write(`signal ${number} aborts ${this.#describe(signal.reason)}`));
  }
}
