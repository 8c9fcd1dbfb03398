// SPDX-License-Identifier: Apache-2.0
/** An app that uses only what 1.1.0 offered, with its backend and its user. The same program runs on the SDK of any release. @format */
import { DOC, sleep } from "../support/in-memory.js";
import { TabStorage } from "../support/page.js";

export const PAGE_GLOBALS = ["fetch", "console", "sessionStorage", "setTimeout"];

/** The first of each is the default. */
const CHOICES = {
  access: ["documentAt", "ownFunctions", "redirect", "response", "noVersions", "noLoad"],
  report: ["edit", "editInPlace", "touch", "isCurrent"],
  backend: ["exact", "trims", "stamps"],
  isRecord: [false, true],
  autosave: [true, true, false],
  manual: [false, true],
  hasValueOption: [false, true],
  hasKeepalive: [true, true, false],
  latencyMs: [20, 400, 3000],
};
const STEPS =
  "type type type type space undo pause pause down loseAnswers forbidden mistype revoke colleagueReads withLock reopen reload".split(" ");

/** Programs of 1.1.0 that 1.2.0 broke. */
export const REGRESSIONS = {
  keepaliveQuotaIsUsedUp: { hasKeepalive: false, steps: ["type"] },
  routeTrimsAndRedirects: { access: "redirect", backend: "trims", steps: ["type", "pause", "type", "pause", "type"] },
};

/** @param {() => number} random */
export function drawProgram(random) {
  const pick = (all) => all[Math.floor(random() * all.length)];
  return {
    ...Object.fromEntries(Object.entries(CHOICES).map(([name, all]) => [name, pick(all)])),
    steps: Array.from({ length: 10 }, () => pick(STEPS)),
  };
}

function createBackend({ backend, isRecord, latencyMs }) {
  const row = { value: isRecord ? { title: "Minutes", text: "First." } : "First.", version: 1, troubleUntil: 0 };
  const normalize = (value) => {
    if (backend === "exact") return value;
    return isRecord ? { ...value, text: value.text.trim(), ...(backend === "stamps" && { at: row.version }) } : value.trim();
  };
  row.serve = async (body, version) => {
    if (body) row.received = JSON.parse(body);
    await sleep(latencyMs / 2);
    const trouble = body && Date.now() < row.troubleUntil && row.trouble;
    let status = { down: 503, forbidden: 403 }[trouble] ?? (Number(version ?? row.version) === row.version ? 200 : 409);
    if (body?.includes("!")) status = 422;
    if (body && status === 200) Object.assign(row, { value: normalize(JSON.parse(body)), version: row.version + 1 });
    if (trouble === "loseAnswers") status = 504;
    const [json, headers] = [JSON.stringify(row.value), new Map([["Document-Version", `${row.version}`]])];
    await sleep(latencyMs / 2);
    return { status, ok: status === 200, headers, text: async () => json };
  };
  return row;
}

function ownAccess({ access }, row) {
  const versionOf = ({ headers }) => (access === "noVersions" ? undefined : Number(headers.get("Document-Version")));
  const load = () => row.serve().then(async (response) => ({ value: JSON.parse(await response.text()), version: versionOf(response) }));
  async function save(_, { value, version }) {
    const response = await row.serve(JSON.stringify(value), access === "redirect" ? undefined : version);
    if (access === "redirect") return { ...response, redirected: response.ok, headers: new Map() };
    if (access === "response" || ![200, 409].includes(response.status)) return response;
    return response.ok ? versionOf(response) : "conflict";
  }
  return { load: access === "noLoad" ? undefined : load, save };
}

/** Runs a program. Returns what its user has typed, what is stored in the end, and whether the editor showed her text at each keystroke. */
export async function runProgram({ LockService, newModules }, given) {
  const program = { ...Object.fromEntries(Object.entries(CHOICES).map(([name, [first]]) => [name, first])), ...given };
  const { access, report, isRecord, autosave, manual } = program;
  const service = new LockService({ fakeTimers: true });
  const [row, keepsText] = [createBackend(program), ["touch", "isCurrent"].includes(report)];
  const textOf = (value) => (isRecord ? value.text : value);
  let [typed, words, wasAlwaysShown] = [textOf(row.value), 0, true];
  let page, editor;

  function openPage(sessionStorage) {
    const mine = (page = { sessionStorage, rtm: service.client("alice") });
    const whileOpen = (promise) => new Promise((resolve) => promise.then((result) => page === mine && resolve(result)));
    mine.serve = (...request) => (page === mine ? whileOpen(row.serve(...request)) : new Promise(() => {}));
    const fetch = (_, { body, headers, keepalive }) =>
      keepalive && !program.hasKeepalive
        ? Promise.reject(new TypeError("Failed to fetch"))
        : mine.serve(body, headers.get("Document-Version"));
    mine.sdk = newModules({ fetch, sessionStorage, setTimeout, console: { warn() {}, error: console.error } })("handle.js");
    openEditor();
  }

  function openEditor() {
    const mine = (editor = { value: structuredClone(row.value), version: row.version });
    const { load, save, preview } = access === "documentAt" ? page.sdk.documentAt("/7", { json: true }) : ownAccess(program, page);
    const withTouch = {
      load: load && (async (grant) => ({ version: Object.assign(mine, await load(grant)).version })),
      save: (grant, data) => save(grant, { version: data?.version, value: mine.value }),
      isCurrent: report === "isCurrent" ? () => Number(mine.version) === row.version : undefined,
    };
    const value = program.hasValueOption ? mine.value : undefined;
    const options = keepsText ? withTouch : { load, save, preview, value };
    mine.handle = page.sdk.lockHandle(page.rtm, { ...DOC, ...options, autosave, manual, saveAfterMs: 1000 });
  }

  async function change(changeText) {
    const { handle } = editor;
    handle.acquire();
    for (let i = 0; i < 300 && !handle.state.editable; i++) await service.advance(200);
    const before = handle.state.value ?? editor.value;
    wasAlwaysShown &&= textOf(before).trim() === typed.trim();
    const text = changeText(textOf(before));
    typed = changeText(typed);
    editor.value = isRecord ? Object.assign(report === "editInPlace" ? before : { ...before }, { text }) : text;
    if (keepsText) handle.touch();
    else handle.edit(editor.value);
    if (!autosave) handle.save();
  }

  const disturb = (trouble) => () => Object.assign(row, { trouble, troubleUntil: Date.now() + 4000 });
  const ACTIONS = {
    type: (word = `w${++words} `) => change((text) => text + word),
    space: () => change((text) => `${text} `),
    async undo() {
      const before = typed;
      await change((text) => text.replace(/w\d+ *$/, ""));
      // Earlier releases save an edit that changes nothing. Without a pause, that would shift their later saves against the faults.
      if (typed === before) await ACTIONS.pause();
    },
    pause: () => service.advance(10_000),
    down: disturb("down"),
    loseAnswers: disturb("loseAnswers"),
    forbidden: disturb("forbidden"),
    async mistype() {
      await ACTIONS.type("!");
      await service.advance(5000);
      await change((text) => text.replace("!", ""));
      await service.advance(40_000);
    },
    revoke: () => service.revoke(DOC).catch(() => {}),
    colleagueReads: async () => (await service.login("bob")).lock.withLock({ ...DOC, create: true, takeOver: {} }, () => {}),
    withLock: () => void page.rtm.lock.withLock({ ...DOC, create: true }, () => {}).catch(() => {}),
    reopen: () => (editor.handle.update(null), openEditor()),
    async reload() {
      // The page dies during or after its last save. At a fixed time, it would be chance which SDK has sent the latest keystroke.
      const isSent = () => textOf(row.received ?? row.value).trim() === typed.trim();
      for (let i = 0; i < 100 && !isSent(); i++) await service.advance(200);
      const [{ rtm }, { handle }] = [page, editor];
      openPage(page.sessionStorage.copy());
      handle.update(null);
      rtm.lock.releaseLock(DOC).catch(() => {});
    },
  };

  try {
    openPage(new TabStorage());
    for (const step of program.steps) {
      await ACTIONS[step]();
      await service.advance(700);
    }
    await service.advance(70_000);
    return { typed: typed.trim(), stored: textOf(row.value).trim(), hasNewText: /w\d/.test(typed), wasAlwaysShown };
  } finally {
    await service.stop();
  }
}
