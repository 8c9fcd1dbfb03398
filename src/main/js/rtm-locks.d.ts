// SPDX-License-Identifier: Apache-2.0

/**
 * `1` and `"MESSAGE"` are the same type, and the default; `2` and `"STREAM"` are the other; another number is refused with -10019.
 * Replies and events always name it by the string.
 */
export type ChannelType = number | "MESSAGE" | "STREAM";
/** How replies and events name the type of a channel. */
export type ChannelTypeName = "MESSAGE" | "STREAM";

/** A channel, by name and type. */
export interface ChannelRef {
  /** Any name that your app chooses: 1 to 256 bytes of UTF-8, without control characters and without an underscore in front. */
  channel: string;
  /** `"MESSAGE"` by default. Channels of the same name and another type have other locks. */
  channelType?: ChannelType;
}

/** A lock, by channel and name. */
export interface LockRef extends ChannelRef {
  /** Any name that your app chooses, by the same rules as that of a channel. */
  lockName: string;
}

/** Several locks of a channel. */
export interface LocksRef extends ChannelRef {
  /** 1 to 100 locks of the channel, in any order. */
  lockNames: string[];
}

/** A channel, as replies and events name it. */
interface InChannel {
  /** The name of the channel. */
  channel: string;
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** The time of a reply or an event. */
interface Timestamped {
  /** When the service sent it, in UTC milliseconds. */
  timestamp: number;
}

/** What every reply of the object form has. */
export interface Reply extends Timestamped {
  /** Always 0: a refusal rejects with an `RtmError`. */
  errorCode: 0;
}

/** What every reply of the positional form has. */
export interface ChannelAnswer extends Timestamped {
  /** The name of the channel. */
  channelName: string;
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** What every reply of the positional form about a lock has. */
export interface LockAnswer extends ChannelAnswer {
  /** The name of the lock. */
  lockName: string;
}

/** What every reply about a lock has. */
export interface LockReply extends Reply, LockRef {
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** What `login` resolves to. */
export interface LoginReply extends Reply {
  /** The user of this client. */
  userId: string;
  /** Names the session in the logs of the service. */
  sessionId: string;
  /** Whether this is the session from before, with what it held and waited for. */
  resumed: boolean;
  /** So often the service and the client tell each other that they are there. */
  heartbeatMs: number;
  /** After so long without a message, each takes the other for offline. */
  offlineAfterMs: number;
  /** The node that answered. */
  node: string;
  /**
   * Locks the session holds; with `resumed` only. Calling `acquireLock` for one gives its grant at once. After a reload, what the app
   * neither reads here nor asks for is given back after 10 seconds. On another page of the site, ask within 2 seconds for what that
   * page needs: the rest is given back, as if the first page's tab were closed.
   */
  held?: (LockRef & { fencingToken: number; mode?: LockMode; endsInMs?: number })[];
  /**
   * Queues the session stands in; with `resumed` only. Calling `acquireLock` with `retry` in the same `mode` goes on from its place, and
   * is a take-over only if that call asks for one. For several locks of one `requestId`, name them in this order in `lockNames`.
   */
  waiting?: (LockRef & { requestId: number; position: number; mode?: LockMode; endsInMs?: number; takeOver?: true })[];
}

/**
 * A held lock, for the code that holds it. `releaseLock` takes it as it is.
 *
 * The lock cannot expire and go to somebody else while `signal` is not aborted and `validForMs()` is above 0: the client counts the ttl,
 * the longest time to hold and the notice of a take-over on its own clocks. A page that was frozen finds the signal aborted as soon as it
 * reads it.
 *
 * Not promised (`src/docs/reference/protocol.md#not-promised`): when others end the grant, as by `revokeLock`, the next owner may start before this
 * client hears of it; and a page that is frozen between its check and a write may write late. So pass the `fencingToken` with each write,
 * and let the store check it, as this service's storage does.
 *
 * After an abort with `UNCERTAIN`, the service may still have the lock for this client when the session comes back, and keeps it as
 * long as the client is online. `withLock` and `locks().request` release it then. After `acquireLock`, either call `releaseLock`, or call
 * `acquireLock` again for a valid grant. Otherwise nobody else gets the lock.
 */
export interface GrantSignal {
  /**
   * Aborts when the lock is released, is no longer certain (`UNCERTAIN`: the service was silent for about the lock's ttl), is about to end
   * (`MAX_HOLD`, or `REVOKED` after a notice), or when the client hears that it was lost. `reason.detail.cause` says which.
   *
   * After the machine slept, its clock was set or a dialog stopped the page, the client first asks the service. Until it knows, for two
   * seconds at most, `aborted` is true and `validForMs()` is 0; then the signal aborts, or the grant goes on.
   */
  readonly signal: AbortSignal;
  /** For how many milliseconds from now on the lock cannot expire or reach an end that the client knows of; 0 when that is over. */
  validForMs(): number;
  /**
   * Gets a proof for your backend that this user owns the lock now: a JSON Web Token (ES256) with `sub` (the user), `channel`, `lockName`
   * and `fencingToken`, signed with a key at `/.well-known/jwks.json` of each node. It expires within a minute and before the lock can, so
   * ask for one with each request to the backend. A release or `revokeLock` does not end it: the backend also checks the fencing token.
   *
   * @example await fetch("/documents/7", { method: "PUT", body: "text", headers: { "Lock-Ticket": await grant.ticket() } });
   */
  ticket(): Promise<string>;
  /**
   * Gives the lock to a user who waits for it, before all who wait longer. Write what is left to write first: from the call on
   * `signal.aborted` is true, and the function goes on without the lock, which is no failure of `withLock`. The listeners of the signal are
   * called with the reply. When no such user waits, the promise rejects with -14007 `NOT_WAITING`, and you keep the lock.
   * @example await grant.handOver("carol");
   */
  handOver(userId: string): Promise<void>;
}

/** What the service says about a grant. */
export interface GrantFields {
  /** The user of this client. */
  owner: string;
  /** Seconds for which the lock waits for an owner that went offline. */
  ttl: number;
  /** Grows with every grant of the lock. */
  fencingToken: number;
  /** How long the request stood in the queue. */
  waitedMs: number;
  /** How long the lock stays taken, whatever becomes of the page; absent when it ends with the page. */
  keptMs?: number;
  /** Alone, or together with others. Absent with a service of an earlier release. */
  mode?: LockMode;
  /** How long the grant could last at most when the service made it; absent without a limit. `validForMs()` has the present value. */
  endsInMs?: number;
}

/** A lock that this client has. */
export interface Grant extends LockReply, GrantFields, GrantSignal {}
/** Several locks that this client has. `signal` aborts, and `validForMs` is over, with the first of them. */
export interface LocksGrant extends Omit<GrantSignal, "ticket" | "handOver">, LocksRef {
  /** In the order of `lockNames`, each with its own `fencingToken`. */
  locks: Grant[];
}

/** The same, as the positional form has it. */
export interface GrantAnswer extends LockAnswer, GrantFields, GrantSignal {}

/** A lock in a list. */
export interface LockDetail {
  /** The name of the lock. */
  lockName: string;
  /** Empty when the lock is free. */
  owner: string;
  /** Seconds for which the lock waits for an owner that went offline. */
  ttl: number;
  /** Grows with every grant of the lock. */
  fencingToken: number;
  /** Since when it is held, in UTC milliseconds. */
  since: number;
  /** Whether the owner is connected. If not, it keeps the lock for its ttl. */
  ownerOnline: boolean;
  /** How long an owner that is offline keeps the lock. */
  expiresInMs?: number;
  /** How long an owner may keep the lock, when that is limited. */
  maxHoldSeconds?: number;
  /** How long the present owner may still keep it. */
  endsInMs?: number;
  /** How many may share the lock, when that is limited. */
  maxHolders?: number;
  /** Present when its owners share the lock; `owner` is the one that has had it longest. */
  mode?: "shared";
  /** How many share the lock. */
  holderCount?: number;
  /** The first hundred owners that share the lock, and this client if it is one. */
  holders?: LockHolder[];
  /** What the owner says. It is text: never show it as HTML. */
  note?: string;
  /** How many wait for it. */
  waiters: number;
  /** The first hundred, with `withQueue`. */
  queue?: QueueEntry[];
}

/** The locks of a channel. */
export interface LockListFields {
  /** How many locks the channel has. */
  totalLocks: number;
  /** The number of the latest lock event of the channel. */
  seq: number;
}

/** The same, as `getLock` resolves to it. */
export interface LockListReply extends Reply, InChannel, LockListFields {
  /** All of them. */
  locks: LockDetail[];
}

/** The same, as the positional form has it. */
export interface LockListAnswer extends ChannelAnswer, LockListFields {
  /** All of them. */
  lockDetails: LockDetail[];
}

/** An owner of a shared lock. */
export interface LockHolder {
  /** How long the lock stays with an owner that is offline. */
  expiresInMs?: number;
  /** How long this owner may still keep the lock, when that is limited. */
  endsInMs?: number;
  /** What this owner says. It is text: never show it as HTML. */
  note?: string;
  /** The user. */
  userId: string;
  /** Since when, in UTC milliseconds. */
  since: number;
  /** Whether this owner is connected. */
  online: boolean;
  /** Each owner has its own. */
  fencingToken: number;
}

/** Alone, or together with others that ask for the same. */
export type LockMode = "exclusive" | "shared";

/** Somebody who waits for a lock. */
export interface QueueEntry {
  /** The user. */
  userId: string;
  /** Since when, in UTC milliseconds. */
  since: number;
  /** Whether this user is connected. Others are served first if not. */
  online: boolean;
  /** Present when this user would share the lock. */
  mode?: "shared";
  /** What this user says to the owner, by `askForLock`. It is text: never show it as HTML. */
  message?: string;
  /**
   * In the reply to `getLock`: this wait cannot end by itself, because owners wait for each other's locks. Acquire locks always in the
   * same order, or with `timeoutMs`.
   */
  deadlock?: true;
}

/** How to make a lock, or change it. */
export interface SetLockOptions {
  /** Seconds for which the lock waits for an owner that went offline; 10 by default, 10 to 300. */
  ttl?: number;
  /** What to do when the lock exists: refuse with -14004 (the default), leave it as it is, or change what is given here. */
  ifExists?: "error" | "keep" | "update";
  /** How long an owner may keep the lock; 0 (the default) for no limit. */
  maxHoldSeconds?: number;
  /** How many may share the lock; 0 (the default) for no limit. */
  maxHolders?: number;
}

/** How to ask for a lock. */
export interface AcquireOptions {
  /** `"exclusive"` by default. Whoever has the lock in the other mode is refused with -14007 until it has released it. */
  mode?: LockMode;
  /** Stand in the queue until the lock is granted; otherwise a busy lock is refused at once with -14007. */
  retry?: boolean;
  /** The longest stay in the queue; with `retry`. `Infinity`, or more than 2^31-1, means no end; else an hour is the most. */
  timeoutMs?: number;
  /** Set the lock first when it is missing. Such a lock is removed some minutes after its last use, unless a `setLock` names it. */
  create?: boolean;
  /** The ttl of a lock that is created, in seconds. */
  ttl?: number;
  /** How many may share a lock that is created; 0 (the default) for no limit. A lock that exists keeps its own. */
  maxHolders?: number;
  /** How long to keep the lock at most. `lockEnding` comes before; acquiring again while nobody waits starts the time anew. */
  maxHoldSeconds?: number;
  /**
   * For so many seconds the lock is the user's, whatever becomes of the page: reload it, close it, log out. The next page or device of the
   * user that acquires the lock has it at once, before all who wait. `releaseLock` gives it back. At most 86,400; not with `"shared"`.
   * @example rtm.lock.keepLock({ channel: "hall", lockName: "seat-12", keepSeconds: 900 }, (grant) => show(grant?.keptMs ?? 0));
   */
  keepSeconds?: number;
  /** For so many seconds nobody else gets the lock, also when it is released: for a job that one of several machines does. */
  minHoldSeconds?: number;
  /** What all who see the lock are told; at most 200 characters. Acquire the lock again to change it. */
  note?: string;
  /** Leaves the queue and rejects with the signal's reason (an AbortError, if it was given none); a grant on its way is given back. */
  signal?: AbortSignal;
  /**
   * Called with the place in the queue, at once and when it changes. `expectedWaitMs` is an estimate from how long the last owners had the
   * lock; absent when that would be a guess.
   */
  onWaiting?: (place: { position: number; waiters: number; expectedWaitMs?: number }) => void;
  /**
   * Called as the owner, when others wait and when that changes.
   * @example
   * const onWanted = ({ next }: LockWantedEvent) => warn(`${next} waits`);
   * await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true, onWanted }, () => save());
   */
  onWanted?: (event: LockWantedEvent) => void;
  /** The same for the listeners of `lockWanted`. `onWanted` includes it. */
  withWaiters?: boolean;
  /**
   * Take the lock from its owner, before all who wait. Needs the right to revoke it.
   * @example
   * const takeOver = { noticeSeconds: 20, reason: "We close." };
   * await rtm.lock.acquireLock({ channel: "shop", lockName: "cart", create: true, retry: true, takeOver });
   */
  takeOver?: TakeOver;
}

/** How to take a lock from its owner. */
export interface TakeOver {
  /** How long the owner keeps the lock, to finish its work: 0 (the default) to 60. Above 0 only with `retry`, because the call waits. */
  noticeSeconds?: number;
  /** What the owner is told; at most 200 characters. */
  reason?: string;
}

/** Which grant to give back, and to whom. */
export interface ReleaseOptions {
  /** Leave a lock with `keepSeconds` to the next page or device of the user, as a logout does. */
  keep?: boolean;
  /** Only this grant. */
  fencingToken?: number;
  /** A user who waits for the lock and gets it now; see `handOver` of the grant. */
  to?: string;
}

/** What every event of a subscribed channel has. */
interface ChannelEvent extends InChannel, Timestamped {
  /** The same as `channel`. */
  channelName: string;
}

/** Who takes a lock from its owner, and why: with the cause `REVOKED`, and during a take-over. */
interface Revocation {
  /** A user, or the name that an operator gave. */
  revokedBy?: string;
  /** Why, if that was said. It is text of another user: never show it as HTML. */
  reason?: string;
}

/** What every lock event may have; `LockEvent` says which has what. */
export interface LockEventFields
  extends ChannelEvent, Revocation, Partial<Pick<LockDetail, "lockName" | "owner" | "ttl" | "fencingToken">> {
  /** Always the same for this kind of event. */
  event: "lock";
  /** Per channel, one more with every event; a `QUEUE` event has none. */
  seq?: number;
  /** Who had it before. */
  previousOwner?: string;
  /** No page has the lock, and it is kept for its owner for so long. */
  expiresInMs?: number;
  /** What the new owner says. It is text: never show it as HTML. */
  note?: string;
  /** Whose call it was; `_admin` for an operator. */
  publisher?: string;
  /** How the former owner lost the lock. */
  cause?: string;
  /** With `SET`: how long an owner may keep the lock, and how many may share it. Absent: no limit. */
  maxHoldSeconds?: number;
  /** The same: how many may share it. */
  maxHolders?: number;
  /** Present when the owners share the lock: `publisher` came, or `previousOwner` left, and so many have it now. */
  mode?: "shared";
  /** How many share the lock. */
  holderCount?: number;
  /** The first 100 owners, when the event changed them. */
  holders?: LockHolder[];
  /** All locks of the channel. */
  snapshot?: LockDetail[];
  /** How many wait for the lock. */
  waiters?: number;
  /** Who waits, the next one first. */
  queue?: QueueEntry[];
}

/** All locks of the channel: the first event, and after trouble one more. */
export interface LockSnapshotEvent extends LockEventFields {
  /** What happened. */
  eventType: "SNAPSHOT";
  /** All locks of the channel. */
  snapshot: LockDetail[];
}

/** A lock was made, changed, removed, or has another owner. */
export interface LockChangeEvent extends LockEventFields {
  /** What happened. */
  eventType: "SET" | "ACQUIRED" | "RELEASED" | "EXPIRED" | "REMOVED";
  /** The name of the lock. */
  lockName: string;
  /** After the change; empty when the lock is free. */
  owner: string;
  /** Seconds for which the lock waits for an owner that went offline. */
  ttl: number;
}

/** Who waits for the lock, and whether its owner is there; with `withQueue`. */
export interface LockQueueEvent extends LockEventFields {
  /** What happened. */
  eventType: "QUEUE";
  /** The name of the lock. */
  lockName: string;
  /** The first 20 owners: `online` and `expiresInMs` say who is away, and for how long it has the lock. */
  holders: LockHolder[];
  /** How many wait for the lock. */
  waiters: number;
  /** The first 20, the next one first. */
  queue: QueueEntry[];
}

/** `eventType` tells them apart: after `event.eventType === "SNAPSHOT"`, `event.snapshot` is there. */
export type LockEvent = LockSnapshotEvent | LockChangeEvent | LockQueueEvent;

/** The storage of a channel: all of it first, then each change. */
export interface StorageEvent extends ChannelEvent {
  /** Always the same for this kind of event. */
  event: "storage";
  /** What happened. */
  eventType: "SNAPSHOT" | "UPDATE";
  /** Counts the writes to the channel's storage. */
  majorRevision: number;
  /** The items by key: all of them, or those that were written. */
  metadata: Record<string, MetadataItem>;
  /** Whose write it was. */
  publisher?: string;
}

/** Where the connection of a client stands. */
export type LinkState =
  /** Not logged in, or logged out. */
  | "IDLE"
  | "CONNECTING"
  | "CONNECTED"
  /** The connection was lost; it comes back by itself. */
  | "DISCONNECTED"
  /** As DISCONNECTED, for so long that requests are not kept any more. */
  | "SUSPENDED"
  /**
   * It does not come back by itself: the token or the page's origin was refused, another connection took the session over, or a login
   * was not answered in time. `login` tries anew; after a refused token, so does a `keepLock` that waits.
   */
  | "FAILED";

/** The connection has another state. */
export interface LinkStateEvent {
  /** The state from now on. */
  currentState: LinkState;
  /** The state until now. */
  previousState: LinkState;
  /** For a person. */
  reason: string;
  /** When, in UTC milliseconds by the clock of this machine. */
  timestamp: number;
}

/** What every event for this client alone has. */
interface ForSession {
  /** Always the same for this kind of event. */
  event: "session";
}

/** What every event about a lock of this client has. */
export interface SessionLockEvent extends ForSession, InChannel {
  /** The name of the lock. */
  lockName: string;
  /** Tells this grant of the lock from others. */
  fencingToken: number;
}

/**
 * This client lost a lock: revoked, removed, expired, or (`SESSION_LOST`) missing in its session. It does not come for a lock that
 * `withLock` gave back because `grant.signal` had aborted.
 */
export interface LockLostEvent extends SessionLockEvent, Revocation {
  /** Which event this is. */
  type: "LOCK_LOST";
  /** How the lock ended. */
  cause: LockLostCause;
}

/** Who waits for a lock that this client has; for grants with `withWaiters` or `onWanted`. At most four times a second. */
export interface LockWantedEvent extends SessionLockEvent {
  /** Which event this is. */
  type: "LOCK_WANTED";
  /** The user who gets the lock when it is released; empty when nobody waits online. */
  next: string;
  /** How many wait for the lock. */
  waiters: number;
  /** The first 20. */
  queue: QueueEntry[];
}

/**
 * This client and `owner` wait for each other's locks, directly or by way of others: neither wait ends by itself. Release a lock that is
 * held, or end the wait by `cancelAcquire`.
 */
export interface DeadlockEvent extends ForSession, InChannel, Timestamped {
  /** Which event this is. */
  type: "DEADLOCK";
  /** The lock that this client waits for. */
  lockName: string;
  /** The user who has that lock, and waits as well. */
  owner: string;
}

/** The longest time to hold a lock ends soon, or another user takes it over: finish, and release it. */
export interface LockEndingEvent extends SessionLockEvent, Revocation {
  /** Which event this is. */
  type: "LOCK_ENDING";
  /** How long this client still has it. */
  endsInMs: number;
}

/** The lock stays with this client: nobody takes it over any more, or `setLock` has changed its longest time to hold. */
export interface LockKeptEvent extends SessionLockEvent {
  /** Which event this is. */
  type: "LOCK_KEPT";
  /** How long this client still has it; absent without a limit. */
  endsInMs?: number;
}

/**
 * The token ends soon. With `getToken` the client renews it by itself; else call `renewToken`, or the connection ends then, the
 * state is FAILED until `login` with another token, and locks are kept for their ttl.
 */
export interface TokenWillExpireEvent extends ForSession, Timestamped {
  /** Which event this is. */
  type: "TOKEN_WILL_EXPIRE";
  /** In UTC milliseconds by the service's clock, as is `timestamp`. */
  expiresAt: number;
}

/**
 * Whatever the service tells this session alone: `LOCK_LOST`, `LOCK_ENDING`, `LOCK_KEPT`, `LOCK_WANTED`, `WAITING`, `SUBSCRIPTION_ENDED`,
 * `TOKEN_WILL_EXPIRE`, `NODES`.
 */
export interface SessionEvent extends ForSession {
  /** Which event this is. */
  type: string;
  [field: string]: unknown;
}

/** The events of a client, by the type that `addEventListener` takes. */
export interface EventMap {
  /** Changes of the locks in channels that are subscribed. */
  lock: LockEvent;
  /** Changes of the storage of channels that are subscribed. */
  storage: StorageEvent;
  /** The connection comes and goes. */
  linkState: LinkStateEvent;
  /** This client lost a lock. */
  lockLost: LockLostEvent;
  /** This client loses a lock soon. */
  lockEnding: LockEndingEvent;
  /** A lock that was to end stays with this client. */
  lockKept: LockKeptEvent;
  /** Others wait for a lock of this client. */
  lockWanted: LockWantedEvent;
  /** This client and another one wait for each other. */
  deadlock: DeadlockEvent;
  /** The login token ends soon. */
  tokenWillExpire: TokenWillExpireEvent;
  /** Comes with `tokenWillExpire`. Always the empty text: it is the token of the login that ends, not one for a channel. */
  tokenPrivilegeWillExpire: string;
  /** All events for this client alone, these included. */
  session: SessionEvent;
}

/** Which events of a channel to receive. */
export interface SubscribeOptions {
  /** `"MESSAGE"` by default. */
  channelType?: ChannelType;
  /** Lock events; true by default. */
  withLock?: boolean;
  /** Storage events. */
  withStorage?: boolean;
  /** The same as `withStorage`. */
  withMetadata?: boolean;
  /** `QUEUE` events as well. */
  withQueue?: boolean;
}

/** An item to write. */
export interface MetadataInput {
  /** Names the item in its channel. */
  key: string;
  /** Any text. */
  value: string;
  /** Absent or -1: no check; 0: only when the key is new; above 0: only when it is at this revision. */
  revision?: number;
}

/** An item of a channel's storage. */
export interface MetadataItem {
  /** The text. */
  value: string;
  /** Counts the writes to this item. */
  revision: number;
  /** When it was written, in UTC milliseconds. */
  updated: number;
  /** The user who wrote it. */
  authorUid: string;
}

/** The guard of a write: with `lockName` it happens only while this client owns that lock. */
export interface MetadataGuard {
  /** Write only when the channel's storage is at this revision. Absent or -1: no check. */
  majorRevision?: number;
  /** Write only while this client owns this lock. */
  lockName?: string;
  /** Then only with this token, which a later grant makes stale. */
  fencingToken?: number;
  /** `"shared"`: also while others share the lock. */
  mode?: LockMode;
  /**
   * In a backend, instead of `lockName`: the ticket of a user who owns a lock of the channel. The write is made in the name of that user.
   */
  ticket?: string;
}

/** What every reply about storage says of the channel. */
export interface MetadataFields {
  /** How many items the channel has. */
  totalCount: number;
  /** Counts the writes to the channel's storage. */
  majorRevision: number;
}

/** What every reply about storage has. */
export interface MetadataReply extends Reply, InChannel, MetadataFields {}
/** The same, as the positional form has it. */
export interface MetadataAnswer extends ChannelAnswer, MetadataFields {}

/** The settings of a client. */
export interface RTMOptions {
  /**
   * The URL of a node, such as `wss://example.com/rtm`, also with `https:` or relative to the page. By default `/rtm` on the page's own
   * host, under the same path as the SDK when that comes from there. Or those of several nodes of one cluster. The first is tried first.
   * Whenever a connection ends, does not answer or could not be made, the next one is, at once when the node said that it drains;
   * after the last comes the first. The session goes on wherever that leads: its locks stay, and so do its places in queues. A
   * reload finds its session by the same URLs, in any order.
   * @example new RTM({ url: ["wss://a.example.com/rtm", "wss://b.example.com/rtm"], userId: "alice" });
   */
  url?: string | string[];
  /** Who this client is, to the service and to other users. */
  userId: string;
  /** The login token, where the service asks for one. With `getToken` the client gets it by itself. */
  token?: string;
  /** Called when a token is needed: at the first login without `token`, and when one expires or is refused. */
  getToken?: () => string | Promise<string>;
  /**
   * How long a login may take; then it is given up and rejects. Several URLs share it. A connection that was lost is given as much for
   * each attempt to come back. 10,000.
   */
  connectTimeoutMs?: number;
  /** How long a request may stay without a reply, beyond what it asked to wait for; 30,000. */
  requestTimeoutMs?: number;
  /** How long the connection may be away before the state is SUSPENDED and requests are given up; 120,000. */
  suspendAfterMs?: number;
  /** Sees every frame, as text, when it goes out or comes in. */
  onFrame?: (direction: "in" | "out", text: string) => void;
  /**
   * The only way to connect. Without it the client takes the browser's `WebSocket`, and goes on over HTTP where none gets through.
   *
   * | value | for |
   * | --- | --- |
   * | `globalThis.WebSocket` | a client that does not go on over HTTP |
   * | `HttpSocket` of `rtm-locks/http` | a client that always comes over HTTP |
   * | a constructor like the browser's | Node before 22, and tests |
   */
  WebSocket?: new (url: string, protocol: string) => unknown;
}

/** A refusal by the service, with its own fields, or one of the SDK's own (-10002, -14001, -14002, -14007, -14009). */
export class RtmError extends Error {
  /** `AbortError` only of a `LockLostError` that `locks().request` rejects with. */
  name: "RtmError" | "AbortError";
  /** Always true. */
  error: true;
  /** Why, as a number: see the errors in `src/docs/reference/protocol.md`. */
  errorCode: number;
  /** The same as `errorCode`. */
  code: number;
  /** The operation as the wire names it; of the positional form and of the SDK's own refusals the method's name. */
  operation: string;
  /** For a person; the same as `message`. */
  reason: string;
  /** More about it, such as `cause`. */
  detail?: { cause?: string; [field: string]: unknown };
  /** The same request may succeed later. With -14002 it may also have succeeded already. */
  retryable: boolean;
}

/** How a lock ended before its owner released it. */
export type LockLostCause =
  /** `revokeLock`, by a user or an operator, or a take-over. */
  | "REVOKED"
  /** `removeLock`, or a `steal` of another client. */
  | "REMOVED"
  /** A later `steal` of this client. */
  | "STOLEN"
  /** The client was offline for longer than the lock's ttl. */
  | "OFFLINE"
  /** The longest time to hold the lock was over. */
  | "MAX_HOLD"
  /** The service could not resume the session, or the session does not have the lock any more. */
  | "SESSION_LOST"
  /** `logout` of this client. */
  | "LOGOUT"
  /** Another connection, or after a hot reload another client of this page, took the session over. */
  | "TAKEN_OVER"
  /** The page was left: it goes, or sleeps in the back/forward cache. */
  | "PAGE_HIDDEN"
  /** The service was silent for about the lock's ttl. */
  | "UNCERTAIN"
  /** The client has a later grant of the same lock. */
  | "REPLACED"
  | (string & {});

/**
 * The lock was lost while the code that it guards ran: the reason of `grant.signal`, and what `withLock` and `locks().request` reject
 * with. Of `request` the `name` is `AbortError`, as `navigator.locks` has it.
 * @example
 * try {
 *   await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true }, () => save());
 * } catch (error) {
 *   if (error instanceof LockLostError) warn(`saved without the lock: ${error.detail.reason ?? error.detail.cause}`);
 *   else throw error;
 * }
 */
export class LockLostError extends RtmError {
  /** With the cause `REVOKED` also who took the lock, and why if that was said; `to` is the user to whom this client handed it over. */
  detail: { cause: LockLostCause; revokedBy?: string; reason?: string; to?: string };
  /** What the function returned, when it went on to its end. */
  result?: unknown;
}

/**
 * The lock calls. The client retries a throttled call (-10021) for as long as the call may take. Each call takes an object and resolves to
 * the reply on the wire, or takes names one by one and resolves to the reply under the names of that form.
 */
export interface LockApi {
  /**
   * Makes a lock.
   * @example await rtm.lock.setLock({ channel: "shop", lockName: "cart", ttl: 30 });
   * @example await rtm.lock.setLock("shop", "MESSAGE", "cart", { ttl: 30 });
   */
  setLock(lock: LockRef & SetLockOptions): Promise<LockReply & { ttl: number }>;
  /** The same, with the names one by one. */
  setLock(channelName: string, channelType: ChannelType, lockName: string, options?: SetLockOptions): Promise<LockAnswer & { ttl: number }>;

  /**
   * Takes a lock, or a place in its queue. The owner asking again is answered at once with the same grant, also while a `withLock` of this
   * client runs: the lock ends with the first release. The caller releases it, also after `grant.signal` has aborted: see `GrantSignal`.
   * @example
   * const grant = await rtm.lock.acquireLock({ channel: "shop", lockName: "cart", create: true, retry: true });
   * await fetch("/save", { method: "POST", headers: { "Fencing-Token": `${grant.fencingToken}` }, signal: grant.signal });
   * @example const grant = await rtm.lock.acquireLock("shop", "MESSAGE", "cart", { retry: true, create: true });
   */
  acquireLock(lock: LockRef & AcquireOptions): Promise<Grant>;
  /**
   * Takes several locks in one step, or none. `releaseLock` takes the grant.
   * @example await rtm.lock.releaseLock(await rtm.lock.acquireLock({ channel: "shop", lockNames: ["cart", "stock"], create: true }));
   */
  acquireLock(locks: LocksRef & AcquireOptions): Promise<LocksGrant>;
  /** The same, with the names one by one. */
  acquireLock(channelName: string, channelType: ChannelType, lockName: string, options?: AcquireOptions): Promise<GrantAnswer>;

  /**
   * Ends this client's wait for a lock, also that of each `withLock`, as aborting its `signal` does; the calls reject with -14007.
   * @example const { cancelled } = await rtm.lock.cancelAcquire({ channel: "shop", lockName: "cart" });
   */
  cancelAcquire(lock: LockRef): Promise<LockReply & { cancelled: boolean }>;
  /** The same, with the names one by one. */
  cancelAcquire(channelName: string, channelType: ChannelType, lockName: string): Promise<LockAnswer & { cancelled: boolean }>;

  /**
   * Gives a lock back. Sent until the service has it, also after a lost connection, even when this promise has given up. It never
   * ends a grant that the app gets later: an acquire that a repeated release crosses rejects with a retryable `LockLostError`.
   * @example await rtm.lock.releaseLock(grant);
   * @example await rtm.lock.releaseLock("shop", "MESSAGE", "cart");
   */
  releaseLock(lock: (LockRef | LockAnswer) & ReleaseOptions): Promise<LockReply>;
  /** Gives several locks back. */
  releaseLock(locks: LocksRef): Promise<Reply>;
  /** The same, with the names one by one. */
  releaseLock(channelName: string, channelType: ChannelType, lockName: string, options?: ReleaseOptions): Promise<LockAnswer>;

  /**
   * Says something to the owner of a lock that this client waits for, at most 200 characters; all who see the queue see it, too. The next
   * message replaces it. A client that does not wait is refused with -14007 `NOT_WAITING`.
   * @example await rtm.lock.askForLock({ channel: "shop", lockName: "cart", message: "May I?" });
   * @example await rtm.lock.askForLock("shop", "MESSAGE", "cart", "May I?");
   */
  askForLock(lock: LockRef & { message: string }): Promise<void>;
  /** The same, with the names one by one. */
  askForLock(channelName: string, channelType: ChannelType, lockName: string, message: string): Promise<void>;

  /**
   * Takes a lock from its owner, whoever that is, or only from `owner`. `reason`, at most 200 characters, is what the owner's app can show.
   * @example await rtm.lock.revokeLock({ channel: "shop", lockName: "cart", owner: "bob", reason: "the shop closes" });
   * @example await rtm.lock.revokeLock("shop", "MESSAGE", "cart", "bob");
   */
  revokeLock(lock: LockRef & { owner?: string; reason?: string }): Promise<LockReply & { owner: string }>;
  /** The same, with the names one by one. */
  revokeLock(
    channelName: string,
    channelType: ChannelType,
    lockName: string,
    owner?: string,
    options?: { reason?: string },
  ): Promise<LockAnswer & { owner: string }>;
  /** The same as `revokeLock`. @example await rtm.lock.revokeLockLock("shop", "MESSAGE", "cart", "bob"); */
  revokeLockLock: LockApi["revokeLock"];

  /**
   * All locks of a channel.
   * @example const { totalLocks, locks } = await rtm.lock.getLock({ channel: "shop", withQueue: true });
   * @example const { totalLocks, lockDetails } = await rtm.lock.getLock("shop", "MESSAGE");
   */
  getLock(channel: ChannelRef & { withQueue?: boolean }): Promise<LockListReply>;
  /** The same, with the names one by one. */
  getLock(channelName: string, channelType: ChannelType, options?: { withQueue?: boolean }): Promise<LockListAnswer>;
  /** The same as `getLock`. @example const { lockDetails } = await rtm.lock.getLocks("shop", "MESSAGE"); */
  getLocks: LockApi["getLock"];
  /** The same as `getLock`. @example const { lockDetails } = await rtm.lock.getLockLock("shop", "MESSAGE"); */
  getLockLock: LockApi["getLock"];

  /**
   * Removes a lock, held or not, or with `onlyIfFree` only when nobody holds it; its waiters are refused with -14008.
   * @example await rtm.lock.removeLock({ channel: "shop", lockName: "cart" });
   * @example await rtm.lock.removeLock("shop", "MESSAGE", "cart");
   */
  removeLock(lock: LockRef & { onlyIfFree?: boolean }): Promise<LockReply>;
  /** The same, with the names one by one. */
  removeLock(channelName: string, channelType: ChannelType, lockName: string, options?: { onlyIfFree?: boolean }): Promise<LockAnswer>;
  /** The same as `removeLock`. @example await rtm.lock.removeLockLock("shop", "MESSAGE", "cart"); */
  removeLockLock: LockApi["removeLock"];

  /**
   * Acquires, runs the function, and releases whatever happens; resolves to what the function gives. It waits its turn unless `retry` is
   * false. With `mode: "shared"` the calls of one client run together, as those of several clients do. Other calls of one client take
   * turns, because to the service it is one owner: a call waits for the `withLock` before it, and while `acquireLock` of the same client
   * waits for the lock or has it; called by the code that holds it, it waits for itself. `timeoutMs` bounds that wait and then the one in
   * the queue. A function that goes on after `grant.signal` aborts does so without the lock: it is given back at once, or when the
   * connection is back. `withLock` then rejects with a `LockLostError`, which has the function's result.
   *
   * Two clients that each hold the lock the other one waits for wait for ever. `getLock` with `withQueue` shows it. The ways out: acquire
   * several locks at once, take locks in the same order everywhere, set a `timeoutMs` and release what you hold, or revoke one of the
   * locks.
   * @example
   * const total = await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true }, { timeoutMs: 5000 }, async (grant) => {
   *   return (await fetch("/checkout", { method: "POST", signal: grant.signal })).json();
   * });
   */
  withLock<T>(lock: LockRef & AcquireOptions, run: (grant: Grant) => T | Promise<T>): Promise<T>;
  /** The same, with the options apart. */
  withLock<T>(lock: LockRef & AcquireOptions, options: AcquireOptions, run: (grant: Grant) => T | Promise<T>): Promise<T>;
  /**
   * The same for several locks, which it gets in one step. Two such calls never wait for each other, in whatever order they name their
   * locks. Acquire no other lock in the function.
   * @example
   * await rtm.lock.withLock({ channel: "shop", lockNames: ["cart", "stock"], create: true }, async ({ locks: [cart, stock] }) => {
   *   await move(cart.fencingToken, stock.fencingToken);
   * });
   */
  withLock<T>(locks: LocksRef & AcquireOptions, run: (grant: LocksGrant) => T | Promise<T>): Promise<T>;

  /**
   * Keeps a lock for as long as the page is shown: logs in, waits for the lock, and waits again when it was lost. `onChange` gets the grant
   * when the lock is yours, and null with the reason when it is not any more. The lock is made when it is missing.
   * After the returned function, `onChange` gets null without a reason. When the service refuses the tokens of `getToken` again and again,
   * `onChange` gets null and that refusal once, with `retryable`, and the wait goes on.
   *
   * Ends with the returned function, with `logout`, and when a script such as Turbo puts another page in the place of this one. It also
   * ends when the service refuses the lock for good, because of a name or a right; the reason is that error then, and its `message` is for
   * people.
   * @example
   * const end = rtm.lock.keepLock({ channel: "shop", lockName: "cart" }, (grant, reason) => {
   *   if (grant) save(grant.fencingToken);
   *   else if (reason) warn(reason.message);
   * });
   * end();
   */
  keepLock(lock: LockRef & KeepOptions, onChange: (grant: Grant | null, reason?: LockLostError | RtmError) => unknown): KeptLock;

  /**
   * Calls `show` with the owner of each lock of a channel by its name, now and after each change, until the returned function is called. A
   * free lock has the owner `""`. The second object has all users of each lock, also those that share it. Logs in by itself, and tries
   * again while the service is away.
   * @example const end = rtm.lock.watchOwners("shop", (owners) => render(owners.cart));
   */
  watchOwners(channel: string | ChannelRef, show: (owners: Record<string, string>, users: Record<string, string[]>) => void): () => void;
}

/** How to keep a lock: it always waits, and makes the lock when it is missing. */
export type KeepOptions = Omit<AcquireOptions, "retry" | "signal" | "timeoutMs">;

/** Ends `keepLock`, and releases the lock. One with `keepSeconds` stays with the user: `releaseLock` gives it back. */
export interface KeptLock {
  (): void;
  /**
   * While the lock is waited for: takes it from its owner, before all others who wait. When that is refused, `onChange` gets null and the
   * refusal, and the wait keeps its place. A second call may shorten the notice, and never makes it longer.
   * @example rtm.lock.keepLock({ channel: "shop", lockName: "cart" }, later).takeOver({ noticeSeconds: 20, reason: "it goes to print" });
   */
  takeOver(how?: TakeOver): void;
}

/** The storage of channels: small texts that can be guarded by a lock. */
export interface StorageApi {
  /**
   * Writes items, all or none.
   * @example
   * const guard = { lockName: "cart", fencingToken: grant.fencingToken };
   * await rtm.storage.setChannelMetadata("shop", "MESSAGE", [{ key: "title", value: "Open" }], guard);
   * @example await rtm.storage.setChannelMetadata({ channel: "shop", data: [{ key: "title", value: "Open" }] });
   */
  setChannelMetadata(write: ChannelRef & MetadataGuard & { data: MetadataInput[] }): Promise<MetadataReply>;
  /** The same, with the names one by one. */
  setChannelMetadata(
    channelName: string,
    channelType: ChannelType,
    data: MetadataInput[],
    options?: MetadataGuard,
  ): Promise<MetadataAnswer>;

  /**
   * As `setChannelMetadata`, for keys that exist.
   * @example await rtm.storage.updateChannelMetadata("shop", "MESSAGE", [{ key: "title", value: "Closed", revision: 3 }]);
   */
  updateChannelMetadata(write: ChannelRef & MetadataGuard & { data: MetadataInput[] }): Promise<MetadataReply>;
  /** The same, with the names one by one. */
  updateChannelMetadata(
    channelName: string,
    channelType: ChannelType,
    data: MetadataInput[],
    options?: MetadataGuard,
  ): Promise<MetadataAnswer>;

  /**
   * Removes the items of `data`, or all.
   * @example await rtm.storage.removeChannelMetadata("shop", "MESSAGE", { data: [{ key: "title" }] });
   */
  removeChannelMetadata(write: ChannelRef & MetadataGuard & { data?: { key: string; revision?: number }[] }): Promise<MetadataReply>;
  /** The same, with the names one by one. */
  removeChannelMetadata(
    channelName: string,
    channelType: ChannelType,
    options?: MetadataGuard & { data?: { key: string; revision?: number }[] },
  ): Promise<MetadataAnswer>;

  /**
   * All items of a channel.
   * @example const { metadata } = await rtm.storage.getChannelMetadata("shop", "MESSAGE");
   */
  getChannelMetadata(channel: ChannelRef): Promise<MetadataReply & { metadata: Record<string, MetadataItem> }>;
  /** The same, with the names one by one. */
  getChannelMetadata(channelName: string, channelType: ChannelType): Promise<MetadataAnswer & { metadata: Record<string, MetadataItem> }>;
}

/** A lock as the callback of `request` gets it. */
export interface WebLock extends GrantFields, GrantSignal {
  /** The name of the lock. */
  name: string;
  /** Alone, or together with others. */
  mode: LockMode;
}

/** What goes together, as for `navigator.locks`: `steal` and `ifAvailable` each go without the other and without `signal`. */
export type WebLockOptions = WebLockFields &
  (
    | { ifAvailable?: false; steal?: false }
    | { ifAvailable: boolean; steal?: false; signal?: undefined }
    | { steal: boolean; ifAvailable?: false; signal?: undefined; mode?: "exclusive" }
  );

/** The options of `request` that go with all others. */
export interface WebLockFields extends Pick<AcquireOptions, "onWaiting" | "onWanted" | "withWaiters" | "ttl"> {
  /** `"shared"`: together with other requests in this mode, also of this client, until somebody waits who needs the lock alone. */
  mode?: LockMode;
  /** Do not wait: the callback gets `null` when the lock is held. */
  ifAvailable?: boolean;
  /**
   * Run next, whoever holds the lock or waits for it. The owner's promise rejects with AbortError. Needs the right to revoke the lock, or
   * to remove it: then requests that wait by `acquireLock` without `create` are refused with -14008.
   */
  steal?: boolean;
  /** Leaves the queue and rejects with the signal's reason; once the lock is granted it has no effect. */
  signal?: AbortSignal;
}

/**
 * `navigator.locks` for a channel: the same shape, across devices.
 *
 * A name has 1 to 256 bytes of UTF-8, no control characters, and does not begin with an underscore; others reject with -14005.
 * A name that begins with a hyphen is legal here and is not there.
 */
export interface WebLocks {
  /**
   * Waits for the lock, which is made when missing, and holds it until the callback's promise settles; resolves to its value.
   * Rejects with a `LockLostError` named AbortError when the lock is lost before.
   * @example await rtm.locks("shop").request("cart", async (lock) => { await save(lock.fencingToken); });
   * @example await rtm.locks("shop").request("cart", { ifAvailable: true }, async (lock) => lock ? save() : later());
   */
  request<T>(name: string, callback: (lock: WebLock) => T | Promise<T>): Promise<T>;
  /** Takes the lock only if it is free; else the callback gets `null`. */
  request<T>(name: string, options: WebLockOptions & { ifAvailable: true }, callback: (lock: WebLock | null) => T | Promise<T>): Promise<T>;
  /** The same, with options. */
  request<T>(name: string, options: WebLockOptions | null | undefined, callback: (lock: WebLock) => T | Promise<T>): Promise<T>;

  /**
   * Who holds and who waits, the waiting requests of this page included; `clientId` is a user's id.
   * @example const { held, pending } = await rtm.locks("shop").query();
   */
  query(): Promise<{ held: WebLockInfo[]; pending: WebLockInfo[] }>;
}

/** Somebody who has a lock or waits for it. */
export interface WebLockInfo {
  /** The name of the lock. */
  name: string;
  /** Alone, or together with others. */
  mode: LockMode;
  /** The id of the user. */
  clientId: string;
}

/**
 * A client of the lock service: one session of one user, over as many connections as it takes.
 *
 * Every promise settles. After a lost connection the client comes back by itself, to its session, its subscriptions and its places in
 * queues; a request without a reply is sent again with its id and has its effect once. When the session could not be kept, reads and
 * waits are sent anew, and other requests that may have had an effect reject with -14002.
 *
 * A reload comes back to the session too, through `sessionStorage`: the locks are still this client's (see `held` of the login's reply),
 * and an `acquireLock` with `retry` goes on from its old place. A copied tab gets a session of its own.
 *
 * A page that is left by a link holds its locks no longer than a closed tab, also when the browser keeps it for "back". When the user
 * returns, `lockLost` names the locks that it had; acquire them again, and those that the service has kept meanwhile are yours at once. A
 * tab that the browser freezes in the background is offline.
 *
 * With Vite, Next and webpack, a client that a hot reload makes again takes over the session of the one before. With another bundler, log
 * the old client out when its module is disposed of, as in `module.hot.dispose(() => rtm.logout())`.
 */
export default class RTM {
  constructor(options: RTMOptions);
  /** The familiar shape; the app id is not used. */
  constructor(appId: string, userId: string, options?: Omit<RTMOptions, "userId">);

  /** The user of this client. */
  readonly userId: string;
  /** Where the connection stands. */
  readonly linkState: LinkState;
  /** The calls for locks. */
  readonly lock: LockApi;
  /** The same as `lock`. */
  readonly Lock: LockApi;
  /** The calls for the storage of channels. */
  readonly storage: StorageApi;

  /**
   * Connects, now if a lost connection waits for its next attempt; after a `logout` that is still under way. A `token` takes the place
   * of the one from before. Only needed after a `logout`, and to know `held` and `waiting`: each call that needs the service connects.
   * @example const { resumed, held } = await rtm.login();
   * @example await rtm.login({ token });
   */
  login(options?: { token?: string }): Promise<LoginReply>;

  /**
   * Leaves on purpose: locks are released and waits end at once. Always resolves, at the latest after two seconds.
   * Later calls are refused with -10002, until `login` or `keepLock`.
   * @example await rtm.logout();
   */
  logout(): Promise<Reply>;

  /**
   * Goes on with the rights and the expiry of another token, which later logins use too, unless it is refused.
   * @example rtm.addEventListener("tokenWillExpire", () => rtm.renewToken(fetchToken()));
   */
  renewToken(token: string | Promise<string>): Promise<Reply>;

  /**
   * Receives a channel's events, first a `SNAPSHOT`; renewed after every reconnect, with a fresh one.
   * @example
   * rtm.addEventListener("lock", (event) => render(event));
   * await rtm.subscribe("shop", { withLock: true });
   */
  subscribe(channelName: string, options?: SubscribeOptions): Promise<Reply & { seq: number }>;

  /**
   * Ends a channel's events. Locks held there are then kept only for their ttl, as if this client were offline.
   * When it is not known whether that happened (-14002) it rejects: call it again.
   * @example await rtm.unsubscribe("shop");
   */
  unsubscribe(channelName: string, options?: { channelType?: ChannelType }): Promise<Reply>;

  /**
   * The node replies at once: use it to measure a round trip.
   * @example await rtm.ping();
   */
  ping(): Promise<Reply>;

  /**
   * The locks of a channel in the shape of `navigator.locks`.
   * @example await rtm.locks("shop").request("cart", async (lock) => { await save(lock.fencingToken); });
   */
  locks(channelName: string, options?: { channelType?: ChannelType }): WebLocks;

  /**
   * An error of a listener goes to the console, and so does a type that does not exist.
   * @example rtm.addEventListener("lockLost", ({ lockName, cause, revokedBy }) => warn(`${lockName}: ${cause} ${revokedBy}`));
   * @example rtm.addEventListener("lockWanted", ({ lockName, waiters, next }) => badge(lockName, `${waiters} wait, ${next} is next`));
   * @example rtm.addEventListener("deadlock", ({ lockName, owner }) => warn(`${owner} has ${lockName} and waits for you`));
   * @example rtm.addEventListener("linkState", ({ currentState, reason }) => badge(currentState, reason));
   */
  addEventListener<K extends keyof EventMap>(type: K, listener: (event: EventMap[K]) => void): void;

  /** Removes a listener. @example rtm.removeEventListener("lock", render); */
  removeEventListener<K extends keyof EventMap>(type: K, listener: (event: EventMap[K]) => void): void;

  /** For demonstrations and tests. */
  readonly debug: {
    /**
     * Breaks the connection as a network would, neither logging out nor releasing; the client comes back as it always does, with
     * several URLs at the next one.
     * To simulate a silent connection, or one that stays away, pass your own `WebSocket`.
     * @example rtm.debug.dropConnection();
     */
    dropConnection(): void;
  };
}

export { RTM };
