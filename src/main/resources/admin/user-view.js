// SPDX-License-Identifier: Apache-2.0
import { apiPath } from "./api.js";
import { el, setText, Table, time } from "./dom.js";
import { channelsTable, hash, link, locksTable } from "./views.js";

/** A user who has reached this percentage of a limit needs attention. */
export const NEAR_LIMIT_PERCENT = 80;

const userColumn = { label: "User", node: ({ userId }) => link(userId, hash("user", userId)) };
const count = (label, field) => ({ label, number: true, text: (user) => user[field].toLocaleString() });
const size = (bytes) => (bytes < 2 ** 20 ? `${Math.ceil(bytes / 2 ** 10)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`);

const nearestLimit = ({ limitPercent, nearestLimit: setting }) =>
  limitPercent < 1 ? ["–", "quiet"] : [`${Math.round(limitPercent)}% of ${setting}`, limitPercent < NEAR_LIMIT_PERCENT ? "" : "bad"];

const blockText = ({ bannedUntil, requiresIat }) => {
  if (bannedUntil > Date.now()) return [`every login until ${time(bannedUntil)}`, "bad"];
  return [requiresIat ? "earlier tokens, and all without iat" : "earlier tokens", "away"];
};

export function usersTable(parent, caption, empty) {
  const columns = [
    userColumn,
    count("Sessions", "sessions"),
    count("Locks", "locks"),
    count("Waiting", "waiters"),
    { label: "State", number: true, text: ({ bytes }) => size(bytes) },
    count("Work", "work"),
    count("Refused", "refusals"),
    { label: "Nearest limit", text: nearestLimit },
  ];
  return new Table(parent, caption, columns, ({ userId }) => userId, empty);
}

export function blocksTable(parent) {
  const columns = [
    userColumn,
    { label: "Signed out", text: ({ since }) => time(since) },
    { label: "Refuses", text: blockText },
    { label: "Block ends", text: ({ until }) => time(until) },
    { label: "Reason", text: ({ revokedBy, reason }) => [revokedBy, reason].filter(Boolean).join(": ") },
  ];
  return new Table(parent, "Blocked users", columns, ({ userId }) => userId, "Not blocked.");
}

/** The view of one user: what the user has, and the actions of an operator. */
export class UserView {
  #userId;

  /** @param run `(title, text, verb, path, body, asks)` asks for confirmation, sends the request, and refreshes the view */
  constructor(parent, run) {
    const [usage, block, locks, channels] = [el("div"), el("div"), el("div"), el("div")];
    this.name = el("h2.lock-name", { id: "user-title", tabIndex: -1 });
    this.unblock = el("button", { onclick: () => this.#unblock(run) }, "Unblock …");
    this.moreLocks = el("p.problem", {}, "The user may have more locks: too many locks have this id in their name, channel or owner.");
    this.moreChannels = el("p.quiet", {}, "There are more. The command “channels list --written-by” prints them all.");
    parent.replaceChildren(
      el("p", {}, el("a", { href: "#/" }, "← Overview")),
      this.name,
      usage,
      el("p.buttons", {}, el("button.danger", { onclick: () => this.#signOut(run) }, "Sign out …"), this.unblock),
      el("h3", {}, "Block"),
      block,
      el("h3", {}, "Locks"),
      this.moreLocks,
      locks,
      el("h3", {}, "Channels with storage that the user wrote"),
      channels,
      this.moreChannels,
    );
    this.usage = usersTable(usage, "Usage", "");
    this.block = blocksTable(block);
    this.locks = locksTable(locks);
    this.channels = channelsTable(channels, run);
  }

  show(usage, locks, channels) {
    const { user, block } = usage;
    const { userId } = user;
    this.#userId = userId;
    setText(this.name, userId);
    this.unblock.disabled = !block;
    this.usage.show([user], usage);
    this.block.show(block ? [block] : [], block ? undefined : usage);
    const usersOf = ({ owner, takenBy, holders = [] }) => [owner, takenBy, ...holders.map((each) => each.userId)];
    this.locks.show(locks.locks.filter((lock) => usersOf(lock).includes(userId)), locks);
    this.moreLocks.hidden = !locks.next;
    this.channels.show(channels.channels, channels);
    this.moreChannels.hidden = !channels.next;
  }

  #signOut(run) {
    run(
      `Sign ${this.#userId} out?`,
      "All sessions and waits end, and all locks are revoked, kept ones too. Tokens that were issued before now are refused.",
      "Sign out",
      apiPath("users/{userId}/sign-out", { userId: this.#userId }),
      {},
      { why: true, ban: true },
    );
  }

  #unblock(run) {
    const path = apiPath("users/{userId}/unblock", { userId: this.#userId });
    run(`Unblock ${this.#userId}?`, "The ban ends, and earlier tokens are accepted again.", "Unblock", path);
  }
}
