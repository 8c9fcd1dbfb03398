// SPDX-License-Identifier: Apache-2.0
/** The whole `<rtm-lock>` in a small imitation of the DOM, which has no events and no native fields. LockElementTest uses a browser. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RTM } from "../../main/js/rtm-locks.js";
import { LockService } from "../../main/js/testing/index.js";
import { ROUND_TRIP_MS, afterRoundTrip, distantSocket, roundTripsUntil } from "./support/distance.js";
import { TabStorage } from "./support/page.js";
import { sdkModules } from "./support/sdk-modules.js";

const LOCK = { channel: "documents", lockName: "7" };
const TOKEN = `e30.${Buffer.from('{"sub":"bob"}').toString("base64url")}.`;

// A page cannot have its own version of these, because a module of the SDK declares the same names.
Object.assign(globalThis, { addEventListener() {}, removeEventListener() {} });

/** Understands lists of selectors such as `form`, `input[name=a]`, `.CodeMirror` and `[token-url]`. Any other matches nothing. */
function matches({ localName, attributes }, selectors) {
  const own = [localName, `${localName}[name=${attributes.name}]`, `.${attributes.class}`];
  own.push(...Object.keys(attributes).map((name) => `[${name}]`));
  return selectors.split(",").some((selector) => own.includes(selector.trim()));
}

const descendantsOf = ({ children }) => children.flatMap((child) => [child, ...descendantsOf(child)]);

class Element {
  attributes = {};
  children = [];
  style = {};
  classList = { toggle() {} };
  ownerDocument = {};
  isConnected = true;

  getAttribute = (name) => this.attributes[name] ?? null;
  hasAttribute = (name) => name in this.attributes;
  setAttribute = (name, value) => void (this.attributes[name] = value);
  removeAttribute = (name) => void delete this.attributes[name];
  matches = (selectors) => matches(this, selectors);
  closest = (selectors) => (matches(this, selectors) ? this : (this.parentElement?.closest(selectors) ?? null));
  contains = (other) => other === this || descendantsOf(this).includes(other);
  querySelectorAll = (selectors) => descendantsOf(this).filter((each) => matches(each, selectors));
  querySelector = (selectors) => this.querySelectorAll(selectors)[0] ?? null;
  getRootNode = () => this.parentElement?.getRootNode() ?? this;
  getBoundingClientRect = () => ({ height: 0 });
  attachShadow = () => (this.shadowRoot = new Element());
  appendChild = (child) => (this.children.push(child), Object.assign(child, { parentElement: this }));
  append = (...children) => children.filter((child) => child instanceof Element).forEach(this.appendChild);
  replaceChildren = (...children) => ((this.children = []), this.append(...children));
  remove = () => void (this.parentElement.children = this.parentElement.children.filter((child) => child !== this));
  addEventListener = (type, listener) => type === "click" && (this.click = () => listener({ detail: 1 }));
  dispatchEvent = () => true;

  get lastElementChild() {
    return this.children.at(-1);
  }
}

class HTMLFormElement extends Element {
  localName = "form";

  get elements() {
    return [];
  }
}

/** Opens a page with an element around an empty form. With `WebSocket`, the user is far away. Without it or `rtm`, she is signed out. */
function openPage({ rtm, attributes, navigationType = "navigate", WebSocket, hasVersion }) {
  const loads = [];
  let onMutations;
  const createElement = (localName) => Object.assign(new Element(), { localName });
  const document = Object.assign(new Element(), { readyState: "interactive", baseURI: "https://app.example/edit", createElement });
  const globals = {
    globalThis: { document, HTMLElement: Element, WebSocket },
    WebSocket,
    document,
    Element,
    HTMLElement: Element,
    HTMLFormElement,
    HTMLInputElement: class {},
    HTMLTextAreaElement: class {},
    CustomEvent: Event,
    sessionStorage: new TabStorage(),
    location: { href: document.baseURI, pathname: "/edit", replace: (url) => loads.push(url) },
    performance: { now: () => performance.now(), getEntriesByType: () => [{ type: navigationType }] },
    console: { warn() {}, error: console.error },
    fetch: async () => (WebSocket ? afterRoundTrip(() => ({ ok: true, text: () => TOKEN })) : { ok: false, status: 403 }),
    MutationObserver: class {
      constructor(listener) {
        onMutations = listener;
      }
      observe() {}
      disconnect() {}
      takeRecords = () => [];
    },
    XMLHttpRequest: class {
      status = 200;
      response = document;
      open() {}
      setRequestHeader() {}
      send = () => (WebSocket ? setTimeout(() => this.onloadend(), ROUND_TRIP_MS) : this.onloadend());
    },
  };
  const load = sdkModules(Object.keys(globals))(globals);
  if (rtm) load("elements/page-client.js").setClient(rtm);
  const { RtmLockElement } = load("elements/lock-element.js");
  const host = Object.assign(document.appendChild(new RtmLockElement()), { localName: "rtm-lock", ownerDocument: document });
  host.attributes = { channel: LOCK.channel, name: LOCK.lockName, "token-url": "/lock-token", ...attributes };
  const form = host.appendChild(new HTMLFormElement());
  if (hasVersion) form.appendChild(Object.assign(new Element(), { localName: "input", attributes: { name: "lock_version", value: "1" } }));
  host.connectedCallback();
  return {
    host,
    form,
    loads,
    press: (name) => host.shadowRoot.querySelectorAll("button").find(({ attributes: { part } }) => part === `button ${name}`).click(),
    /** Reports a change of an attribute, or without one a change of the children. */
    notify: (target, attributeName = null) => onMutations([{ target, attributeName }]),
  };
}

function serviceIn(context) {
  const service = new LockService({ fakeTimers: true });
  context.after(service.stop);
  return service;
}

async function openPageOfAWaiter(service) {
  service.client("alice").lock.keepLock(LOCK, () => {});
  await service.advance(500);
  const page = openPage({ rtm: service.client("bob") });
  await service.advance(500);
  assert.equal(page.host.state, "waiting");
  return page;
}

/** @returns the editor's element, and a function that says whether the editor is read-only */
function addEditor({ form, notify }) {
  const options = new Map();
  const CodeMirror = { getValue: () => "", getOption: options.get.bind(options), setOption: options.set.bind(options), on() {} };
  const element = form.appendChild(Object.assign(new Element(), { attributes: { class: "CodeMirror" }, CodeMirror }));
  notify(form);
  return { element, isReadOnly: () => options.get("readOnly") };
}

test("removedChannel_makesTheFormReadOnly_untilTheUserTriesAgain", async (context) => {
  const service = serviceIn(context);
  const host = await service.login("host");
  const page = openPage({ rtm: service.client("alice") });
  await service.advance(500);
  await host.removeChannel(LOCK.channel);
  await service.advance(5000);
  await assert.rejects(page.host.ticket());
  assert.deepEqual([page.host.state, page.host.editable, (await host.lock.getLock(LOCK)).locks], ["error", false, []]);

  await page.press("retry");
  await service.advance(500);
  assert.equal(page.host.state, "editing");
});

test("loadTheLatestVersion_worksWhileTheUserIsSignedOut", async (context) => {
  const service = serviceIn(context);
  const { host, press, loads } = openPage({ navigationType: "back_forward", attributes: { src: "/form" } });
  await service.advance(500);
  assert.deepEqual([host.state, loads], ["stale", []]);

  await press("reload");

  assert.deepEqual(loads, ["https://app.example/edit"]);
});

for (const [name, attributes] of [["byDefault", {}], ["withLockOnEdit", { "lock-on-edit": "" }]])
  test(`elementThatAScriptMoves_keepsItsLock_${name}`, async (context) => {
    const service = serviceIn(context);
    const { host } = openPage({ rtm: service.client("alice"), attributes });
    await Promise.all([host.ticket(), service.advance(5000)]);
    service.client("bob").lock.keepLock(LOCK, () => {});
    await service.advance(500);
    assert.equal(host.state, "editing");

    host.disconnectedCallback();
    host.connectedCallback();
    await service.advance(5000);

    assert.equal(host.state, "editing");
  });

for (const [name, attributes] of [["byDefault", {}], ["withLockOnEdit", { "lock-on-edit": "" }]])
  test(`failOpen_doesNotTakeARefusedMoveForAnOutage_${name}`, async (context) => {
    const service = serviceIn(context);
    service.client("alice").lock.keepLock(LOCK, () => {});
    await service.advance(500);
    const { host, press } = openPage({ rtm: service.client("alice"), attributes: { "fail-open": "", ...attributes } });
    await service.advance(500);
    service.client("bob").lock.keepLock(LOCK, () => {}).takeOver({ noticeSeconds: 10 });
    await service.advance(500);

    // The service refuses to move a lock while somebody else is taking it over.
    await Promise.all([press("move-here"), service.advance(500)]);

    assert.deepEqual([host.state, host.editable], ["waiting", false]);
    await service.advance(15_000);
    assert.deepEqual([host.state, host.editable], ["waiting", false]);
  });

test("editorThatIsAddedToAWaitersForm_isLocked_despiteAFieldNamedMatches", async (context) => {
  const page = await openPageOfAWaiter(serviceIn(context));
  // A field hides the method of its form that has the same name.
  page.form.matches = new Element();

  assert.equal(addEditor(page).isReadOnly(), true);
});

test("editorThatIsIgnoredLater_isUnlocked", async (context) => {
  const page = await openPageOfAWaiter(serviceIn(context));
  const { element, isReadOnly } = addEditor(page);
  assert.equal(isReadOnly(), true);

  element.setAttribute("data-rtm-ignore", "");
  page.notify(element, "data-rtm-ignore");

  assert.equal(isReadOnly(), false);
});

const openDistantPage = (service, more) => openPage({ WebSocket: distantSocket(service), attributes: { url: "ws://one/rtm" }, ...more });

test("distantUser_editsThreeRoundTripsAfterTheScript_andAsksForAFreshTicket", async (context) => {
  const service = serviceIn(context);
  const { host } = openDistantPage(service);
  assert.deepEqual(await roundTripsUntil(service, () => host.state === "editing"), [3]);

  let ticket;
  host.ticket().then((given) => (ticket = given));
  assert.deepEqual(await roundTripsUntil(service, () => ticket), [1]);
});

test("distantUser_seesATakenFormTwoRoundTripsAfterTheScript", async (context) => {
  const service = serviceIn(context);
  await service.client("alice").lock.acquireLock({ ...LOCK, create: true });
  const { host } = openDistantPage(service);
  assert.deepEqual(await roundTripsUntil(service, () => host.state === "waiting"), [2]);
});

for (const hasVersion of [true, false]) {
  test(`handOver_${hasVersion ? "unchangedFormIsEditable" : "formWithoutAVersionReloads"}_afterFewRoundTrips`, async (context) => {
    const service = serviceIn(context);
    const alice = new RTM({ url: "ws://one/rtm", userId: "alice", WebSocket: distantSocket(service) });
    await Promise.all([alice.lock.acquireLock({ ...LOCK, create: true }), service.advance(1000)]);
    const { host, loads } = openDistantPage(service, { hasVersion });
    await service.advance(18_000);
    assert.equal(host.state, "waiting");

    alice.lock.releaseLock(LOCK);
    const counts = await roundTripsUntil(service, () => host.state === "editing", () => loads.length);
    assert.deepEqual(counts, hasVersion ? [2, Infinity] : [Infinity, 1]);
  });
}
