// SPDX-License-Identifier: Apache-2.0
import { lockPath } from "./api.js";
import { duration, el, setText, Table, time } from "./dom.js";
import { hash, moreButton, ownerText } from "./views.js";

/** The number of past owners that are shown at first. More rows would push the history off the screen. */
const FIRST_HOLDS = 10;

const CAUSES = {
  RELEASED: "released",
  COMMITTED: "committed",
  REVOKED: "revoked",
  LOGOUT: "its client logged out",
  OFFLINE: "its client was offline for the whole ttl",
  REMOVED: "the lock was removed",
  MAX_HOLD: "the maximum hold time was reached",
  DEADLINE: "its deadline was reached",
};
const by = ({ publisher }) => (publisher === "_admin" ? "an operator" : publisher || "the service");
const revocation = ({ publisher, revokedBy = publisher, reason }) =>
  ` by ${by({ publisher })}${revokedBy === publisher ? "" : ` (${revokedBy})`}${reason ? `: “${reason}”` : ""}`;

const EVENT_TEXTS = {
  SET: (event) => `set by ${by(event)}, ttl ${event.ttl} s`,
  ACQUIRED: ({ publisher }) => `acquired by ${publisher}`,
  RELEASED: (event) => `${event.previousOwner} lost it: ${CAUSES[event.cause]}${event.cause === "REVOKED" ? revocation(event) : ""}`,
  EXPIRED: ({ previousOwner, cause }) => `${previousOwner} lost it: ${CAUSES[cause]}`,
  REMOVED: (event) => `removed by ${by(event)}${event.previousOwner ? `, ${event.previousOwner} lost it` : ""}`,
};

/** The view of one lock: its owner, its queue, its history, and the actions of an operator. */
export class LockView {
  #key;
  #lock;
  #holds = [];
  #holdsMax = FIRST_HOLDS;

  /** @param run `(title, text, verb, path, body, asks)` asks for confirmation, sends the request, and refreshes the view */
  constructor(parent, run) {
    this.facts = { owner: el("dd"), note: el("dd"), since: el("dd"), token: el("dd.number"), session: el("dd") };
    Object.assign(this.facts, { expiry: el("dd"), end: el("dd"), ttl: el("dd") });
    this.buttons = {
      revoke: el("button.danger", { onclick: () => this.#revoke(run) }, "Revoke …"),
      disconnect: el("button.danger", { onclick: () => this.#disconnect(run) }, "Disconnect the owner …"),
      remove: el("button.danger", { onclick: () => this.#remove(run) }, "Remove the lock …"),
    };
    this.name = el("h2.lock-name", { id: "lock-title", tabIndex: -1 });
    this.channel = el("a");
    this.ownerPage = el("a", {}, "More about this user");
    const facts = [
      ["Owner", this.facts.owner],
      ["Note", this.facts.note],
      ["Since", this.facts.since],
      ["Fencing token", this.facts.token],
      ["Session", this.facts.session],
      ["Expires", this.facts.expiry],
      ["Hold ends", this.facts.end],
      ["ttl", this.facts.ttl],
    ];
    const queue = el("div");
    const holds = el("div");
    const history = el("div");
    parent.replaceChildren(
      el("p", {}, el("a", { href: "#/" }, "← All locks"), " · channel ", this.channel),
      this.name,
      el("dl.facts", {}, ...facts.flatMap(([label, value]) => [el("dt", {}, label), value])),
      el("p.buttons", {}, ...Object.values(this.buttons), this.ownerPage),
      el("h3", {}, "Waiting"),
      queue,
      el("h3", {}, "Owners"),
      holds,
      el("h3", {}, "History"),
      history,
    );
    this.#tables(queue, holds, history);
  }

  #tables(queue, holds, history) {
    const number = true;
    this.queue = new Table(
      queue,
      "Waiting",
      [
        { label: "Position", text: ({ position }) => position },
        { label: "User", text: ({ userId, online }) => (online ? [userId, "good"] : [`${userId} (offline, skipped)`, "away"]) },
        { label: "Message", text: ({ message = "" }) => message },
        { label: "For", number, text: ({ since }) => duration(Date.now() - since) },
        { label: "Node", text: ({ node }) => node },
        { label: "Session", text: ({ sessionId }) => [sessionId, "number"] },
      ],
      ({ sessionId }) => sessionId,
      "No clients are waiting.",
    );
    this.holds = new Table(
      holds,
      "Owners",
      [
        { label: "Owner", text: ({ owner }) => owner },
        { label: "From", text: ({ from }) => time(from) },
        { label: "Until", text: ({ until }) => (until ? time(until) : ["now", "good"]) },
        { label: "For", number, text: ({ from, until }) => duration((until ?? Date.now()) - from) },
        { label: "Ended", text: ({ ended }) => (ended ? CAUSES[ended] : "") },
        { label: "Token", number, text: ({ fencingToken }) => fencingToken },
      ],
      ({ fencingToken }) => fencingToken,
      "No owners recorded.",
    );
    this.moreHolds = moreButton(holds, () => {
      this.#holdsMax = Infinity;
      this.#showHolds();
    });
    this.history = new Table(
      history,
      "History",
      [
        { label: "When", text: ({ timestamp }) => time(timestamp) },
        { label: "What", text: (event) => EVENT_TEXTS[event.eventType](event) },
        { label: "Token", number, text: ({ fencingToken = "" }) => fencingToken },
        { label: "Event", number, text: ({ seq }) => [seq, "quiet"] },
      ],
      ({ seq }) => seq,
      "No events recorded.",
    );
  }

  show({ channelType, channel, lockName, lock, history, holds }) {
    this.#key = { channelType, channel, lockName };
    this.#lock = lock;
    setText(this.name, lockName);
    setText(this.channel, `${channel} (${channelType})`);
    this.channel.href = hash("channel", channelType, channel);
    const owner = lock?.heldBy;
    setText(this.facts.owner, ...(lock ? ownerText(lock) : ["the lock was removed", "bad"]));
    setText(this.facts.note, lock?.note ?? "–");
    setText(this.facts.since, owner ? `${time(owner.since)}, ${duration(Date.now() - owner.since)} ago` : "–");
    setText(this.facts.token, owner ? lock.fencingToken : "–");
    const session = owner ? `${owner.sessionId} at ${owner.node || "an unknown node"}` : "–";
    setText(this.facts.session, owner?.takenBy ? `a lease, taken by ${owner.takenBy}` : session);
    const isExpiring = lock?.expiresInMs !== undefined;
    setText(this.facts.expiry, isExpiring ? `in ${duration(lock.expiresInMs)}` : "–", isExpiring ? "away" : "");
    setText(this.facts.end, lock?.endsInMs ? `in ${duration(lock.endsInMs)}` : "–");
    setText(this.facts.ttl, lock ? `${lock.ttl} s` : "–");
    this.ownerPage.hidden = !owner;
    this.ownerPage.href = hash("user", owner?.userId);
    this.buttons.revoke.disabled = !owner;
    this.buttons.disconnect.disabled = !owner;
    this.buttons.remove.disabled = !lock;
    this.queue.show((lock?.queue ?? []).map((waiter, i) => ({ ...waiter, position: i + 1 })));
    this.#holds = holds;
    this.#showHolds();
    this.history.show(history);
  }

  #showHolds() {
    this.holds.show(this.#holds.slice(0, this.#holdsMax));
    this.moreHolds.hidden = this.#holds.length <= this.#holdsMax;
  }

  #revoke(run) {
    const { owner, waiters, holderCount } = this.#lock;
    const next = waiters ? "The next waiter gets the lock at once." : holderCount > 1 ? "The others keep it." : "The lock becomes free.";
    run(
      `Revoke ${this.#key.lockName}?`,
      `${owner} loses the lock and is notified. ${next} Changes that ${owner} made while holding the lock are not undone.`,
      "Revoke",
      lockPath(this.#key, "/revoke"),
      { owner },
      { why: true },
    );
  }

  #remove(run) {
    const { owner, waiters } = this.#lock;
    const loser = owner ? `${owner} loses the lock. ` : "";
    const refused = waiters ? `${waiters} waiting ${waiters === 1 ? "request is" : "requests are"} refused. ` : "";
    run(
      `Remove ${this.#key.lockName}?`,
      `${loser}${refused}The lock does not exist until a client sets it again.`,
      "Remove",
      lockPath(this.#key, "/remove"),
    );
  }

  #disconnect(run) {
    const { userId, sessionId } = this.#lock.heldBy;
    run(
      `Disconnect ${userId}?`,
      "The session ends, and all its locks are revoked. The client can log in again.",
      "Disconnect",
      "disconnect",
      { sessionId },
    );
  }
}
