// SPDX-License-Identifier: Apache-2.0
import { apiPath } from "./api.js";
import { byId, duration, el, setText, Table, time } from "./dom.js";

export const link = (text, href) => ({ node: el("a", { href }, text) });
export const hash = (...parts) => `#/${parts.map(encodeURIComponent).join("/")}`;
const place = ({ channelType, channel, lockName = "" }) => JSON.stringify([channelType, channel, lockName]);
const channelColumn = { label: "Channel", node: ({ channelType, channel }) => link(channel, hash("channel", channelType, channel)) };
const type = { label: "Type", text: ({ channelType }) => channelType };

export const ownerText = ({ owner, ownerOnline, holderCount = 1 }) => {
  const others = holderCount > 1 ? ` and ${holderCount - 1} more` : "";
  return owner === "" ? ["free", "quiet"] : ownerOnline ? [owner + others, "good"] : [`${owner} (offline)${others}`, "away"];
};

const LOCK_COLUMNS = [
  { label: "Lock", node: ({ channelType, channel, lockName }) => link(lockName, hash("lock", channelType, channel, lockName)) },
  channelColumn,
  type,
  { label: "Owner", text: ownerText },
  { label: "For", number: true, text: ({ owner, since }) => (owner ? duration(Date.now() - since) : "") },
  { label: "Waiting", number: true, text: ({ waiters }) => [waiters, waiters ? "away" : "quiet"] },
];

export function locksTable(parent) {
  return new Table(parent, "Locks", LOCK_COLUMNS, place, "No matching locks.");
}

/** A lock needs attention once it has been held for this long. */
const LONG_HOLD_MS = 60_000;

/** A queue needs attention from this length on. If fewer waiters wait for a long time, the lock is listed as a long hold anyway. */
const LONG_QUEUE_WAITERS = 5;

export function attentionTable() {
  const columns = [{ label: "Why", text: ({ why }) => why }, ...LOCK_COLUMNS];
  return new Table(byId("attention"), "Locks that need attention", columns, place, "No deadlocks, long queues or long holds.");
}

/** The locks that need attention, each once, the most urgent first. */
export function attentionRows({ deadlocks, queues, holds }) {
  const rows = [
    ...deadlocks.map((lock) => ({ ...lock, why: ["deadlock", "bad"] })),
    ...queues.filter(({ waiters }) => waiters >= LONG_QUEUE_WAITERS).map((lock) => ({ ...lock, why: ["long queue", "away"] })),
    ...holds.filter(({ since }) => Date.now() - since >= LONG_HOLD_MS).map((lock) => ({ ...lock, why: "long hold" })),
  ];
  return rows.filter((row, i) => rows.findIndex((other) => place(other) === place(row)) === i);
}

/** A webhook is reported as behind from this delay on. A shorter delay is normal after a retry or a change of leader. */
const WEBHOOK_BEHIND_MS = 10_000;

/** @param {{ webhookBacklog: number, webhookDelayMs: number }[]} shards */
export function showWebhooks(shards) {
  const delayMs = Math.max(0, ...shards.map(({ webhookDelayMs }) => webhookDelayMs));
  const backlog = shards.reduce((sum, { webhookBacklog }) => sum + webhookBacklog, 0);
  const text = `A webhook is ${duration(delayMs)} behind. Undelivered events: ${backlog}. The log event webhook-failed says why.`;
  setText(byId("webhook-behind"), text);
  byId("webhook-behind").hidden = delayMs < WEBHOOK_BEHIND_MS;
}

/** @param run asks for confirmation and sends a request */
export function channelsTable(parent, run) {
  const deleteStorage = (key) => {
    const text = "All its keys are deleted, whoever wrote them. Subscribers are told. The locks of the channel stay.";
    run(`Delete the storage of ${key.channel}?`, text, "Delete", apiPath("channels/{channelType}/{channel}/delete-storage", key));
  };
  const deleteButton = (key) => {
    const label = `Delete storage of ${key.channel}`;
    const node = el("button.small.danger", { onclick: () => deleteStorage(key), "aria-label": label }, "Delete storage …");
    return { node, update: ({ storageKeys }) => (node.hidden = !storageKeys) };
  };
  return new Table(
    parent,
    "Channels",
    [
      channelColumn,
      type,
      { label: "Locks", number: true, text: ({ locks }) => locks },
      { label: "Held", number: true, text: ({ held }) => held },
      { label: "Waiting", number: true, text: ({ waiters }) => waiters },
      { label: "Keys", number: true, text: ({ storageKeys = "" }) => storageKeys },
      { label: "", node: deleteButton },
    ],
    place,
    "No matching channels.",
  );
}

const problemText = ({ reason, forMs }) => `${reason} (for ${duration(forMs)} so far)`;

/**
 * The nodes, sorted by name. Each row has `complete`, which says whether the location of every replica is known.
 *
 * @param {{ nodes: object[], complete: boolean }} reply
 */
export const nodeRows = ({ nodes, complete }) =>
  nodes.map((node) => ({ ...node, complete })).sort((one, other) => one.node.localeCompare(other.node));

/** The text and CSS class for a node's state. Nodes of earlier releases do not report `problems`. */
function nodeState({ answers, ready, status, why, problems: all = [], leaving, shards = [], complete }) {
  if (leaving && !complete) return ["leaving", "away"];
  if (leaving) return [shards.length ? `leaving: ${shards.length} replicas left to move` : "no replicas left: safe to stop", "away"];
  if (!answers) return [`no answer: ${why}`, "bad"];
  if (!ready) return [`not ready: ${all.length ? all.map(problemText).join("; ") : why}`, "bad"];
  if (status === "limited") return [`limited: ${all.map(problemText).join("; ")}`, "away"];
  return all.some(({ condition }) => condition === "disk_slow") ? ["ready, but its disk is slow", "away"] : ["ready", "good"];
}

const isFullyReady = ({ ready, status }) => ready && status !== "limited";

/** A node's state without durations, which would change at each refresh and make a screen reader announce the text again. */
const steadyState = (node) => {
  const reason = node.problems?.[0]?.condition === "grants_held" ? "granting no locks for now" : node.problems?.[0]?.reason;
  return reason && !node.leaving ? `${node.status}: ${reason}` : nodeState(node)[0];
};

export function nodesTable(drain, remove) {
  const button = (verb, onclick, isDisabled) => ({ node }) => {
    const element = el("button.small.danger", { onclick: () => onclick(node), "aria-label": `${verb} ${node}` }, `${verb} …`);
    return { node: element, update: (entry) => (element.disabled = isDisabled(entry)) };
  };
  return new Table(
    byId("nodes"),
    "Nodes",
    [
      { label: "Node", text: ({ node }) => node },
      { label: "State", text: nodeState },
      { label: "Leads", number: true, text: ({ leads = "" }) => leads },
      { label: "Replicas", number: true, text: ({ replicas = "" }) => replicas },
      { label: "Connections", number: true, text: ({ connections = "" }) => connections },
      { label: "Over HTTP", number: true, text: ({ httpConnections = "" }) => httpConnections },
      { label: "Clients, management", text: ({ clientsUrl = "", managementUrl = "" }) => `${clientsUrl} ${managementUrl}`.trim() },
      { label: "", node: button("Drain", drain, ({ answers, why }) => !answers || why === "draining") },
      { label: "", node: button("Remove", remove, ({ leaving }) => leaving) },
    ],
    ({ node, address }) => `${node} ${address}`,
    "No nodes.",
  );
}

const replica = ({ node, votes, lag }) => `${node}${votes ? "" : " (does not vote)"}${lag > LAG_MAX ? `, ${lag} entries behind` : ""}`;

const REPLICAS = 3;
/**
 * A replica is reported as behind if it lags by more log entries than this. A smaller lag is normal, because the nodes are not queried at
 * the same moment.
 */
const LAG_MAX = 1_000;

export function shardsTable() {
  return new Table(
    byId("shards"),
    "Shards",
    [
      { label: "Shard", text: ({ shard }) => shard },
      { label: "Leader", text: ({ leader }) => (leader ? leader : ["none", "bad"]) },
      { label: "Term", number: true, text: ({ term }) => term },
      { label: "Channels", number: true, text: ({ leader, channels }) => (leader ? channels : "unknown") },
      { label: "Sessions", number: true, text: ({ leader, sessions }) => (leader ? sessions : "unknown") },
      { label: "Replicas", text: ({ replicas }) => replicas.map(replica).join(" · ") },
    ],
    ({ shard }) => shard,
    "No shards.",
  );
}

export function actionsTable() {
  return new Table(
    byId("actions"),
    "Operator actions",
    [
      { label: "When", text: ({ timestamp }) => time(timestamp) },
      { label: "What", text: ({ action }) => action },
      { label: "To", text: ({ target }) => target },
      { label: "Reason", text: ({ reason = "" }) => reason },
      { label: "Result", text: ({ result }) => [result, result === "done" ? "good" : "bad"] },
      { label: "By", text: ({ revokedBy, who, from, node }) => `${revokedBy ? `${revokedBy}, ` : ""}${who} from ${from}, at ${node}` },
    ],
    ({ timestamp, node, action, target }) => `${timestamp} ${node} ${action} ${target}`,
    "No actions since the nodes started.",
  );
}

/** The conditions of a ready node that need an operator. */
const WARNINGS = ["disk_slow", "other_cluster"];

/** The problems of the cluster, the worst first. */
function problems(nodes, shards) {
  const withoutLeader = shards.shards.filter(({ leader }) => leader === "").length;
  const replicas = shards.shards.flatMap(({ replicas: all }) => all);
  const thin = shards.shards.filter(({ replicas: all }) => all.length < Math.min(REPLICAS, nodes.size)).length;
  const behind = replicas.filter(({ lag }) => lag > LAG_MAX).length;
  const learning = replicas.filter(({ votes }) => !votes).length;
  return [
    !nodes.majority && `${nodes.askedNode} cannot reach a quorum of nodes: check the network between them.`,
    withoutLeader > 0 && `${withoutLeader} of ${shards.shards.length} shards have no leader: requests for their locks are refused.`,
    thin > 0 && `${thin} shards are missing a replica: start the nodes that are down, or add one.`,
    ...nodeRows(nodes).filter((node) => !isFullyReady(node) || node.leaving).map((node) => `${node.node}: ${steadyState(node)}.`),
    learning > 0 && `${learning} replicas are catching up and do not vote yet.`,
    behind > 0 && `${behind} replicas are more than ${LAG_MAX} entries behind.`,
    ...nodeRows(nodes).flatMap(({ node, problems: all = [] }) =>
      all.filter(({ condition }) => WARNINGS.includes(condition)).map(({ reason }) => `${node}: ${reason}.`)
    ),
    ...nodes.differentSettings.map((setting) => `${setting}. The stricter value applies until all nodes agree.`),
  ].filter(Boolean);
}

/** Shows whether the cluster is healthy, with its problems. */
export function showHealth(nodes, shards) {
  const found = problems(nodes, shards);
  const verdict = byId("verdict");
  const summary = found.length ? "The cluster has problems" : "The cluster is healthy";
  const detail = `${nodes.nodes.filter(isFullyReady).length} of ${nodes.size} nodes ready, ${
    shards.shards.filter(({ leader }) => leader).length
  } of ${shards.shards.length} shards with a leader`;
  const text = [summary, detail, ...found].join("|");
  if (verdict.dataset.text === text) return;
  verdict.dataset.text = text;
  verdict.className = found.length ? "verdict ill" : "verdict";
  verdict.replaceChildren(
    el(found.length ? "b.bad" : "b.good", {}, summary),
    ` · ${detail}`,
    ...(found.length ? [el("ul", {}, ...found.map((sentence) => el("li", {}, sentence)))] : []),
  );
}

/** A button below a list that is not shown completely. */
export function moreButton(parent, onclick) {
  const button = el("button.more", { onclick, hidden: true }, "Show more");
  parent.append(button);
  return button;
}

