// SPDX-License-Identifier: Apache-2.0

/**
 * The type of a channel. `1` means `"MESSAGE"`, which is the default, and `2` means `"STREAM"`. Any other number is refused with -10019.
 * Replies and events always use the string. The two types only form separate namespaces, and behave in the same way.
 */
export type ChannelType = number | "MESSAGE" | "STREAM";
/** The type of a channel as it appears in replies and events. */
export type ChannelTypeName = "MESSAGE" | "STREAM";

/**
 * A name that you pass to a call. An integer is converted to its digits, and an object to the result of its `toJSON`. Replies and events
 * contain the resulting string.
 */
export type Name = string | number | bigint | { toJSON(): string | number };

/**
 * The options that you pass to a call. A name may be any `Name`, and an optional property may be `null`, which selects its default.
 *
 * A call checks its arguments by the service's rules. A bad argument gives the error that the service would send, and has no effect.
 * For example, an invalid `releaseLock` leaves you with the lock.
 *
 * An option that is `undefined` or `null` has its default, unless it is `data`, or it says whose lock a write, commit, removal or
 * revocation needs: `lockName`, `fencingToken`, `ticket` or `owner`. Such a call is refused with -10014, so leave the option out.
 *
 * An unknown option is ignored, with one warning in the console. There is no warning for the extra fields that come from spreading a grant,
 * a reply or the options of another call. If ignoring an unknown option could lose data, the call is refused with -10014 instead. That is
 * the case if its name resembles a safeguard that you have not passed, as `lockname` resembles `lockName`, or if it could be meant as the
 * `data` of `removeChannelMetadata` or the `storage` of a commit.
 *
 * The calls that delete are stricter. `removeChannel` refuses every option but `channelType`. `removeLock` and `removeChannelMetadata`
 * refuse every option that they do not take, except for those extra fields.
 */
export type Loose<Options> = {
  [Key in keyof Options]:
    | Options[Key]
    | (Key extends "channel" | "lockName" | "userId" | "to" | "owner" | "key" ? Name : Key extends "lockNames" ? readonly Name[] : never)
    | (Key extends "data" | "storage" ? (NonNullable<Options[Key]> extends (infer Item)[] ? Loose<Item>[] : never) : never)
    | (Key extends "data" | "ticket" ? never : undefined extends Options[Key] ? null | undefined : never);
};

/** Identifies a channel by its name and type. */
export interface ChannelRef {
  /** A name of your choice. It must be 1 to 256 bytes of UTF-8, contain no control characters, and not be the reserved `_admin`. */
  channel: string;
  /** Defaults to `"MESSAGE"`. Two channels with the same name but different types have separate locks. */
  channelType?: ChannelType;
}

/** Identifies a lock by its channel and name. */
export interface LockRef extends ChannelRef {
  /** A name of your choice. The rules for channel names apply. */
  lockName: string;
}

/** Identifies several locks in one channel. */
export interface LocksRef extends ChannelRef {
  /** The names of 1 to 100 locks in the channel, in any order. */
  lockNames: string[];
}

/** The fields that identify a channel in replies and events. */
interface InChannel {
  /** The name of the channel. */
  channel: string;
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** The time of a reply or an event. */
interface Timestamped {
  /** When the service sent the reply or event, in milliseconds since the Unix epoch. */
  timestamp: number;
}

/** The fields common to all replies when a method is called with an object. */
export interface Reply extends Timestamped {
  /** Always 0. If the service refuses a request, the promise rejects with an `RtmError` instead. */
  errorCode: 0;
}

/** The fields common to all replies when a method is called with positional arguments. */
export interface ChannelAnswer extends Timestamped {
  /** The name of the channel. */
  channelName: string;
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** The fields common to all replies about a lock when a method is called with positional arguments. */
export interface LockAnswer extends ChannelAnswer {
  /** The name of the lock. */
  lockName: string;
}

/** The fields common to all replies about a lock. */
export interface LockReply extends Reply, LockRef {
  /** The type of the channel. */
  channelType: ChannelTypeName;
}

/** What `login` resolves to. */
export interface LoginReply extends Reply {
  /** The user ID of this client. */
  userId: string;
  /** Identifies the session in the service's logs. */
  sessionId: string;
  /** Whether the previous session was resumed, with its locks and its places in queues. */
  resumed: boolean;
  /** The interval at which the service and the client exchange heartbeats. */
  heartbeatMs: number;
  /** How long either side waits for a message before it considers the other offline. */
  offlineAfterMs: number;
  /** The node that answered. */
  node: string;
  /**
   * The locks that the session holds. Present only if `resumed` is true. Calling `acquireLock` for one of them returns its grant
   * immediately.
   *
   * Acquire the locks that this page needs within 10 seconds after a reload, or 2 seconds after navigating to another page of the site.
   * The SDK releases the rest, and emits `lockLost` with the cause `UNCLAIMED`.
   */
  held?: (LockRef & Pick<GrantFields, "fencingToken" | "mode" | "endsInMs" | "keptMs" | "previousToken" | "renewable">)[];
  /**
   * The locks that the session is waiting for. Present only if `resumed` is true.
   *
   * To continue waiting from the same place in the queue, call `acquireLock` with `retry` and the same `mode`. The wait is a take-over only
   * if that new call asks for one. If several entries have the same `requestId`, pass their names in `lockNames` in the order in which they
   * appear here.
   */
  waiting?: (LockRef & { requestId: number; position: number; mode?: LockMode; endsInMs?: number; takeOver?: true })[];
  /** Present if a shard (the part of the service that serves some of the channels) was down, so `held` and `waiting` may be incomplete. */
  partial?: true;
}

/**
 * The part of a grant that the code holding the lock works with. You can pass a grant directly to `releaseLock`.
 *
 * As long as `signal` is not aborted and `validForMs()` is above 0, the lock cannot expire and go to somebody else, because the client
 * tracks the ttl, the maximum hold time and the notice of a take-over on its own clocks. A page that was frozen sees that the signal is
 * aborted as soon as it reads it.
 *
 * This guarantee has limits (see `src/docs/concepts/guarantees.md#not-promised`). If somebody else ends the grant, for example with
 * `revokeLock`, the next owner may start before this client hears of it. And a page that is frozen between checking the grant and writing
 * may write too late. Send the `fencingToken` with each write, and have the data store check it, as channel storage does.
 *
 * If the signal aborts with the cause `UNCERTAIN`, the session may turn out to still own the lock when it reconnects, and it then keeps the
 * lock for as long as the client is online. `withLock` and `locks().request` release the lock in that case. If you used `acquireLock`,
 * either call `releaseLock`, or call `acquireLock` again to get a valid grant. Otherwise nobody else can get the lock.
 */
export interface GrantSignal {
  /**
   * Aborts when the lock is released, when the client can no longer be sure that it owns the lock (`UNCERTAIN`: the service has been silent
   * for about the lock's ttl), when the grant is about to end (`MAX_HOLD`, or `REVOKED` after a notice), or when the client hears that it
   * has lost the lock. The cause is in `reason.detail.cause`.
   *
   * After the machine has slept, its clock has been changed or a dialog has blocked the page, the client first checks with the service.
   * While it waits for the answer, for at most two seconds, `aborted` is true and `validForMs()` is 0. After that, the signal either aborts
   * for good or the grant is valid again. The signal's listeners can therefore run up to two seconds after `aborted` has become true.
   */
  readonly signal: AbortSignal;
  /**
   * Returns the number of milliseconds from now during which the lock can neither expire nor reach an end that the client knows about.
   * Returns 0 once that time has run out.
   *
   * The client counts only 98 % of each duration, because clocks drift. It stops a further 400 ms before a known end, such as the maximum
   * hold time, because a browser cannot detect that its device has slept for less than that.
   */
  validForMs(): number;
  /**
   * Requests a ticket, which proves to your backend that this user currently owns the lock. The ticket is a JSON Web Token (ES256) with the
   * claims `sub` (the user ID), `channel`, `lockName` and `fencingToken`. Every node publishes the keys that verify it at
   * `/.well-known/jwks.json`. An owner in shared mode cannot get a ticket.
   *
   * A ticket expires within a minute, and before the lock can expire, so get a new one for each request to your backend. Releasing or
   * revoking the lock does not invalidate the ticket, so the backend must also check the fencing token. The grant of a handle may return a
   * recent ticket again; see its option `withTicket`.
   * @example await fetch("/documents/7", { method: "PUT", body: "text", headers: { "Lock-Ticket": await grant.ticket() } });
   */
  ticket(): Promise<string>;
  /**
   * Hands the lock over to a user who is waiting for it, ahead of those who have waited longer. If that user is not waiting, the promise
   * rejects with -14007 `NOT_WAITING`, and you keep the lock.
   *
   * Finish your writes first: `signal.aborted` is true from the moment of the call, although the signal's listeners are only called when
   * the reply arrives. Inside `withLock`, your function continues without the lock, and `withLock` does not treat that as a failure.
   * @example await grant.handOver("carol");
   */
  handOver(userId: Name): Promise<void>;
}

/** The fields of a grant that come from the service. */
export interface GrantFields {
  /** The user ID of this client. */
  owner: string;
  /** How long an owner that goes offline keeps the lock, in seconds. */
  ttl: number;
  /** The fencing token, which increases with every grant of the lock. */
  fencingToken: number;
  /** How long the request waited in the queue. */
  waitedMs: number;
  /** How much longer the lock stays taken even if the page is closed, because of `keepSeconds` or `minHoldSeconds`. Otherwise absent. */
  keptMs?: number;
  /** Whether the grant is exclusive or shared. */
  mode?: LockMode;
  /**
   * The maximum remaining duration of the grant at the moment the service issued it. Absent if there is no limit. Use `validForMs()` for
   * the current value.
   */
  endsInMs?: number;
  /** Present if `endsInMs` is a deadline, which acquiring the lock again does not restart. */
  renewable?: false;
  /**
   * An upper bound on the fencing tokens of the lock's earlier grants. If it equals the token of your own previous grant, nobody else has
   * acquired the lock in between. Absent if the service does not know.
   */
  previousToken?: number;
  /**
   * Whether somebody else may have had the lock since this tab last had it, even across a reload. If true, load the protected data again
   * before you write. In the grant of a handle, the comparison is with that handle's previous grant instead of the tab's.
   */
  changedHands: boolean;
}

/** A lock that this client holds. */
export interface Grant extends LockReply, GrantFields, GrantSignal {}
/** Several locks that this client holds. `signal` aborts and `validForMs()` reaches 0 as soon as any one of the grants ends. */
export interface LocksGrant extends Omit<GrantSignal, "ticket" | "handOver">, LocksRef {
  /** The individual grants, in the order of `lockNames`. Each has its own `fencingToken`. */
  locks: Grant[];
}

/** A grant as `acquireLock` returns it when called with positional arguments. */
export interface GrantAnswer extends LockAnswer, GrantFields, GrantSignal {}

/** How to show a user, from the claims `name` and `picture` of the user's login token. Never render the name as HTML. */
export interface Profile {
  /** The display name. */
  name?: string;
  /** The URL of an avatar. */
  picture?: string;
}

/** The state of one lock, as listed by `getLock` and in snapshots. */
export interface LockDetail {
  /** The name of the lock. */
  lockName: string;
  /** The user ID of the owner, or an empty string if the lock is free. */
  owner: string;
  /** How long an owner that goes offline keeps the lock, in seconds. */
  ttl: number;
  /** The fencing token, which increases with every grant of the lock. */
  fencingToken: number;
  /** The owner's display name and avatar. */
  profile?: Profile;
  /** Present if the maximum hold time is a deadline, which the owner cannot restart by acquiring the lock again. */
  renewable?: false;
  /** When the owner acquired the lock, in milliseconds since the Unix epoch. */
  since: number;
  /** Whether the owner is online. An offline owner keeps the lock until the ttl runs out. */
  ownerOnline: boolean;
  /** If the owner is offline, the time until it loses the lock. */
  expiresInMs?: number;
  /** Present if no page holds the lock, and it is kept for its owner, whose next acquire gets it at once. */
  kept?: true;
  /** The maximum hold time of the lock, if it has one. */
  maxHoldSeconds?: number;
  /** How much longer the current owner may hold the lock. */
  endsInMs?: number;
  /** The maximum number of owners that can share the lock, if there is a limit. */
  maxHolders?: number;
  /** Present if only an admission grants the lock. */
  moderated?: true;
  /** Present if the lock is held in shared mode. `owner` is then the owner that has held it longest. */
  mode?: "shared";
  /** The number of owners that share the lock. */
  holderCount?: number;
  /** The first 100 owners that share the lock, plus this client if it is an owner. With `whole`, all of them. */
  holders?: LockHolder[];
  /** The owner's note. This is user-supplied text, so never render it as HTML. */
  note?: string;
  /** The number of waiters. */
  waiters: number;
  /** The first 100 waiters. Present if you passed `withQueue`. With `whole`, all of them. */
  queue?: QueueEntry[];
}

/** The fields common to both forms of the reply to `getLock`. */
export interface LockListFields {
  /** The number of locks in the channel. */
  totalLocks: number;
  /** The sequence number of the channel's latest lock event. */
  seq: number;
}

/** What `getLock` resolves to when called with an object. */
export interface LockListReply extends Reply, InChannel, LockListFields {
  /** All locks in the channel. */
  locks: LockDetail[];
}

/** What `getLock` resolves to when called with positional arguments. */
export interface LockListAnswer extends ChannelAnswer, LockListFields {
  /** All locks in the channel. */
  lockDetails: LockDetail[];
}

/** An owner of a shared lock. */
export interface LockHolder {
  /** If this owner is offline, the time until it loses the lock. */
  expiresInMs?: number;
  /** How much longer this owner may hold the lock, if there is a limit. */
  endsInMs?: number;
  /** This owner's note. This is user-supplied text, so never render it as HTML. */
  note?: string;
  /** The user ID. */
  userId: string;
  /** The display name and avatar, for the first 20 owners, or for all with `whole`. */
  profile?: Profile;
  /** When this owner acquired the lock, in milliseconds since the Unix epoch. */
  since: number;
  /** Whether this owner is online. */
  online: boolean;
  /** This owner's fencing token. Each owner of a shared lock has its own. */
  fencingToken: number;
}

/** An exclusive lock has one owner at a time. A shared lock can be held by several clients that all acquired it in shared mode. */
export type LockMode = "exclusive" | "shared";

/** A waiter in the queue of a lock. */
export interface QueueEntry {
  /** The user ID. */
  userId: string;
  /** The display name and avatar, for the first 20 waiters, or for all with `whole`. */
  profile?: Profile;
  /** When this waiter joined the queue, in milliseconds since the Unix epoch. */
  since: number;
  /** Whether this waiter is online. While it is offline, others are served first. */
  online: boolean;
  /** Present if this waiter asked for shared mode. */
  mode?: "shared";
  /** The message that this waiter sent to the owner with `askForLock`. This is user-supplied text, so never render it as HTML. */
  message?: string;
  /**
   * Set in the reply to `getLock` if this wait can never succeed because owners are waiting for each other's locks. To prevent that, always
   * acquire locks in the same order, or use `timeoutMs`.
   */
  deadlock?: true;
}

/** Options for creating or updating a lock. */
export interface SetLockOptions {
  // generated from RequestFields: setLock except renewable
  /**
   * The seconds for which an owner that goes offline keeps the lock. The service clamps them to the range from `ttlMinSeconds` to
   * `ttlMaxSeconds`. With the default settings that is 10 to 300, and a new lock has 10.
   */
  ttl?: number;
  /**
   * What to do if the lock exists: `"error"` fails with -14004, `"keep"` leaves the lock as it is, and `"update"` changes the settings that
   * the request contains. Defaults to `"error"`.
   */
  ifExists?: "error" | "keep" | "update";
  /** The maximum hold time. 0 means no limit, which is the default for a new lock. Must be 0 to 31,536,000. */
  maxHoldSeconds?: number;
  /** How many sessions may share the lock. 0 means no limit, which is the default for a new lock. Must be 0 to 1,000,000. */
  maxHolders?: number;
  /** If true, a new lock is temporary, and an existing one does not become permanent. Defaults to `false`. */
  temporary?: boolean;
  /**
   * If true, a new lock is moderated: only `admitWaiter` grants it. The request fails with -14004 if an existing lock differs from this
   * value.
   */
  moderated?: boolean;
  // end of generated part
  /**
   * With false, the maximum hold time is a deadline: an owner cannot restart it, and `keepLock` and handles do not take the lock again when
   * it has passed. Defaults to true.
   *
   * To give the owner more time, call `setLock` with `ifExists: "update"` and a new `maxHoldSeconds`. If the owner acquires the lock with
   * `keepSeconds`, choose a value that is large enough to cover any extension. `keepSeconds` counts from when the user first got the lock,
   * and extending the deadline does not change it.
   */
  renewable?: boolean;
}

/** Options for listing locks. */
export interface GetLockOptions {
  /** Whether to list the waiters. */
  withQueue?: boolean;
  /** Lists only the lock with this name. */
  only?: Name;
  /** With `only`, lists all waiters and owners of that lock, each with its profile. */
  whole?: boolean;
}

/** Whose waits `dropWaiter` ends. Pass either `userId` or `all`. */
export interface DropOptions {
  /** The user, with all sessions. */
  userId?: Name;
  /** Ends every wait. */
  all?: boolean;
  /** A text of at most 200 characters that the waiter's app can display. */
  reason?: string;
}

/** Options for acquiring a lock. */
export interface AcquireOptions {
  // generated from RequestFields: acquireLock single except maxHoldSeconds withWaiters keepSeconds timeoutMs withPosition takeOver create reacquire
  /**
   * Whether to own the lock alone, or to share it with others who ask for the shared mode. An owner that asks for the other mode is refused
   * with -14007. Defaults to `"exclusive"`.
   */
  mode?: "exclusive" | "shared";
  /**
   * The lock stays unavailable for this long, even if it is released. This suits a job that only one of several machines should run. Must
   * be 1 to 86,400.
   */
  minHoldSeconds?: number;
  /** A note for everybody who can see the lock. To change it, acquire the lock again. Must be at most 200 characters. */
  note?: string;
  /**
   * If false, a request from the owner restarts neither the maximum hold time nor the period for which the lock is kept. Defaults to
   * `true`.
   */
  renew?: boolean;
  /** If true, the request waits in the queue while the lock is busy. Otherwise it fails immediately with -14007. Defaults to `false`. */
  retry?: boolean;
  /** The ttl in seconds, if this request creates the lock. */
  ttl?: number;
  /** How many sessions may share the lock, if this request creates it. 0 means no limit. Must be 0 to 1,000,000. Defaults to `0`. */
  maxHolders?: number;
  // end of generated part
  /**
   * If true, a missing lock is created first. Such a lock is removed a few minutes after its last use, unless `setLock` makes it permanent.
   * Defaults to `false` in `acquireLock`, but to `true` in `keepLock`, handles and hooks.
   */
  create?: boolean;
  /**
   * The maximum time to wait when `retry` is set, up to one hour. `Infinity`, or any value above 2^31-1, means no limit. If the service
   * cannot be reached, the call rejects about a second after this time, with -14009 or -14002.
   */
  timeoutMs?: number;
  /**
   * The maximum time to hold the lock. A `lockEnding` event warns you before it runs out. Acquiring the lock again restarts the time,
   * provided that nobody is waiting.
   */
  maxHoldSeconds?: number;
  /**
   * Reserves the lock for the user for this many seconds, even if the page is reloaded or closed, or the user logs out. The user's next
   * page or device that acquires the lock gets it immediately, ahead of all waiters. `releaseLock` ends the reservation. The maximum is
   * 86,400, and the option cannot be combined with `mode: "shared"`.
   *
   * If the user opens a second tab, the lock stays with the first tab while that tab is open. The second tab has to wait, unless it moves
   * the lock to itself with `takeOver: { own: true }`.
   * @example rtm.lock.keepLock({ channel: "hall", lockName: "seat-12", keepSeconds: 900 }, (grant) => show(grant?.keptMs ?? 0));
   */
  keepSeconds?: number;
  /**
   * Aborting this signal leaves the queue and rejects the call with the signal's reason (an `AbortError` by default). If a grant is already
   * on its way, the SDK releases it.
   */
  signal?: AbortSignal;
  /**
   * Called with your place in the queue when you join it, and again whenever it changes. `expectedWaitMs` is an estimate based on how long
   * recent owners held the lock. It is absent if there is no reliable estimate.
   */
  onWaiting?: (place: { position: number; waiters: number; expectedWaitMs?: number }) => void;
  /**
   * Called while you own the lock, when others are waiting for it and whenever the queue changes.
   * @example
   * const onWanted = ({ next }: LockWantedEvent) => warn(`${next} waits`);
   * await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true, onWanted }, () => save());
   */
  onWanted?: (event: LockWantedEvent) => void;
  /** Emit `lockWanted` events while you own the lock. `onWanted` implies this option. */
  withWaiters?: boolean;
  /**
   * Take the lock from its current owner, ahead of all waiters. Requires the right to revoke the lock.
   * @example
   * const takeOver = { noticeSeconds: 20, reason: "We close." };
   * await rtm.lock.acquireLock({ channel: "shop", lockName: "cart", create: true, retry: true, takeOver });
   */
  takeOver?: TakeOver;
}

/**
 * Options for taking a lock over from its owner. When a user moves their own lock to another session, its maximum hold time and its
 * `keepSeconds` do not start again.
 *
 * If several people share one user ID, the service cannot tell them apart, so each of them can take the others' locks with `own: true`.
 */
export interface TakeOver {
  // generated from RequestFields: acquireLock.takeOver
  /**
   * The notice period: how long the owner keeps the lock to finish its work. With a notice period, the caller waits at the head of the
   * queue, so an acquire needs `retry`. Must be 0 to 60. Defaults to `0`.
   */
  noticeSeconds?: number;
  /** A reason that is passed on to the owner. Must be at most 200 characters. */
  reason?: string;
  /**
   * If true, the request only moves the lock from another session of the same user, which needs no right to revoke it. It fails with -14007
   * if another user has the lock. Defaults to `false`.
   */
  own?: boolean;
  // end of generated part
}

/** Options for releasing a lock. */
export interface ReleaseOptions {
  // generated from RequestFields: releaseLock single except acquireId to
  /** If true, a lock that was acquired with `keepSeconds` is kept for the user, as it would be after a logout. Defaults to `false`. */
  keep?: boolean;
  /** The request succeeds only if this is the fencing token of the current grant. It requires `lockName`. */
  fencingToken?: number;
  // end of generated part
  /** Hand the lock over to this user, who must be waiting for it. See the grant's `handOver` method. */
  to?: string;
}

/** The fields common to all events of a subscribed channel. */
interface ChannelEvent extends InChannel, Timestamped {
  /** An alias for `channel`. */
  channelName: string;
}

/** Who is taking a lock from its owner, and why. These fields are present with the cause `REVOKED` and during a take-over. */
interface Revocation {
  /** A user ID, or the name that an operator gave. */
  revokedBy?: string;
  /** The reason, if one was given. This text comes from another user, so never render it as HTML. */
  reason?: string;
}

/** All fields that a lock event can have. `LockEvent` defines which are present for each `eventType`. */
export interface LockEventFields
  extends ChannelEvent, Revocation, Partial<Pick<LockDetail, "lockName" | "owner" | "ttl" | "fencingToken" | "profile" | "kept">> {
  /** The category of the event. */
  event: "lock";
  /** A sequence number that increases by one with each lock event of the channel. `QUEUE` events have none. */
  seq?: number;
  /** The user ID of the previous owner. */
  previousOwner?: string;
  /** Present if no page holds the lock but it is still reserved for its owner: the time until the reservation ends. */
  expiresInMs?: number;
  /** The new owner's note. This is user-supplied text, so never render it as HTML. */
  note?: string;
  /** The user whose call caused the event, or `_admin` for an operator. */
  publisher?: string;
  /** In an `ACQUIRED` event, the backend's user, if it has taken the lock as a lease for the new owner. */
  takenBy?: string;
  /** How the previous owner lost the lock. */
  cause?: string;
  /** In a `SET` event, the maximum hold time of the lock. Absent if there is no limit. */
  maxHoldSeconds?: number;
  /** In a `SET` event, the maximum number of owners that can share the lock. Absent if there is no limit. */
  maxHolders?: number;
  /**
   * Present if the lock is held in shared mode. The event then means that `publisher` has joined the owners or `previousOwner` has left
   * them, and `holderCount` says how many there are now.
   */
  mode?: "shared";
  /** The number of owners that share the lock. */
  holderCount?: number;
  /** The first 100 owners, if the event changed them. */
  holders?: LockHolder[];
  /** All locks in the channel. */
  snapshot?: LockDetail[];
  /** The number of waiters. */
  waiters?: number;
  /** The waiters, starting with the one that is next. */
  queue?: QueueEntry[];
}

/**
 * A snapshot of all locks in the channel. It is the first event after you subscribe, and is sent again whenever events may have been
 * missed.
 */
export interface LockSnapshotEvent extends LockEventFields {
  /** What happened. */
  eventType: "SNAPSHOT";
  /** All locks in the channel. */
  snapshot: LockDetail[];
}

/** A lock was created, updated or removed, or its owner changed. */
export interface LockChangeEvent extends LockEventFields {
  /** What happened. `KEPT` means that a lease has ended and its user keeps the lock, as when a backend assigns it. */
  eventType: "SET" | "ACQUIRED" | "RELEASED" | "EXPIRED" | "REMOVED" | "KEPT";
  /** The name of the lock. */
  lockName: string;
  /** The user ID of the owner after the change, or an empty string if the lock is free. */
  owner: string;
  /** How long an owner that goes offline keeps the lock, in seconds. */
  ttl: number;
}

/** Reports who is waiting for a lock and whether its owners are online. Sent only if you subscribed with `withQueue`. */
export interface LockQueueEvent extends LockEventFields {
  /** What happened. */
  eventType: "QUEUE";
  /** The name of the lock. */
  lockName: string;
  /** The first 20 owners. `online` and `expiresInMs` tell you who is offline and how much longer they keep the lock. */
  holders: LockHolder[];
  /** The number of waiters. */
  waiters: number;
  /** The first 20 waiters, starting with the one that is next. */
  queue: QueueEntry[];
}

/** Any lock event. Check `eventType` to narrow the type: if it is `"SNAPSHOT"`, for example, `event.snapshot` is defined. */
export type LockEvent = LockSnapshotEvent | LockChangeEvent | LockQueueEvent;

/** The contents of a channel's storage. Subscribers receive a `SNAPSHOT` first, and then an `UPDATE` after each change. */
export interface StorageEvent extends ChannelEvent {
  /** The category of the event. */
  event: "storage";
  /** What happened. */
  eventType: "SNAPSHOT" | "UPDATE";
  /** The revision of the channel's storage as a whole, which increases with each write. */
  majorRevision: number;
  /** All items in the storage, by key. An `UPDATE` also contains the whole storage, so a key that is missing has been removed. */
  metadata: Record<string, MetadataItem>;
  /** The user who made the change. */
  publisher?: string;
}

/** The state of a client's connection. */
export type LinkState =
  /** Not logged in, or logged out. */
  | "IDLE"
  | "CONNECTING"
  | "CONNECTED"
  /** The connection was lost. The client reconnects automatically. A move to another node also shows as a brief `DISCONNECTED`. */
  | "DISCONNECTED"
  /** Like `DISCONNECTED`, but the outage has lasted so long that requests are no longer queued. */
  | "SUSPENDED"
  /**
   * The client does not reconnect automatically, because the token or the page's origin was refused, another connection took over the
   * session, or a login timed out. Call `login` to try again. After a refused token, a waiting `keepLock` also tries again.
   */
  | "FAILED";

/** The state of the connection has changed. */
export interface LinkStateEvent {
  /** The new state. */
  currentState: LinkState;
  /** The previous state. */
  previousState: LinkState;
  /** A human-readable explanation. */
  reason: string;
  /** Whether the client has just connected to a session that it had before. If not, it has none of its earlier locks. */
  isResumed: boolean;
  /** Always `MESSAGE`, for apps that come from another SDK. */
  serviceType: "MESSAGE";
  /** Present if the login was refused, such as -10005 for an invalid login token. */
  errorCode?: number;
  /** When the state changed, in milliseconds since the Unix epoch, according to the local clock. */
  timestamp: number;
}

/** The fields common to all events that are addressed to this session only. */
interface ForSession {
  /** The category of the event. */
  event: "session";
}

/** The fields common to all events about a lock that this client holds. */
export interface SessionLockEvent extends ForSession, InChannel {
  /** The name of the lock. */
  lockName: string;
  /** The fencing token, which identifies the grant that the event is about. */
  fencingToken: number;
}

/**
 * This client has lost a lock, because the lock was revoked or removed, has expired, or is no longer part of the session (`SESSION_LOST`),
 * or because the previous page held it and this page has not asked for it (`UNCLAIMED`).
 * The event is not emitted for a lock that `withLock` released because `grant.signal` had aborted.
 */
export interface LockLostEvent extends SessionLockEvent, Revocation {
  /** The type of the event. */
  type: "LOCK_LOST";
  /** Why the lock was lost. */
  cause: LockLostCause;
  /** With the cause `REMOVED`, the limit that the lock had. */
  maxHolders?: number;
  /** Present if the lock is moderated. */
  moderated?: true;
}

/**
 * Reports who is waiting for a lock that this client holds. Emitted at most four times a second, and only for locks acquired with
 * `withWaiters` or `onWanted`.
 */
export interface LockWantedEvent extends SessionLockEvent {
  /** The type of the event. */
  type: "LOCK_WANTED";
  /** The user who gets the lock when it is released, or an empty string if no waiter is online. */
  next: string;
  /** The number of waiters. */
  waiters: number;
  /** The first 20 waiters. */
  queue: QueueEntry[];
}

/**
 * This client and `owner` are waiting for each other's locks, directly or through other clients, so neither wait can succeed. To break the
 * deadlock, release a lock that you hold, or stop waiting with `cancelAcquire`.
 */
export interface DeadlockEvent extends ForSession, InChannel, Timestamped {
  /** The type of the event. */
  type: "DEADLOCK";
  /** The lock that this client is waiting for. */
  lockName: string;
  /** The user who owns that lock and is also waiting. */
  owner: string;
}

/**
 * This client is about to lose a lock, because its maximum hold time is running out or another user is taking it over. Finish your work and
 * release the lock.
 */
export interface LockEndingEvent extends SessionLockEvent, Revocation {
  /** The type of the event. */
  type: "LOCK_ENDING";
  /** The time until this client loses the lock. */
  endsInMs: number;
}

/** This client keeps the lock after all, because the take-over was withdrawn or `setLock` changed the maximum hold time. */
export interface LockKeptEvent extends SessionLockEvent {
  /** The type of the event. */
  type: "LOCK_KEPT";
  /** How much longer this client may hold the lock. Absent if there is no limit. */
  endsInMs?: number;
}

/**
 * The login token is about to expire. If you passed `getToken`, the client renews it automatically. Otherwise, call `renewToken`.
 *
 * If the token does expire, the connection is closed, and the state is `FAILED` until you call `login` with a new token. The session keeps
 * its locks for their ttl.
 */
export interface TokenWillExpireEvent extends ForSession, Timestamped {
  /** The type of the event. */
  type: "TOKEN_WILL_EXPIRE";
  /** When the token expires, in milliseconds since the Unix epoch. Like `timestamp`, it is based on the service's clock. */
  expiresAt: number;
}

/**
 * Any event that the service sends to this session only: `LOCK_LOST`, `LOCK_ENDING`, `LOCK_KEPT`, `LOCK_WANTED`, `WAITING`,
 * `SUBSCRIPTION_ENDED`, `TOKEN_WILL_EXPIRE` or `NODES`.
 */
export interface SessionEvent extends ForSession {
  /** The type of the event. */
  type: string;
  [field: string]: unknown;
}

/** The events that a client emits, keyed by the name that you pass to `addEventListener`. */
export interface EventMap {
  /** A lock in a subscribed channel has changed. */
  lock: LockEvent;
  /** The storage of a subscribed channel has changed. */
  storage: StorageEvent;
  /** The state of the connection has changed. */
  linkState: LinkStateEvent;
  /** This client has lost a lock. */
  lockLost: LockLostEvent;
  /** This client is about to lose a lock. */
  lockEnding: LockEndingEvent;
  /** This client keeps a lock that it was about to lose. */
  lockKept: LockKeptEvent;
  /** Others are waiting for a lock that this client holds. */
  lockWanted: LockWantedEvent;
  /** This client and another one are waiting for each other's locks. */
  deadlock: DeadlockEvent;
  /** The login token is about to expire. */
  tokenWillExpire: TokenWillExpireEvent;
  /**
   * Emitted together with `tokenWillExpire`. The value is always an empty string, because the token that expires belongs to the login and
   * not to a channel.
   */
  tokenPrivilegeWillExpire: string;
  /** Every event that is addressed to this session only, including those that also have a name of their own. */
  session: SessionEvent;
}

/** Which events of a channel to receive. */
export interface SubscribeOptions {
  // generated from RequestFields: subscribe except compact storageChanges
  /** Whether to receive lock events. Defaults to `true`. */
  withLock?: boolean;
  /** Whether to receive storage events. Defaults to `false`. */
  withStorage?: boolean;
  /** Whether to receive `QUEUE` events, which list the waiters. Defaults to `false`. */
  withQueue?: boolean;
  // end of generated part
  /** Defaults to `"MESSAGE"`. */
  channelType?: ChannelType;
  /** An alias for `withStorage`. */
  withMetadata?: boolean;
}

/** An item to write. */
export interface MetadataInput {
  // generated from RequestFields: setChannelMetadata.data
  /** The key, which consists of 1 to 32 printable ASCII characters. */
  key: string;
  /** Any string. */
  value: string;
  /** The revision that the key must have. With 0, the key must not exist yet. With -1, nothing is checked. Defaults to `-1`. */
  revision?: number;
  // end of generated part
}

/** An item in a call with positional arguments. Without a `value`, the empty string is stored. */
export type PositionalMetadataInput = Omit<MetadataInput, "value"> & { value?: string };

/** An item of a channel's storage. */
export interface MetadataItem {
  /** The stored string. */
  value: string;
  /** The revision of this item, which increases each time the item is written. */
  revision: number;
  /** When the item was last written, in milliseconds since the Unix epoch. */
  updated: number;
  /** The user who wrote it. */
  authorUid: string;
}

/** What `commitLock` does. */
export interface CommitOptions {
  // generated from RequestFields: commitLock list except lockNames storage
  /** The revision that the storage must have. With 0, the storage must be empty. With -1, nothing is checked. Defaults to `-1`. */
  majorRevision?: number;
  /** Whether to release the locks or to remove them. Defaults to `"release"`. */
  then?: "release" | "remove";
  // end of generated part
  /** The items to write to the channel's storage. */
  storage?: MetadataInput[];
}

/**
 * Conditions for a write. With `lockName`, the write succeeds only while this client owns that lock. You may omit `lockName`,
 * `fencingToken` and `ticket`, but a call that passes one as `undefined` or null is refused with -10014.
 */
export interface MetadataGuard {
  /** Write only if the channel's storage is at this revision. Omit it or pass -1 to skip the check. */
  majorRevision?: number;
  /** Write only while this client owns this lock. With positional arguments, an empty string means that no lock is checked. */
  lockName?: string;
  /** Together with `lockName`, write only if this is still the current fencing token. A later grant makes it stale. */
  fencingToken?: number;
  /** Pass `"shared"` to allow the write while this client shares the lock with others. */
  mode?: LockMode;
  /**
   * For backends, as an alternative to `lockName`: the ticket of a user who owns a lock in the channel. The write is made on behalf of that
   * user.
   */
  ticket?: string;
}

/** The fields that describe a channel's storage in every storage reply. */
export interface MetadataFields {
  /** The number of items in the channel's storage. */
  totalCount: number;
  /** The revision of the channel's storage as a whole, which increases with each write. */
  majorRevision: number;
}

/** The reply of a storage method that was called with an object. */
export interface MetadataReply extends Reply, InChannel, MetadataFields {}
/** The reply of a storage method that was called with positional arguments. */
export interface MetadataAnswer extends ChannelAnswer, MetadataFields {}

/**
 * Options for creating a client. A duration, here or in the options of a handle, may be a number or a numeric string. An invalid duration
 * is replaced by its default, with a warning.
 */
export interface RTMOptions {
  /**
   * The URL of a node, such as `wss://example.com/rtm`. An `https:` URL or one relative to the page also works. The default is `/rtm` on
   * the page's own host, under the same path prefix as the SDK if the SDK was loaded from that host.
   *
   * For a cluster, you can pass the URLs of several nodes. The client starts with a random one. When a connection
   * closes or stops responding, it picks one of the others at random, and when a connection cannot be established, it tries the next in the
   * list. The session continues on the new node, with its locks and its places in queues. A reloaded page finds its session if it passes
   * the same URLs, in any order.
   * @example new RTM({ url: ["wss://a.example.com/rtm", "wss://b.example.com/rtm"], userId: "alice" });
   */
  url?: string | string[];
  /** With false, the client tries the URLs in the given order, so all pages go to the first node that works. The default is true. */
  shuffleUrls?: boolean;
  /** The user ID by which the service and other users know this client. */
  userId: string;
  /** The login token, if the service requires one. Not needed if you pass `getToken`. */
  token?: string;
  /**
   * Called whenever the client needs a login token: at the first login if there is no `token`, and when a token expires or is refused. It
   * is also called when a request is refused for a missing right. That request is then tried once more with the new token.
   *
   * The client cannot log in until this function returns, so give its `fetch` a timeout. A client does not call it again while a call is
   * running, unless that call outlasts an attempt to log in, or delays a later attempt or a renewal by half of `connectTimeoutMs`.
   *
   * If it throws, the client calls it again after a pause, and reports the error as the `reason` of a `linkState` event. Display that
   * reason if the user may have to sign in again. If two new tokens in a row are refused, a handle also reports the refusal in its `error`,
   * and keeps trying.
   */
  getToken?: () => string | Promise<string>;
  /**
   * How long a login may take before it rejects. With several URLs, the time is divided among them. After a lost connection, each attempt
   * to reconnect has the same limit. Defaults to 10,000.
   */
  connectTimeoutMs?: number;
  /** How long to wait for the reply to a request, on top of any time that the request itself asked to wait. Defaults to 30,000. */
  requestTimeoutMs?: number;
  /** How long the client may be disconnected before its state becomes `SUSPENDED` and pending requests fail. Defaults to 120,000. */
  suspendAfterMs?: number;
  /** Called with the text of every frame that is sent or received. Its errors are logged to the console. */
  onFrame?: (direction: "in" | "out", text: string) => void;
  /**
   * The WebSocket implementation to use, with no fallback. By default, the client uses the browser's `WebSocket`, and falls back to HTTP on
   * networks that block WebSockets.
   *
   * | Value | Use it |
   * | --- | --- |
   * | `globalThis.WebSocket` | to turn off the HTTP fallback |
   * | `HttpSocket` from `rtm-locks/http` | to always connect over HTTP |
   * | a constructor compatible with the browser's | in a runtime without one, with the package `ws`, and in tests |
   */
  WebSocket?: new (url: string, protocol: string) => unknown;
}

/** An error returned by the service, with the fields of its reply, or raised by the SDK itself (-10002, -14001, -14002, -14007, -14009). */
export class RtmError extends Error {
  /** `"RtmError"`, except for a `LockLostError` from `locks().request`, which is named `"AbortError"`. */
  name: "RtmError" | "AbortError";
  /** Always true. */
  error: true;
  /** The error code. The codes are listed in `src/docs/reference/errors.md#error-codes`. */
  errorCode: number;
  /** An alias for `errorCode`. */
  code: number;
  /**
   * The name of the failed operation in the wire protocol. For calls with positional arguments, and for errors that the SDK raises itself,
   * it is the name of the method.
   */
  operation: string;
  /** A human-readable explanation, identical to `message`. */
  reason: string;
  /** Further details, such as the `cause`. */
  detail?: { cause?: string; [field: string]: unknown };
  /** Whether the same request may succeed later. If the code is -14002, the request may also have taken effect already. */
  retryable: boolean;
  /** If the code is -10021, how many milliseconds to wait before you try again. */
  retryAfterMs?: number;
}

/** Why a grant ended. */
export type LockLostCause =
  /** A user or an operator called `revokeLock`, or somebody took the lock over. */
  | "REVOKED"
  /** The lock was removed with `removeLock`, or another client used `steal`. */
  | "REMOVED"
  /** The whole channel was removed with `removeChannel`. */
  | "CHANNEL_REMOVED"
  /** A later request by this client used `steal`. */
  | "STOLEN"
  /** The client was offline for longer than the lock's ttl. */
  | "OFFLINE"
  /** The maximum hold time ran out. */
  | "MAX_HOLD"
  /** The deadline of a lock that is not `renewable` has come. */
  | "DEADLINE"
  /** A handle released the lock for a waiter, because its own user was inactive for `idleMs`. */
  | "IDLE"
  /** This client released the lock or handed it over, as with a handle's `give`. After a hand-over, `to` names the recipient. */
  | "RELEASED"
  /** The service could not resume the session, or the session no longer holds the lock. */
  | "SESSION_LOST"
  /** The tab's previous page held the lock, and this page did not ask for it in time. */
  | "UNCLAIMED"
  /** This client logged out. */
  | "LOGOUT"
  /** Another connection took over the session, or another client on this page did so after a hot reload. */
  | "TAKEN_OVER"
  /** The user left the page, which is being unloaded or put into the back/forward cache. */
  | "PAGE_HIDDEN"
  /** The service was silent for about the lock's ttl. */
  | "UNCERTAIN"
  /** The client has received a newer grant for the same lock. */
  | "REPLACED"
  /** The grant had ended before the acquire could return it, for example through a `releaseLock` right behind the acquire. */
  | "LOST"
  | (string & {});

/**
 * The lock was lost while the code that it protects was running. This error is the abort reason of `grant.signal`, and `withLock` and
 * `locks().request` reject with it. When it comes from `request`, its `name` is `AbortError`, to match `navigator.locks`. Its code is
 * -14001.
 * @example
 * try {
 *   await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true }, () => save());
 * } catch (error) {
 *   if (error instanceof LockLostError) warn(`saved without the lock: ${error.detail.reason ?? error.detail.cause}`);
 *   else throw error;
 * }
 */
export class LockLostError extends RtmError {
  /**
   * Why the lock was lost. With the cause `REVOKED`, `revokedBy` says who took the lock, and `reason` says why, if a reason was given.
   * After a hand-over, `to` is the user who received the lock. `moderated` is present if the service has ended the grant of a moderated
   * lock.
   */
  detail: { cause: LockLostCause; revokedBy?: string; reason?: string; to?: string; moderated?: true };
  /** The return value of your function, if it ran to completion. */
  result?: unknown;
}

/**
 * The methods for working with locks. If a call is rate limited (-10021), the client retries it until the call times out. It sends a
 * large batch a few hundred calls at a time, and calls for a held or awaited lock, such as releases and take-overs, do not wait for it.
 * A loop can make 100,000 calls without awaiting them. Up to a thousand of each kind are under way, and 300 for one lock. The others wait
 * in the client, and so does any call that must not overtake them, even a release. A call that still finds no room after
 * `requestTimeoutMs`, or after its own `timeoutMs`, fails with -14009 and has no effect. Releases, commits, cancellations and waits without
 * a timeout stay until it is their turn. A logout or leaving the page begins the waiting calls without a pause. `keepLock` and handles
 * wait only for the calls for their lock.
 *
 * Calls that change the same lock take effect in the order in which you make them, even if you do not await them. While a call is being
 * retried, later ones wait for it. A call that was already on its way is repeated afterwards. A release or a cancellation is sent at once,
 * unless a commit is pending, and is repeated if an earlier acquire is retried. `removeLock`, `revokeLock` and `commitLock` are sent once
 * the earlier calls have been answered or queued, or at a logout or when the page is left. Releases and guarded writes do not overtake
 * them, and no storage call overtakes a commit that is waiting. The three are refused with -10014 if you pass `fencingToken`, `owner` or a
 * commit's `lockName` as `undefined` or null. `admitWaiter`, `moveWaiter` and `dropWaiter` take their turn as `revokeLock` does.
 *
 * Most methods have two forms. Called with an object, they resolve to the reply as the wire protocol defines it. Called with positional
 * arguments, they resolve to the same reply with that form's field names, such as `channelName`.
 *
 * The service sees a client as a single owner, so the client itself decides which of its calls has a lock. Calls of `withLock`, `holdLock`
 * and `locks().request` for the same lock take turns, as `withLock` describes. The client sends each of their requests only when the
 * previous request for that lock has been answered. The basic calls, such as `acquireLock`, and a `request` with `steal` do not wait for a
 * turn and are sent at once. The exception is an `acquireLock` in shared mode with `retry`, which waits together with the client's other
 * calls in shared mode.
 */
export interface LockApi {
  /**
   * Creates a lock.
   * @example await rtm.lock.setLock({ channel: "shop", lockName: "cart", ttl: 30 });
   * @example await rtm.lock.setLock("shop", "MESSAGE", "cart", { ttl: 30 });
   */
  setLock(lock: Loose<LockRef & SetLockOptions>): Promise<LockReply & { ttl: number }>;
  /** Creates a lock. This overload takes positional arguments. */
  setLock(
    channelName: Name, channelType: ChannelType, lockName: Name, options?: Loose<SetLockOptions>,
  ): Promise<LockAnswer & { ttl: number }>;

  /**
   * Acquires a lock, or joins its queue if `retry` is set. You are responsible for releasing the lock, even after `grant.signal` has
   * aborted (see `GrantSignal`). If the grant has ended by the time it arrives, the call rejects with a retryable `LockLostError`.
   *
   * If this client already owns the lock, even through a running `withLock`, the call resolves immediately with the same grant.
   * Acquisitions are not counted, so the first release ends the grant.
   * @example
   * const grant = await rtm.lock.acquireLock({ channel: "shop", lockName: "cart", create: true, retry: true });
   * await fetch("/save", { method: "POST", headers: { "Fencing-Token": `${grant.fencingToken}` }, signal: grant.signal });
   * @example const grant = await rtm.lock.acquireLock("shop", "MESSAGE", "cart", { retry: true, create: true });
   */
  acquireLock(lock: Loose<LockRef & AcquireOptions>): Promise<Grant>;
  /**
   * Acquires several locks atomically: either all of them or none. Pass the result to `releaseLock` to release them.
   * @example await rtm.lock.releaseLock(await rtm.lock.acquireLock({ channel: "shop", lockNames: ["cart", "stock"], create: true }));
   */
  acquireLock(locks: Loose<LocksRef & AcquireOptions>): Promise<LocksGrant>;
  /** Acquires a lock, or joins its queue if `retry` is set. This overload takes positional arguments. */
  acquireLock(channelName: Name, channelType: ChannelType, lockName: Name, options?: Loose<AcquireOptions>): Promise<GrantAnswer>;

  /**
   * Stops waiting for a lock, as aborting the call's `signal` would. This also cancels every `withLock` of this client that is waiting for
   * the lock. The cancelled calls reject with -14007.
   * @example const { cancelled } = await rtm.lock.cancelAcquire({ channel: "shop", lockName: "cart" });
   */
  cancelAcquire(lock: Loose<LockRef>): Promise<LockReply & { cancelled: boolean }>;
  /** Stops waiting for a lock. This overload takes positional arguments. */
  cancelAcquire(channelName: Name, channelType: ChannelType, lockName: Name): Promise<LockAnswer & { cancelled: boolean }>;

  /**
   * Releases a lock. The client retries the release until the service has received it, across reconnects and even after this promise has
   * rejected. A retried release never ends a grant that your app receives later: if it crosses with a new acquire, that acquire rejects
   * with a retryable `LockLostError`.
   * @example await rtm.lock.releaseLock(grant);
   * @example await rtm.lock.releaseLock("shop", "MESSAGE", "cart");
   */
  releaseLock(lock: Loose<(LockRef | LockAnswer) & ReleaseOptions>): Promise<LockReply>;
  /** Releases several locks. */
  releaseLock(locks: Loose<LocksRef>): Promise<Reply>;
  /** Releases a lock. This overload takes positional arguments. */
  releaseLock(channelName: Name, channelType: ChannelType, lockName: Name, options?: Loose<ReleaseOptions>): Promise<LockAnswer>;

  /**
   * Writes to the channel's storage and releases or removes the lock in one step, provided that this client still owns it. The grant ends
   * with this call: if the service refuses the commit, nothing is written and the lock is released. A call with a bad argument changes
   * nothing. You can also call it inside `withLock`.
   * @example
   * const grant = await rtm.lock.acquireLock({ channel: "shop", lockName: "cart", create: true });
   * await rtm.lock.commitLock({ ...grant, storage: [{ key: "cart", value: "paid" }], then: "remove" });
   */
  commitLock(commit: Loose<(LockRef | LocksRef) & CommitOptions & { fencingToken?: number }>): Promise<MetadataReply>;

  /**
   * Sends a message of at most 200 characters to the owner of a lock that this client is waiting for. It replaces this client's previous
   * message, and everybody who can see the queue can read it. Rejects with -14007 `NOT_WAITING` if this client is not waiting.
   * @example await rtm.lock.askForLock({ channel: "shop", lockName: "cart", message: "May I?" });
   * @example await rtm.lock.askForLock("shop", "MESSAGE", "cart", "May I?");
   */
  askForLock(lock: Loose<LockRef & { message: string }>): Promise<void>;
  /** Sends a message to the owner of a lock that this client is waiting for. This overload takes positional arguments. */
  askForLock(channelName: Name, channelType: ChannelType, lockName: Name, message: string): Promise<void>;

  /**
   * Takes a lock away from its owner. With `owner` or `fencingToken`, it revokes only the grants of that user or that one grant, and
   * rejects with -14006 if there is none. `reason` is a text of at most 200 characters that the owner's app can display.
   * @example await rtm.lock.revokeLock({ channel: "shop", lockName: "cart", owner: "bob", reason: "the shop closes" });
   * @example await rtm.lock.revokeLock("shop", "MESSAGE", "cart", "bob");
   */
  revokeLock(lock: Loose<LockRef & { owner?: Name; fencingToken?: number; reason?: string }>): Promise<LockReply & { owner: string }>;
  /** Takes a lock away from its owner. This overload takes positional arguments. */
  revokeLock(
    channelName: Name, channelType: ChannelType, lockName: Name, owner?: Name, options?: Loose<{ fencingToken?: number; reason?: string }>,
  ): Promise<LockAnswer & { owner: string }>;
  /**
   * An alias for `revokeLock`.
   * @example await rtm.lock.revokeLockLock("shop", "MESSAGE", "cart", "bob");
   */
  revokeLockLock: LockApi["revokeLock"];

  /**
   * Grants a moderated lock to one online session of a waiting user. Admitting an owner changes nothing. Rejects with -14007 and the cause
   * `BUSY` if no seat is free, or `NOT_WAITING`. Like `moveWaiter` and `dropWaiter`, it needs the right `revoke`.
   * @example await rtm.lock.admitWaiter({ channel: "class", lockName: "stage", userId: "bob" });
   */
  admitWaiter(waiter: Loose<LockRef & { userId: Name }>): Promise<LockReply & { owner: string; fencingToken: number }>;

  /**
   * Moves a user in the queue of a moderated lock, but never ahead of a take-over. `position` starts at 1, and counts the `waiters` of
   * `queue`. A position past the end means last. Resolves to the position that the user then has.
   * @example await rtm.lock.moveWaiter({ channel: "class", lockName: "stage", userId: "bob", position: 1 });
   */
  moveWaiter(waiter: Loose<LockRef & { userId: Name; position: number }>): Promise<LockReply & { position: number }>;

  /**
   * Ends the waits of one user, or all waits, for any lock. They fail with -14007 and the cause `DROPPED`, with `droppedBy` and `reason` in
   * `detail`. So do the calls that wait behind them in their client. Handles and `keepLock` do not ask again by themselves.
   * @example await rtm.lock.dropWaiter({ channel: "class", lockName: "stage", all: true, reason: "no more questions" });
   */
  dropWaiter(waiter: Loose<LockRef & DropOptions>): Promise<LockReply & { dropped: number }>;

  /**
   * Lists all locks in a channel.
   * @example const { totalLocks, locks } = await rtm.lock.getLock({ channel: "shop", withQueue: true });
   * @example const { totalLocks, lockDetails } = await rtm.lock.getLock("shop", "MESSAGE");
   */
  getLock(channel: Loose<ChannelRef & GetLockOptions>): Promise<LockListReply>;
  /** Lists all locks in a channel. This overload takes positional arguments. */
  getLock(channelName: Name, channelType: ChannelType, options?: Loose<GetLockOptions>): Promise<LockListAnswer>;
  /**
   * An alias for `getLock`.
   * @example const { lockDetails } = await rtm.lock.getLocks("shop", "MESSAGE");
   */
  getLocks: LockApi["getLock"];
  /**
   * An alias for `getLock`.
   * @example const { lockDetails } = await rtm.lock.getLockLock("shop", "MESSAGE");
   */
  getLockLock: LockApi["getLock"];

  /**
   * Removes a lock, even if it is held. With `onlyIfFree`, the lock is removed only if nobody holds it. With `fencingToken`, the call
   * rejects with -14006 unless that is the token of a current grant, or of a free lock's latest grant. Waiters are refused with -14008.
   *
   * Handles, `keepLock` and a waiting `withLock` with `create` then create the lock again, unless it was moderated or that would lift its
   * `maxHolders`.
   * @example await rtm.lock.removeLock({ channel: "shop", lockName: "cart" });
   * @example await rtm.lock.removeLock("shop", "MESSAGE", "cart");
   */
  removeLock(lock: Loose<LockRef & { onlyIfFree?: boolean; fencingToken?: number }>): Promise<LockReply>;
  /** Removes a lock. This overload takes positional arguments. */
  removeLock(
    channelName: Name, channelType: ChannelType, lockName: Name, options?: Loose<{ onlyIfFree?: boolean; fencingToken?: number }>,
  ): Promise<LockAnswer>;
  /**
   * An alias for `removeLock`.
   * @example await rtm.lock.removeLockLock("shop", "MESSAGE", "cart");
   */
  removeLockLock: LockApi["removeLock"];

  /**
   * Acquires a lock, runs your function, and releases the lock whether the function returns or throws. Resolves to the function's result.
   * The call waits for the lock unless `retry` is false.
   *
   * If `grant.signal` aborts while the function is running, the function continues without the lock, which is released immediately or as
   * soon as the client has reconnected. `withLock` then rejects with a `LockLostError` that contains the function's result.
   *
   * The service sees a client as a single owner, so calls by one client for the same lock take turns. A call waits for any earlier
   * `withLock`, and for as long as an `acquireLock` of the same client is waiting for the lock or holding it. `timeoutMs` limits this local
   * wait and the wait in the service's queue together. With `mode: "shared"`, calls by one client run concurrently, just as calls by
   * different clients do. A call may overtake one with `lockNames` that is waiting for another of its locks.
   *
   * While a handle or a `keepLock` of this client has the lock, `withLock` joins that hold instead of acquiring the lock. Your function
   * then runs with the existing grant, in turn with other calls that have joined, and the lock is not released until the function has
   * ended. Options that would be sent to the service, such as `note`, have no effect. Unless the call is in shared mode, handles save
   * before your function runs, and load again afterwards.
   *
   * A call that joins such a hold gets the page's grant, which may be exclusive although the call asked for the shared mode. Calls in
   * shared mode run together only while no other client is waiting for the lock.
   *
   * `withLock` is not reentrant. If your function awaits another `withLock` for the same lock, the inner call rejects after two seconds
   * with the cause `WAITS_FOR_ITSELF`. The SDK can recognise an inner call only before your function's first `await`. A later one keeps
   * waiting, with a warning in the console after ten seconds. Pass your grant on instead of asking for the lock again. Do the same in a
   * handle's `load` or `save`, where a `withLock` for the handle's lock would also wait for your own function to end.
   *
   * If two clients each hold the lock that the other is waiting for, they deadlock, which `getLock` with `withQueue` reveals. To avoid or
   * resolve a deadlock, acquire the locks in a single call, acquire them in the same order everywhere, set `timeoutMs` and release what you
   * hold when it expires, or revoke one of the locks. The service cannot see a deadlock between the calls of a single client. To find one,
   * list the client's waiting calls with `rtm.locks(channel).query()`.
   * @example
   * const total = await rtm.lock.withLock({ channel: "shop", lockName: "cart", create: true }, { timeoutMs: 5000 }, async (grant) => {
   *   return (await fetch("/checkout", { method: "POST", signal: grant.signal })).json();
   * });
   */
  withLock<T>(lock: Loose<LockRef & AcquireOptions>, run: (grant: Grant) => T | Promise<T>): Promise<T>;
  /** Runs your function while holding a lock. This overload takes the options as a separate argument. */
  withLock<T>(lock: Loose<LockRef & AcquireOptions>, options: Loose<AcquireOptions>, run: (grant: Grant) => T | Promise<T>): Promise<T>;
  /**
   * Runs your function while holding several locks, which are acquired atomically. Two such calls never deadlock, in whatever order they
   * list their locks. Do not acquire any other lock inside the function.
   *
   * While this call waits for an earlier call of the same client, later calls may overtake it, because the earlier call may need them to
   * finish. To avoid starvation, once this call is blocked only by calls that overtook it, it stops further calls from overtaking for a
   * second. That period doubles each time.
   * @example
   * await rtm.lock.withLock({ channel: "shop", lockNames: ["cart", "stock"], create: true }, async ({ locks: [cart, stock] }) => {
   *   await move(cart.fencingToken, stock.fencingToken);
   * });
   */
  withLock<T>(locks: Loose<LocksRef & AcquireOptions>, run: (grant: LocksGrant) => T | Promise<T>): Promise<T>;

  /**
   * Creates an observable store that tells you who owns one lock. While the store has subscribers, it logs in and watches the lock. All
   * stores of a channel share one subscription. `withQueue` keeps `ownerOnline`, `waiters` and `note` up to date, at the cost of more
   * events.
   *
   * `watchOwners` and your own `subscribe` use that subscription too. Unsubscribing would affect the client's locks and waits in the
   * channel, so the subscription outlasts the last watcher for as long as the client holds or waits for a lock there. Until then, it counts
   * towards `limits.subscriptionsPerSession`.
   * @example const end = rtm.lock.owner({ channel: "shop", lockName: "cart" }).subscribe(({ status, owner }) => badge(status, owner));
   */
  owner(lock: Loose<LockRef & { withQueue?: boolean }>): OwnerStore;

  /**
   * Creates a store like `owner` that lists everybody who owns a lock or waits for it, with their profiles. With more than 20 of either, it
   * reads the whole list after each change, so use it only on pages that show that list.
   * @example const end = rtm.lock.queue({ channel: "class", lockName: "stage" }).subscribe(({ waiters }) => render(waiters));
   */
  queue(lock: Loose<LockRef>): QueueStore;

  /**
   * Holds a lock for as long as the page is open. It logs in, waits for the lock, and joins the queue again whenever the lock is lost. A
   * lock that does not exist is created, unless `create` is false.
   *
   * `onChange` is called with the grant when you get the lock, and with null and the reason when you lose it. If you give the lock up by
   * calling the returned function, `onChange` receives null without a reason. If the service keeps refusing the tokens from `getToken`,
   * `onChange` is called once with null and that error, which is `retryable`, and the wait continues.
   *
   * `keepLock` stops when you call the returned function or `logout`, or when a script such as Turbo replaces the page with another. It
   * also stops if the service refuses the request permanently, for example because of an invalid name or a missing right. `onChange` then
   * receives that error as the reason, with a human-readable `message`. Nor does it take the lock again after a deadline, or after the
   * maximum hold time of a lock with `keepSeconds`, or after `removeChannel`, `dropWaiter` or the revocation of a moderated lock.
   * @example
   * const end = rtm.lock.keepLock({ channel: "shop", lockName: "cart" }, (grant, reason) => {
   *   if (grant) save(grant.fencingToken);
   *   else if (reason) warn(reason.message);
   * });
   * end();
   */
  keepLock(lock: Loose<LockRef & KeepOptions>, onChange: (grant: Grant | null, reason?: LockLostError | RtmError) => unknown): KeptLock;

  /**
   * Watches who owns the locks in a channel. `show` is called with the current state and again after each change, until you call the
   * returned function. Its first argument maps each lock name to the owner, or to `""` if the lock is free. The second maps each lock name
   * to all users who hold the lock, including those who share it. A removed lock is in neither. The method logs in automatically, retries
   * while the service is unreachable, and goes on after the next login. `onError` gets a permanent refusal, which otherwise goes to the
   * console. Thousands of clients can watch one channel. On a busy node, they can hear of a change a quarter of a second late.
   * @example const end = rtm.lock.watchOwners("shop", (owners) => render(owners.cart));
   */
  watchOwners(
    channel: Name | Loose<ChannelRef>,
    show: (owners: Record<string, string>, users: Record<string, string[]>) => void,
    onError?: (error: RtmError) => void,
  ): () => void;
}

/** The status of a handle, which `lockHandle` from `rtm-locks/handle` creates. */
export type LockStatus =
  /** The handle neither has nor wants the lock. */
  | "idle"
  /** The handle has asked for the lock and has no answer yet, or `load` is running. */
  | "pending"
  /** The handle is waiting in the lock's queue. */
  | "waiting"
  | "held"
  /** The handle is about to lose or release the lock, and is making its last save. */
  | "ending";

/** What a handle is doing, in words for the user. Unlike `status`, it says why the handle is `pending`, and when it is offline. */
export type LockPhase =
  | Exclude<LockStatus, "pending">
  /** The handle has asked for the lock and has no answer yet. */
  | "connecting"
  /** The handle has the lock, and is loading the data. */
  | "loading"
  /** The handle has or wants the lock, and the service cannot be reached. An owner stays `editable` until its grant ends. */
  | "offline";

/** The data that a lock protects, as `load` returns it and `save` gets it. */
export interface Versioned<Value = any> {
  /** Anything that JSON can represent. */
  value: Value;
  /** Any value that changes with every save, such as a counter or an ETag. */
  version: any;
}

/** Equals `Value`, but prevents TypeScript from inferring the type argument from this position. */
export type NotInferred<Value> = [Value][Value extends unknown ? 0 : never];

/** What `load` and `preview` return. For a database row, that is `{ value: row, version: row.version }`. */
export interface Loaded<Value = any> {
  /** Anything that JSON can represent. For a document that does not exist yet, pass `""`, `null` or a prefilled record. */
  value: Value;
  /** Without a version, nothing stops a late save from overwriting a newer one. Return null if the document does not exist yet. */
  version?: any;
  /**
   * The `data.saveId` of the save that has made this version, or `"none"` if other code has made it. With it, the handle knows what has
   * become of a save whose answer was lost.
   */
  saveId?: string;
}

/**
 * A value that the user has edited and that could not be saved. It stays until it is discarded or passed to `edit`, the handle finds its
 * changes in the stored data, or the tab is closed.
 */
export interface Draft<Value = any> {
  /** What was passed to `edit`. */
  value: Value;
  /** The stored value that the user began with, if it is known. Compare it with `value` to see what the user has changed. */
  base?: Value;
  /** Whether the draft survives a reload. False if `sessionStorage` is missing or full. */
  stored: boolean;
  /**
   * Replaces the draft with one that has this value and the same `base`, for example to drop a field that the user has restored. This also
   * brings back a draft that you have discarded.
   */
  update(value: Value): void;
  /** Deletes the draft. The method does not use `this`, so you can pass it as a callback. */
  discard(): void;
}

/**
 * The options of a handle. All but the lock's name and mode can change while the handle holds the lock or waits for it. The value is
 * untyped unless you state its type, as in `lockHandle<string>(…)`. A handle has no `retry` or `timeoutMs`; the option `wait` decides
 * whether it joins the queue.
 */
export interface HandleOptions<Value = any>
  extends LockRef, Omit<KeepOptions, "onWaiting" | "onWanted" | "withWaiters" | "takeOver" | "renew"> {
  /**
   * Asks for a ticket together with the lock, which saves a round trip if `load` calls `grant.ticket()`. `documentAt` sets it. A handle
   * with this option reuses each ticket for a few seconds. With `save`, it also fetches them in advance while the user edits.
   */
  withTicket?: boolean;
  /**
   * Loads the protected data, and resolves to `{ value, version }`. It runs before the user may edit, and again
   * whenever anything else may have written: another owner, another handle, `withLock`, or another page of the tab. If `load` fails or
   * takes 30 seconds before the status is `held`, the handle releases the lock. A temporary failure, such as a network error, is retried
   * first, as `lockHandle` describes.
   *
   * A result without `value` is an error, and so is a failed `Response`.
   */
  load?: (grant: Grant) => Loaded<Value> | PromiseLike<Loaded<Value>>;
  /**
   * Your function that saves the edits. It should store `data.value` only if the stored data still has `data.version`. It then resolves to
   * the new version, to `{ value, version }` with the stored record, or to a `Response` with the header `Document-Version`. If the versions
   * differ, it should resolve to `"conflict"`. If `load` returns no version, an ok `Response` or no result at all confirms a save too.
   * Return a version that is an object, other than a `Date`, as `{ version }`.
   *
   * A thrown error, a response that is not `ok`, and any result with `ok: false` and a numeric `status` are a failed save. After a redirect
   * or any other result, such as `{ errors }`, the handle calls `load` to see what is stored. If the save is not, or there is no `load`,
   * `error.body` has the result.
   *
   * `data.value` is a copy, which you must not change. If you do, `error` has the cause `NOT_MERGED`. Store `data.saveId` with the value,
   * so that `load` can return it. `data.signal` aborts at the time limit.
   *
   * One save runs at a time. A save that throws or takes 30 seconds is tried again. The handle saves before it releases or hands over the
   * lock, before a logout, before an announced end of its grant, before a `withLock` of the same client uses its grant, and when the page
   * is hidden.
   */
  save?: (grant: Grant, data: Versioned<Value> & { readonly signal?: AbortSignal; readonly saveId?: string }) => unknown;
  /**
   * Whether the handle saves by itself. Defaults to true. With false, `save` runs only when you call the handle's `save()`, and edits that
   * are never saved end up in `drafts`. Because no time is reserved for a last automatic save, the user can edit and save until `endsAt`.
   */
  autosave?: boolean;
  /**
   * Whether the handle takes the fields that your backend sets during a save into `value`; `lockHandle` describes that. By default, it
   * takes them from a `save` that returns `{ value, version }` in the form that `load` returns, and from `documentAt`. It calls your own
   * `load` for them once the response to a save has had a changed record in its body. With true, it calls `load` after each save whose
   * result lacks the record. That `load` must not write to the editor.
   *
   * With false, it merges nothing, not even the ID of a new row, without which the next save would insert that row again. If the stored
   * record shows such an ID, `error` has the cause `NOT_MERGED`, the handle loads again, and the edits made since that save become a draft.
   */
  mergeResponse?: boolean;
  /**
   * Like `load`, but without the lock, so that a waiting user can read the data. It runs when the handle begins to wait and whenever its
   * `position` changes. It needs `load`, and never replaces unsaved edits. It gets no grant, so it cannot send a ticket. The `preview` of
   * `documentAt` also runs while the lock is first requested, so that the text appears sooner. While the handle waits, it runs every five
   * seconds, unless the page is hidden, or the user has scrolled an editor or selected text.
   */
  preview?: (lock: LockRef) => Loaded<Value> | PromiseLike<Loaded<Value>>;
  /**
   * Save once the user has made no edit for this long, or after five times this long if the user keeps editing. Defaults to 1000. With
   * `manual`, there is no default, so the handle saves when it is released.
   */
  saveAfterMs?: number;
  /** Called once for each of the `drafts`, even after the handle has been released or switched off. */
  onDraft?: (draft: Draft<Value>) => void;
  /**
   * Do not ask for the lock until `acquire`, `edit` or `touch` is called. After a reload, the handle takes up the tab's seat or place at a
   * moderated lock by itself, once the client has logged in. Once that seat has ended, or that place has expired in an outage, the handle
   * does not join the queue again. It stops, and `error` has the cause `NOT_ADMITTED`.
   */
  manual?: boolean;
  /**
   * The stored value, if the app already knows it. The handle shows this value at first. If the user edits before the lock is granted,
   * those edits count as changes to this value.
   */
  value?: Value;
  /**
   * Whether to wait in the queue. Defaults to true. With false, the request fails if the lock is busy, and a lost lock is not acquired
   * again. Unsaved edits are then given up.
   */
  wait?: boolean;
  /** Release the lock after this time without an edit, if somebody is waiting. The handle saves first, and is `idle` afterwards. */
  idleMs?: number;
  /**
   * How long before a release for inactivity the handle sets `endsAt` as a warning. Defaults to 30,000, or half of `idleMs` if that is
   * less.
   */
  idleWarningMs?: number;
  /**
   * Called when the lock is lost or refused, after a conflict, and when the handle ends with edits that `save` has not stored. If no other
   * error explains the unsaved edits, the cause is `NOT_SAVED`.
   */
  onLost?: (reason: LockLostError | RtmError) => void;
}

/** The state of a handle. It is a new object after each change, and only then. */
export interface HandleState<Value = any> {
  /** What the handle is doing, for display. Unlike `status`, it tells connecting, loading and being offline apart. */
  phase: LockPhase;
  /** Whether the user may edit: the status is `held`. With `autosave: false`, it also stays true in the last seconds before `endsAt`. */
  editable: boolean;
  /** Whether the handle saves by itself, and repeats a save that has failed. */
  autosave?: boolean;
  /** The value to show: the user's edited value while there are unsaved edits, otherwise the stored value. Undefined until one is known. */
  value: Value | undefined;
  /**
   * Changes whenever the handle replaces `value`: with another document, with somebody else's text, or through `replace` or `discard`. The
   * user's own edits and saves leave it alone. Mount an editor that keeps its own state under this key.
   */
  contentKey?: string;
  /** This user's values for this lock that could not be saved, also those of earlier pages in this tab. The oldest is first. */
  drafts: Draft<Value>[];
  /** The version on which `value` is based, if `load` has returned one. */
  version?: any;
  /** The lock that this state is about, or null if the handle's options are `null`. */
  lock: LockRef | null;
  /** Whether the handle is idle, or is requesting, waiting for, holding or giving up the lock. */
  status: LockStatus;
  /** The grant while the status is `held` or `ending`. */
  grant: Grant | null;
  /** The position in the queue: 1 if this page is next, and 0 if it is not in the queue. */
  position: number;
  /** The first 20 waiters, while this page has the lock. */
  waiters: QueueEntry[];
  /** Whether there are edits that have been neither saved nor given up. */
  unsaved: boolean;
  /** Whether a call of `save()` has no result yet. */
  saving: boolean;
  /** Whether a take-over by this page is under way. */
  takingOver: boolean;
  /**
   * If the grant has a time limit, the time at which it ends at the latest, comparable with `Date.now()`. Use it for a countdown. The value
   * is updated whenever the limit changes. It is early by up to 2 % of the duration, because clocks differ in speed.
   */
  expiresAt?: number;
  /**
   * Set when the user should be warned that the lock is about to end: the time of that end, comparable with `Date.now()`. For a maximum
   * hold time, it is set 30 seconds ahead.
   */
  endsAt?: number;
  /** When `editable` becomes false. With autosave, that is up to five seconds before `endsAt`, to leave time for the last save. */
  editableUntil?: number;
  /** Why the hold ends at `endsAt`. `touch`, `edit` and `acquire` withdraw the warning for `IDLE`. */
  endCause?: "IDLE" | "REVOKED" | "MAX_HOLD" | "DEADLINE";
  /**
   * Why the latest hold ended without `release`. It is cleared by the next grant. When the deadline of a lock with `renewable: false`
   * passes, the status becomes `idle`, and `lost.detail` has the cause `DEADLINE`.
   */
  lost?: LockLostError;
  /**
   * A refusal of the lock, of a take-over or of the login, or what `load` or `save` threw. While `getToken` fails, as it does after the
   * user's sign-in has expired, the cause is `NO_TOKEN`. The handle's `status` says whether it keeps trying. If your backend has
   * refused a request, the error has the `status` and the `body` of the response.
   */
  error?: (RtmError | Error) & { status?: any; body?: any };
}

/**
 * One lock for a page or a component, and a Svelte store. Its methods work without `this`, so they can be event listeners.
 *
 * The handles of a client for the same lock and mode share one grant and one place in the queue. A handle that was stopped by a logout or a
 * missing right asks again after the next login or `renewToken`, unless it is `manual`. A handle ends with its page.
 *
 * In a Svelte component, create an inactive handle with `lockHandle(rtm, null)`. Call `handle.update(options)` in `onMount` to ask for the
 * lock, and `handle.update(null)` in `onDestroy` to release it.
 */
export interface LockHandle<Value = any> {
  /** The current state. */
  readonly state: HandleState<Value>;
  /** The same as `state.status`. */
  readonly status: LockStatus;
  /** Calls the listener immediately and after each change, until you call the returned function. It does not affect the lock. */
  subscribe(listener: (state: HandleState<Value>) => void): () => void;
  /**
   * Replaces the options. Passing the same values again has no effect, so you can call this method after each render.
   *
   * If you pass `null`, another lock or another mode, the handle saves its edits with the previous `save` function, and then releases the
   * previous lock. A lock with `keepSeconds` stays reserved for the user. The save and the release begin a microtask later, so that the
   * page keeps the lock when a component is mounted twice, or is replaced by another component that uses the same lock.
   */
  update(options: Loose<HandleOptions<Value>> | null): void;
  /** Asks for the lock, and restarts the idle time. Resolves to the grant when the status is `held`, or to null if it is `idle` first. */
  acquire(): Promise<Grant | null>;
  /**
   * Saves and then releases the lock, or leaves the queue. If the user has edited while the status is `pending`, the handle first waits to
   * see whether it gets the lock and can save. If saving keeps failing, the lock is released anyway. Resolves to whether everything was
   * saved, within 30 seconds even while offline. If the service refuses the release, it resolves to false, and `error` says why.
   */
  release(): Promise<boolean>;
  /**
   * Saves now, and keeps the lock. The user can go on editing meanwhile. Resolves to whether the edits made so far are stored: to false
   * after one failed attempt, a conflict or 30 seconds, or if the handle is waiting or idle. `error` then says why.
   *
   * An owner's first call sends the value from `load` even if it is unchanged, so that she can accept a prefilled record. Without
   * `load`, pass that record to `edit` first.
   */
  save(): Promise<boolean>;
  /**
   * Calls the function at once with the newest `value`, and makes its result the edit. Use this to change a part of a record, because a
   * `value` that you have read earlier, for example before an `await`, lacks what has changed since. The argument is undefined until the
   * handle has a value.
   */
  edit(change: (current: Value) => Value): void;
  /**
   * Replaces the value with the user's edited value. The handle saves it, or else keeps it as a draft. The idle time starts again, and an
   * `idle` handle asks for the lock. A value that equals the stored one causes no autosave. Neither does a loaded value that a form's
   * watcher passes back with another order of keys, so reorder keys in a function or in the listener of the user's event.
   *
   * Editors also report a change when they open. So an edit before the first load is ignored, unless it comes from an `input` event, the
   * handle is waiting and shows a preview, or it has `manual` or `value`.
   *
   * The handle takes a snapshot, and saves only that, so you can change the same object and pass it again. `save` gets a copy with the same
   * types. Only an instance of a class is passed on as it is, if it has not changed since, and so are the elements of a `Map` or a `Set`.
   * If you call `edit` in an `input` event and the object differs just afterwards, `error` has the cause `NOT_RECORDED` until the next
   * edit.
   */
  edit(value: Value): void;
  /** Like `edit`, for a value that does not come from the editor, such as a draft. It also changes `contentKey`. */
  replace(value: Value): void;
  /**
   * Drops the unsaved edits and deletes the drafts, for Cancel or Delete. It does not undo a save that has already been sent. If that save
   * has no answer, `value` goes back to the last confirmed one, and the handle loads again once it has the lock and the request has ended.
   * With `documentAt` or `mergeResponse`, it repeats that after ever longer pauses, because the save may arrive late.
   * To another page or handle, a late save is somebody else's.
   */
  discard(): void;
  /**
   * Reports that the user is active: the idle time starts again, and an `idle` handle asks for the lock. It saves nothing. So on a handle
   * that has `load` or `save` and has had no `edit`, it sets an `error` with the cause `NOT_RECORDED`; call `acquire` there.
   */
  touch(): void;
  /** Takes the lock from its owner, ahead of all waiters. A refusal appears in `error`, and the handle keeps its place in the queue. */
  takeOver(how?: TakeOver): void;
  /** Withdraws a take-over. The handle returns to its place in the queue. */
  cancelTakeOver(): void;
  /** Sends the owner a message. Rejects with the cause `NOT_WAITING` unless this page is waiting. */
  ask(message: string): Promise<void>;
  /**
   * Autosaves, and then hands the lock over to a user who is waiting. The handle joins the queue again, unless it is `manual`. If that user
   * has stopped waiting or is offline, the promise rejects with the cause `NOT_WAITING`, and the handle keeps the lock.
   */
  give(userId: Name): Promise<unknown>;
}

/** Who owns a lock. It is a new object after each change of this lock, and only then. */
export interface OwnerState {
  /** Whether the owner is known. Unless the status is `ready`, the other properties describe a free lock. */
  status: "loading" | "ready" | "error";
  /** Why the lock cannot be watched. If it is `retryable`, the store goes on trying. */
  error?: RtmError;
  /** True from the loss of the connection until the service has answered again. The other properties say what was last known. */
  stale: boolean;
  /** The user ID of the owner, or an empty string if the lock is free. */
  owner: string;
  /** All users who hold the lock; of a shared lock, the first 100. */
  users: string[];
  /** The owner's note. This is user-supplied text, so never render it as HTML. */
  note?: string;
  /** The owner's display name and avatar. */
  profile?: Profile;
  /** The display names and avatars of the first 20 `users`, in the same order. `queue` has those of all owners. */
  profiles?: (Profile | undefined)[];
  /** Whether this tab holds the lock; false as soon as its grant is lost. Use it for display only: a write needs the grant. */
  mine: boolean;
  /** Whether this user holds the lock in another tab or on another device. */
  otherTab: boolean;
  /** Whether the lock is kept for this user, for example because a backend has assigned it. Asking for it gets it at once. */
  keptForYou: boolean;
  /** Whether the owner is online. Always true without `withQueue`. */
  ownerOnline: boolean;
  /** The number of waiters. Always 0 without `withQueue`. */
  waiters: number;
}

/** The owner of one lock, as a Svelte store. */
export interface OwnerStore {
  /** The current state. */
  readonly state: OwnerState;
  /** Calls the listener immediately and after each change, until you call the returned function. */
  subscribe(listener: (state: OwnerState) => void): () => void;
}

/** A user who owns a lock or waits for it, in one tab or several. */
export interface QueueUser {
  /** The user ID. */
  userId: string;
  /** The display name and avatar. */
  profile?: Profile;
  /** Whether any of these tabs is online. */
  online: boolean;
  /** When the user got the lock or joined the queue, in milliseconds since the Unix epoch. */
  since: number;
  /** What a waiter has sent with `askForLock`. This is user-supplied text, so never render it as HTML. */
  message?: string;
}

/** Everybody who owns a lock or waits for it. It is a new object after each change, and only then. */
export interface QueueState {
  /** Whether the lists are known. Unless the status is `ready`, they are empty. */
  status: "loading" | "ready" | "error";
  /** Why the lock cannot be watched. If it is `retryable`, the store goes on trying. */
  error?: RtmError;
  /** True while the service cannot be reached. The lists say what was last known. */
  stale: boolean;
  /** The users who hold the lock, in the order in which they got it. */
  owners: QueueUser[];
  /** The users who wait and do not hold the lock, in order. The index plus 1 is the `position` of `moveWaiter`. */
  waiters: QueueUser[];
}

/** The queue of one lock, as a Svelte store. */
export interface QueueStore {
  /** The current state. */
  readonly state: QueueState;
  /** Calls the listener immediately and after each change, until you call the returned function. */
  subscribe(listener: (state: QueueState) => void): () => void;
}

/** Options for `keepLock`, which always waits for the lock. Unlike in `acquireLock`, `create` defaults to true. */
export type KeepOptions = Omit<AcquireOptions, "retry" | "signal" | "timeoutMs">;

/**
 * Call this function to stop `keepLock` and release the lock. A lock acquired with `keepSeconds` stays reserved for the user; call
 * `releaseLock` to give it up.
 */
export interface KeptLock {
  (): void;
  /**
   * Takes the lock from its owner, ahead of all other waiters. Call it while you are waiting for the lock. If the service refuses,
   * `onChange` receives null and the error, and you keep your place in the queue. A second call can shorten the notice, but never extends
   * it.
   * @example rtm.lock.keepLock({ channel: "shop", lockName: "cart" }, later).takeOver({ noticeSeconds: 20, reason: "it goes to print" });
   */
  takeOver(how?: TakeOver): void;
  /** Withdraws a take-over. You return to your place in the queue. */
  cancelTakeOver(): void;
}

/**
 * The methods for channel storage, a small key-value store for strings whose writes can be guarded by a lock. Your writes of a key take
 * effect in the order in which you make them. One that has overtaken an earlier write in an outage is repeated after it.
 */
export interface StorageApi {
  /**
   * Writes items atomically: either all of them or none.
   * @example
   * const guard = { lockName: "cart", fencingToken: grant.fencingToken };
   * await rtm.storage.setChannelMetadata("shop", "MESSAGE", [{ key: "title", value: "Open" }], guard);
   * @example await rtm.storage.setChannelMetadata({ channel: "shop", data: [{ key: "title", value: "Open" }] });
   */
  setChannelMetadata(write: Loose<ChannelRef & MetadataGuard & { data: MetadataInput[] }>): Promise<MetadataReply>;
  /** Writes items atomically. This overload takes positional arguments. */
  setChannelMetadata(
    channelName: Name, channelType: ChannelType, data: Loose<PositionalMetadataInput>[], options?: Loose<MetadataGuard>,
  ): Promise<MetadataAnswer>;

  /**
   * Like `setChannelMetadata`, but every key must already exist.
   * @example await rtm.storage.updateChannelMetadata("shop", "MESSAGE", [{ key: "title", value: "Closed", revision: 3 }]);
   */
  updateChannelMetadata(write: Loose<ChannelRef & MetadataGuard & { data: MetadataInput[] }>): Promise<MetadataReply>;
  /** Writes items whose keys already exist. This overload takes positional arguments. */
  updateChannelMetadata(
    channelName: Name, channelType: ChannelType, data: Loose<PositionalMetadataInput>[], options?: Loose<MetadataGuard>,
  ): Promise<MetadataAnswer>;

  /**
   * Removes the items listed in `data`, or all items if `data` is omitted.
   * @example await rtm.storage.removeChannelMetadata("shop", "MESSAGE", { data: [{ key: "title" }] });
   */
  removeChannelMetadata(write: Loose<ChannelRef & MetadataGuard & { data?: { key: string; revision?: number }[] }>): Promise<MetadataReply>;
  /** Removes the items listed in `data`, or all items. This overload takes positional arguments. */
  removeChannelMetadata(
    channelName: Name, channelType: ChannelType, options?: Loose<MetadataGuard & { data?: { key: string; revision?: number }[] }>,
  ): Promise<MetadataAnswer>;

  /**
   * Reads all items in a channel's storage.
   * @example const { metadata } = await rtm.storage.getChannelMetadata("shop", "MESSAGE");
   */
  getChannelMetadata(channel: Loose<ChannelRef>): Promise<MetadataReply & { metadata: Record<string, MetadataItem> }>;
  /** Reads all items in a channel's storage. This overload takes positional arguments. */
  getChannelMetadata(channelName: Name, channelType: ChannelType): Promise<MetadataAnswer & { metadata: Record<string, MetadataItem> }>;
}

/** The lock that is passed to the callback of `request`. */
export interface WebLock extends GrantFields, GrantSignal {
  /** The name of the lock. */
  name: string;
  /** Whether the lock is held or requested in exclusive or shared mode. */
  mode: LockMode;
}

/** Options for `request`. As with `navigator.locks`, `steal` and `ifAvailable` cannot be combined with each other or with `signal`. */
export type WebLockOptions = WebLockFields &
  (
    | { ifAvailable?: false; steal?: false }
    | { ifAvailable: boolean; steal?: false; signal?: undefined }
    | { steal: boolean; ifAvailable?: false; signal?: undefined; mode?: "exclusive" }
  );

/** The individual options of `request`. `WebLockOptions` defines which of them can be combined. */
export interface WebLockFields extends Pick<AcquireOptions, "onWaiting" | "onWanted" | "withWaiters" | "ttl"> {
  /**
   * With `"shared"`, the lock is held together with other shared requests, including those of this client. New shared requests have to wait
   * once an exclusive request is in the queue.
   *
   * An exclusive request may have to wait for shared requests of this same page. The client then opens a second connection to hold a place
   * for it in the service's queue, so that later shared requests of other pages do not overtake it.
   */
  mode?: LockMode;
  /** Do not wait. If the lock is held, the callback receives `null`. */
  ifAvailable?: boolean;
  /**
   * Take the lock regardless of who holds it or is waiting for it. The previous owner's promise rejects with an `AbortError`.
   *
   * This requires the right to revoke the lock or the right to remove it. If the SDK has to remove the lock, any `acquireLock` calls that
   * are waiting for it without `create` are refused with -14008.
   */
  steal?: boolean;
  /** Aborting this signal leaves the queue and rejects the call with the signal's reason. It has no effect once the lock is granted. */
  signal?: AbortSignal;
}

/**
 * The Web Locks API (`navigator.locks`) for the locks of one channel. It has the same interface, but works across devices.
 *
 * A page's requests for a lock are served in their order. The page has one place in the lock's queue, and its next request joins the queue
 * when the previous one ends. So pages with several requests take turns, and none can hold up the others with a long series.
 *
 * A lock name must be 1 to 256 bytes of UTF-8, contain no control characters, and not be the reserved `_admin`. Other names are rejected
 * with -14005. Unlike in `navigator.locks`, a name may start with a hyphen.
 */
export interface WebLocks {
  /**
   * Waits for the lock, creating it if necessary, and holds it until the callback's promise settles. Resolves to the callback's result, or
   * rejects with a `LockLostError` named `AbortError` if the lock is lost before the callback finishes.
   * @example await rtm.locks("shop").request("cart", async (lock) => { await save(lock.fencingToken); });
   * @example await rtm.locks("shop").request("cart", { ifAvailable: true }, async (lock) => lock ? save() : later());
   */
  request<T>(name: Name, callback: (lock: WebLock) => T | Promise<T>): Promise<T>;
  /** Acquires the lock only if it is free. Otherwise the callback receives `null`. */
  request<T>(name: Name, options: WebLockOptions & { ifAvailable: true }, callback: (lock: WebLock | null) => T | Promise<T>): Promise<T>;
  /** Waits for the lock and holds it until the callback's promise settles. This overload takes options. */
  request<T>(name: Name, options: WebLockOptions | null | undefined, callback: (lock: WebLock) => T | Promise<T>): Promise<T>;

  /**
   * Lists the held locks and the pending requests, including those that are waiting within this page. `clientId` is a user ID.
   * @example const { held, pending } = await rtm.locks("shop").query();
   */
  query(): Promise<{ held: WebLockInfo[]; pending: WebLockInfo[] }>;
}

/** An owner or a waiter, as listed by `query`. */
export interface WebLockInfo {
  /** The name of the lock. */
  name: string;
  /** Whether the lock is held or requested in exclusive or shared mode. */
  mode: LockMode;
  /** The user ID. */
  clientId: string;
}

/**
 * A client of the lock service. It represents one session of one user, which can span any number of connections.
 *
 * Every promise that the client returns eventually settles. After a lost connection, the client reconnects automatically and resumes its
 * session, with its subscriptions and its places in queues. Unanswered requests are sent again with the same ID, so they take effect only
 * once. If the session cannot be resumed, reads and waits are sent as new requests, and other requests that may already have taken effect
 * reject with -14002.
 *
 * A reloaded page also resumes the session, which is saved in `sessionStorage`. The client still owns its locks (see `held` in the reply to
 * `login`), and an `acquireLock` with `retry` continues from its previous place in the queue. A duplicated tab gets a session of its own.
 *
 * When the user follows a link away from the page, the page holds its locks no longer than a closed tab would, even if the browser keeps it
 * in the back/forward cache. If the user comes back, `lockLost` events report the locks that the page held. Acquire them again; any that
 * the service has kept in the meantime are granted immediately. A background tab that the browser freezes counts as offline.
 *
 * A page that the browser prerenders does not connect until the user opens it.
 *
 * A page that loads the SDK from a node must import only the entry points, such as `/sdk/handle.js`, and not the SDK's internal files.
 * Browsers cache the entry points for up to a day. Entry points from different releases work together, but the old ones lack new features,
 * so wait a day after an upgrade of the service before you use a new feature.
 *
 * With Vite, Next.js and webpack, a client created by a hot reload takes over the session of its predecessor. With other bundlers, log the
 * old client out when its module is disposed of, as in `module.hot.dispose(() => rtm.logout())`.
 */
export default class RTM {
  constructor(options: Loose<RTMOptions>);
  /** Creates a client from positional arguments. The app ID is ignored. */
  constructor(appId: string, userId: Name, options?: Loose<Omit<RTMOptions, "userId">>);

  /** The user ID of this client. */
  readonly userId: string;
  /** The current state of the connection. */
  readonly linkState: LinkState;
  /** False from the moment a connection is lost or fails until the client has logged in again, or has logged out. */
  readonly online: boolean;
  /** The methods for working with locks. */
  readonly lock: LockApi;
  /** An alias for `lock`. */
  readonly Lock: LockApi;
  /** The methods for channel storage. */
  readonly storage: StorageApi;

  /**
   * Connects and logs in. Every call that needs the service does this automatically, so you only need `login` after a `logout`, or to read
   * `held` and `waiting`.
   *
   * If the client is waiting to reconnect, it tries immediately, or within two seconds if several such attempts have failed. If a
   * `logout` is still in progress, it waits for that to finish first. A `token` replaces the previous one.
   * @example const { resumed, held } = await rtm.login();
   * @example await rtm.login({ token });
   */
  login(options?: Loose<{ token?: string }>): Promise<LoginReply>;

  /**
   * Ends the session, which releases its locks. Handles with unsaved edits save them first. Then pending acquires fail with -14007 and
   * the cause `LOGOUT`, and their waits are cancelled at once. The code is -14002 for one that may still have an effect, such as a
   * reservation. Your other pending calls get two seconds, in which throttled ones are retried, so await a batch that exceeds the rate
   * limit. The promise always resolves, at most two seconds after that. Later calls are refused with -10002 until you call `login`, or a
   * method that logs in by itself, such as `keepLock`.
   *
   * If the network is silent, a Node.js process can end three seconds later. The exception is Node's built-in `WebSocket`, which cannot be
   * aborted: pass the class of the package `ws` instead, or call `process.exit`.
   * @example await rtm.logout();
   */
  logout(): Promise<Reply>;

  /**
   * Replaces the login token, so that the session continues with the rights and the expiry time of the new one. Later logins also use the
   * new token, unless the service refuses it. They use it even if this call times out because the client is offline.
   * @example rtm.addEventListener("tokenWillExpire", () => rtm.renewToken(fetchToken()));
   */
  renewToken(token: string | Promise<string>): Promise<Reply>;

  /**
   * Subscribes to the events of a channel, starting with a `SNAPSHOT`. The subscription is restored after every reconnect, with a fresh
   * snapshot. A further call adds its options to the earlier ones, and only an explicit `false` turns events off. If a new login token
   * lacks a right that the subscription needs, it pauses until another token has that right.
   * @example
   * rtm.addEventListener("lock", (event) => render(event));
   * await rtm.subscribe("shop", { withLock: true });
   */
  subscribe(channelName: Name, options?: Loose<SubscribeOptions>): Promise<Reply & { channelName: string; seq: number }>;

  /**
   * Unsubscribes from a channel. Any locks that this client holds in the channel are then kept only for their ttl, as if the client were
   * offline. If the call rejects with -14002, its outcome is unknown, and you should call it again. While `owner` or `watchOwners` is
   * watching the channel, the subscription goes on for them, and the locks are not affected.
   *
   * Unsubscribing also ends this client's waits in the channel. If you only want to stop handling events, remove your listener instead.
   * @example await rtm.unsubscribe("shop");
   */
  unsubscribe(channelName: Name, options?: Loose<{ channelType?: ChannelType }>): Promise<Reply & { channelName: string }>;

  /**
   * Removes a channel with its locks and storage. It needs the rights `remove` and `storage.write` for the whole channel, and takes its
   * turn among this client's calls for the channel. Grants and waits end with the cause `CHANNEL_REMOVED`. Handles, `keepLock`, `withLock`
   * and `locks()` stop instead of creating their lock again, and unsaved edits become drafts. A later call begins an empty channel.
   * @example const { removedLocks, removedKeys } = await rtm.removeChannel("class");
   */
  removeChannel(
    channelName: Name, options?: Loose<{ channelType?: ChannelType }>,
  ): Promise<Reply & InChannel & { removedLocks: number; removedKeys: number }>;

  /**
   * Sends a request that the node answers immediately. Use it to measure the round-trip time.
   * @example await rtm.ping();
   */
  ping(): Promise<Reply>;

  /**
   * Returns an object with the interface of `navigator.locks` for the locks of a channel, which work across devices.
   * @example await rtm.locks("shop").request("cart", async (lock) => { await save(lock.fencingToken); });
   */
  locks(channelName: Name, options?: Loose<{ channelType?: ChannelType }>): WebLocks;

  /**
   * Adds an event listener. A listener may call the client. Its errors and rejections are logged to the console, as is an unknown type.
   * @example rtm.addEventListener("lockLost", ({ lockName, cause, revokedBy }) => warn(`${lockName}: ${cause} ${revokedBy}`));
   * @example rtm.addEventListener("lockWanted", ({ lockName, waiters, next }) => badge(lockName, `${waiters} wait, ${next} is next`));
   * @example rtm.addEventListener("deadlock", ({ lockName, owner }) => warn(`${owner} has ${lockName} and waits for you`));
   * @example rtm.addEventListener("linkState", ({ currentState, reason }) => badge(currentState, reason));
   */
  addEventListener<K extends keyof EventMap>(type: K, listener: (event: EventMap[K]) => void): void;

  /**
   * Removes an event listener.
   * @example rtm.removeEventListener("lock", render);
   */
  removeEventListener<K extends keyof EventMap>(type: K, listener: (event: EventMap[K]) => void): void;

  /** For demonstrations and tests. */
  readonly debug: {
    /**
     * Drops the connection as a network failure would, without logging out or releasing any locks. The client reconnects as usual, to the
     * next URL if it has several. To simulate a connection that goes silent or stays down, pass your own `WebSocket`.
     * @example rtm.debug.dropConnection();
     */
    dropConnection(): void;
  };
}

export { RTM };
