// SPDX-License-Identifier: Apache-2.0
import { apiPath, get, lockPath, post, setToken } from "./api.js";
import { createCharts } from "./charts.js";
import { byId, setText, showGaps } from "./dom.js";
import { LockView } from "./lock-view.js";
import { blocksTable, NEAR_LIMIT_PERCENT, usersTable, UserView } from "./user-view.js";
import {
  actionsTable, attentionRows, attentionTable, channelsTable, hash, locksTable, moreButton, nodeRows, nodesTable, shardsTable,
  showHealth, showWebhooks,
} from "./views.js";

const REFRESH_MS = 2_000;
const PAGE_SIZE = 50;
const LIMIT_MAX = 500;
const USERS_SHOWN = 10;
const UNAUTHORIZED = 401;
const NOT_FOUND = 404;

const tables = {
  attention: attentionTable(),
  nearLimit: usersTable(byId("near-limit"), "Users near a limit", "No user is near a limit."),
  locks: locksTable(byId("locks")),
  channels: channelsTable(byId("channels"), run),
  users: usersTable(byId("users"), "Users who use the most", "No users."),
  blocks: blocksTable(byId("blocks")),
  nodes: nodesTable(drain, remove),
  shards: shardsTable(),
  actions: actionsTable(),
};
const charts = createCharts(byId("charts"));
const lockView = new LockView(byId("lock"), run);
const userView = new UserView(byId("user"), run);
const limits = { locks: PAGE_SIZE, channels: PAGE_SIZE };
const more = {};
for (const list of ["locks", "channels"]) {
  more[list] = moreButton(byId(list), () => {
    limits[list] = Math.min(LIMIT_MAX, limits[list] + 2 * PAGE_SIZE);
    refresh();
  });
}

let timer;
let lastRefresh = 0;
let lastReplyMs;

/** For each view, how many segments follow its name in the URL's hash. `#/channel/TYPE/CHANNEL`, for example, has two. */
const NAME_COUNTS = { "": 0, user: 1, channel: 2, lock: 3 };

/** Parses `#/lock/TYPE/CHANNEL/LOCK`, `#/channel/TYPE/CHANNEL` or `#/user/ID`. Any other address shows the overview, with a warning. */
function currentView() {
  try {
    const [kind, ...names] = location.hash.slice(2).split("/").map(decodeURIComponent);
    const [channelType, channel, lockName] = names;
    if (names.length === NAME_COUNTS[kind] && names.every(Boolean)) return { kind, channelType, channel, lockName, userId: names[0] };
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
  }
  return { kind: "", isInvalid: true };
}

/** Loads a lock and returns a function that shows it. */
async function loadLock({ channelType, channel, lockName }) {
  const lock = { channelType, channel, lockName };
  const reply = await get(lockPath(lock)).catch((error) => {
    if (error.status !== NOT_FOUND) throw error;
    return { ...lock, history: [], holds: [] };
  });
  return () => lockView.show(reply);
}

/** Loads a user and returns a function that shows the user. */
async function loadUser({ userId }) {
  const replies = await Promise.all([
    get(apiPath("users/{userId}", { userId })),
    get("locks", { contains: userId, held: true, limit: LIMIT_MAX }),
    get("channels", { writtenBy: userId, limit: PAGE_SIZE }),
  ]);
  return () => userView.show(...replies);
}

/** Loads the overview and returns a function that shows it. */
async function loadOverview({ kind, channelType, channel }) {
  const only = kind === "channel" ? { channelType, channel } : {};
  const contains = byId("contains").value;
  const order = byId("user-order").value;
  const byLimit = get("users", { limit: USERS_SHOWN });
  const [nodes, shards, locks, channels, actions, attention, activity, nearest, users, blocks] = await Promise.all([
    get("nodes"),
    get("shards"),
    get("locks", { ...only, contains, held: byId("held").checked, limit: limits.locks }),
    get("channels", { ...only, contains, limit: limits.channels }),
    get("actions"),
    get("attention"),
    get("activity"),
    byLimit,
    order === "limitPercent" ? byLimit : get("users", { sort: order, limit: USERS_SHOWN }),
    get("blocks", { limit: PAGE_SIZE }),
  ]);
  return () => {
    setText(byId("answering-node"), `seen by ${nodes.askedNode}`);
    showHealth(nodes, shards);
    tables.nodes.show(nodeRows(nodes), nodes);
    byId("attention-section").hidden = kind === "channel";
    tables.attention.show(attentionRows(attention), attention);
    showWebhooks(shards.shards);
    charts.show(activity);
    showGaps(byId("charts-gaps"), activity);
    const nearLimit = nearest.users.filter(({ limitPercent }) => limitPercent >= NEAR_LIMIT_PERCENT);
    tables.nearLimit.show(nearLimit);
    byId("near-limit").hidden = nearLimit.length === 0;
    tables.users.show(users.users, users);
    tables.blocks.show(blocks.blocks, blocks);
    byId("blocks-section").hidden = blocks.total === 0 && blocks.complete;
    setText(byId("blocks-title"), blocks.total > PAGE_SIZE ? `The latest ${PAGE_SIZE} of ${blocks.total} blocked users` : "Blocked users");
    tables.shards.show(shards.shards);
    tables.locks.show(locks.locks, locks);
    tables.channels.show(channels.channels, channels);
    tables.actions.show(actions.actions.slice(0, PAGE_SIZE), actions);
    more.locks.hidden = !locks.next || limits.locks === LIMIT_MAX;
    more.channels.hidden = !channels.next || limits.channels === LIMIT_MAX;
  };
}

/** Loads and shows the current view, and schedules the next refresh. Discards the result if another refresh has started meanwhile. */
async function refresh() {
  clearTimeout(timer);
  const thisRefresh = ++lastRefresh;
  const view = currentView();
  try {
    const show = await ({ lock: loadLock, user: loadUser }[view.kind] ?? loadOverview)(view);
    if (thisRefresh !== lastRefresh) return;
    show();
    showSections(view);
    showConnected();
  } catch (error) {
    if (thisRefresh !== lastRefresh) return;
    if (error.status === UNAUTHORIZED) return askForToken(error.message);
    showError(error);
  }
  timer = setTimeout(refresh, REFRESH_MS);
}

function showSections({ kind, channel, isInvalid = false }) {
  byId("overview").hidden = kind === "lock" || kind === "user";
  byId("lock").hidden = kind !== "lock";
  byId("user").hidden = kind !== "user";
  byId("only-channel").hidden = kind !== "channel";
  byId("wrong-address").hidden = !isInvalid;
  if (kind === "channel") setText(byId("only-channel").querySelector("b"), channel);
  document.documentElement.dataset.ready = kind;
}

function showConnected() {
  lastReplyMs = Date.now();
  document.body.classList.remove("stale");
  setText(byId("link"), "Up to date", "link");
}

function showError(error) {
  document.body.classList.add("stale");
  const age = lastReplyMs ? `The data is from ${new Date(lastReplyMs).toLocaleTimeString()}. ` : "";
  const reason = error.status === 0 ? "Cannot reach the node" : `The node refused the request: ${error.message}`;
  setText(byId("link"), `${reason}. ${age}Retrying …`, "link lost");
}

function notify(text) {
  setText(byId("status"), text);
  setTimeout(() => byId("status").textContent === text && setText(byId("status"), ""), 6_000);
}

/**
 * Asks for confirmation and resolves to the answer. A close event is ignored if the dialog is open, because the event of an earlier
 * confirmation can arrive after the dialog has been reopened. The dialog keeps the operator's name for the next time, but not the reason.
 */
function confirmed(title, text, verb, asks) {
  const dialog = byId("confirm");
  byId("explanation").hidden = !asks.why;
  byId("ban-field").hidden = !asks.ban;
  byId("ban").value = "0";
  byId("reason").value = "";
  setText(byId("confirm-title"), title);
  setText(byId("confirm-text"), text);
  setText(byId("confirm-yes"), verb);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.firstElementChild.onsubmit = () => resolve(true);
    byId("confirm-no").onclick = () => {
      resolve(false);
      dialog.close();
    };
    dialog.onclose = () => dialog.open || resolve(false);
  });
}

/** What the operator wrote in the dialog, without empty fields. */
function explanation() {
  const texts = { revokedBy: byId("revoked-by").value.trim(), reason: byId("reason").value.trim() };
  return Object.fromEntries(Object.entries(texts).filter(([, text]) => text));
}

/**
 * Asks the operator to confirm an action, posts it to the API, and shows the result.
 * @param {{ why?: boolean, ban?: boolean }} asks the fields that the dialog has
 */
async function run(title, text, verb, path, body = {}, asks = {}) {
  if (!(await confirmed(title, text, verb, asks))) return;
  try {
    const answers = { ...(asks.why && explanation()), ...(asks.ban && { banSeconds: Number(byId("ban").value) }) };
    const { disconnected } = await post(path, { ...body, ...answers });
    notify(`${verb}: ${disconnected === 0 ? "no session was found, so nothing changed. Revoke the lock instead" : "done"}`);
  } catch (error) {
    notify(`${verb}: ${error.message}`);
  }
  refresh();
}

function drain(node) {
  run(
    `Drain ${node}?`,
    "The node hands over its shards and disconnects its clients, which reconnect to other nodes. It serves no clients until it restarts.",
    "Drain",
    apiPath("nodes/{node}/drain", { node }),
  );
}

function remove(node) {
  run(
    `Remove ${node}?`,
    "Its replicas move to other nodes while it keeps serving clients. You can then shut it down for good. A restart cancels the removal.",
    "Remove",
    apiPath("nodes/{node}/remove", { node }),
  );
}

function askForToken(reason) {
  const dialog = byId("login");
  if (dialog.open) return;
  setText(byId("login-why"), sessionStorage.length ? reason : "");
  byId("login-why").hidden = !sessionStorage.length;
  setText(byId("link"), "The node requires a token", "link");
  dialog.showModal();
}

byId("login").addEventListener("close", () => {
  setToken(byId("token").value);
  byId("token").value = "";
  refresh();
});
byId("filter").addEventListener("submit", (event) => event.preventDefault());
byId("filter").addEventListener("input", refresh);
byId("user-order").addEventListener("change", refresh);
byId("user-form").addEventListener("submit", (event) => {
  event.preventDefault();
  location.hash = hash("user", byId("user-id").value);
});
addEventListener("hashchange", async () => {
  await refresh();
  byId(`${currentView().kind}-title`)?.focus();
  scrollTo(0, 0);
});
document.addEventListener("visibilitychange", () => (document.hidden ? clearTimeout(timer) : refresh()));
refresh();
