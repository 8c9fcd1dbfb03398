// SPDX-License-Identifier: Apache-2.0
/** The types that the modules of the SDK share. They are not part of its API. */
import type {
  AcquireOptions, ChannelRef, Grant, GrantFields, LockLostError, LockRef, LockReply, LoginReply, ReleaseOptions, RTMOptions, RtmError,
} from "../rtm-locks.js";

/** A parsed frame or stored value, not yet typed. The code that receives it declares the shape that it expects. */
export type Json = any;

export type Timer = ReturnType<typeof setTimeout> | undefined;

/** The globals that only some runtimes have. */
export interface Runtime {
  Zone?: { current: { wrap<T>(callback: T, source: string): T } };
  __zone_symbol__setTimeout?: typeof setTimeout;
  process?: object;
  document?: Document & { prerendering?: boolean; wasDiscarded?: boolean };
}

/** The options of a client, with their defaults. */
export interface Settings extends RTMOptions {
  urls: string[];
  connectTimeoutMs: number;
  requestTimeoutMs: number;
  suspendAfterMs: number;
  /**
   * Set for an extra session that only holds a place in a lock's queue for the client's main session (api/web-lock-placeholders.js).
   * Unlike the main session, it is not stored for the tab's next page to resume.
   */
  isPlaceholder?: boolean;
}

/** The part of the `WebSocket` interface that the client uses. */
export interface Socket {
  readyState: number;
  onopen: ((event: object) => void) | null;
  onmessage: ((event: { data: string }) => void) | null;
  onclose: ((event: { code?: number; reason?: string }) => void) | null;
  onerror: ((event: object) => void) | null;
  send(text: string): void;
  close(code?: number): void;
  /** Ends a closed socket without waiting for the other side. The package `ws` has it, and the HTTP socket in Node.js. */
  terminate?: () => void;
  /**
   * Set by the client. Returns whether the client can do without a connection for a moment. The HTTP fallback asks this before it ends its
   * connection to switch back to a WebSocket.
   */
  canWait?: () => boolean;
}

export type SocketClass = new (url: string, protocol: string) => Socket;

/** Names a channel, one of its locks, or several. */
export interface Ref extends ChannelRef {
  lockName?: string;
  lockNames?: string[];
  fencingToken?: number;
}

/** Names one grant of a lock. */
export interface GrantRef extends LockRef {
  fencingToken: number;
}

/** What a reply or an event says about a grant of this session. */
export interface StatedGrant extends GrantRef, Partial<Pick<GrantFields, "mode" | "endsInMs" | "keptMs" | "previousToken">> {
  ownerOnline?: boolean;
  revokedBy?: string;
  reason?: string;
}

/** The reply to an acquire, for one of its locks. */
export interface Acquired extends LockReply, Omit<GrantFields, "changedHands"> {
  /** The session had the lock already, and others wait for it. */
  wanted?: boolean;
}

/** The reply to an acquire of one lock or of several. */
export type AcquireReply = Acquired & { locks?: Acquired[] };

/** An entry of `waiting` in the reply to a login. */
export type StatedWait = NonNullable<LoginReply["waiting"]>[number];

export interface WireLoginReply extends LoginReply {
  resumeToken: string;
  /** Nodes of the previous release state neither of these. */
  frameBytesMax?: number;
  guardsRemovals?: true;
}

/** The fields of a request that the SDK itself reads. Others are passed through. */
export interface Fields extends Partial<Ref>, Pick<AcquireOptions, "retry" | "mode" | "maxHoldSeconds" | "takeOver">, ReleaseOptions {
  create?: boolean;
  timeoutMs?: number;
  acquireId?: number;
  keepSeconds?: number;
  minHoldSeconds?: number;
  afterAcquire?: boolean;
  only?: string;
  token?: string;
  withQueue?: boolean;
  message?: string;
}

/** The options of any call that acquires a lock. `message` is sent to the owner once the call is in the service's queue. */
export interface ClaimOptions extends Ref, AcquireOptions {
  message?: string;
  withTicket?: boolean;
  /** Only the user puts this claim into the queue of a moderated lock. */
  isManual?: boolean;
}

/** A ticket that has been requested. The service issues it at `askedAt` or later. */
export interface AskedTicket {
  askedAt: number;
  promise: Promise<string>;
}

/**
 * Receives the events of a claim, the SDK's record of one call that wants or holds a lock. The methods are called synchronously, while the
 * SDK is updating the lock's state, so they must not run the app's code.
 */
export interface ClaimListener {
  /** The claim is waiting for other claims of this client. */
  onQueued?(): void;
  /** The claim is about to send its acquire request. */
  onAsk?(): void;
  onGrant(grant: Grant): void;
  onLoss?(error: LockLostError): void;
  /** A request, such as a take-over, was refused, but the claim continues. */
  onRefusal?(error: RtmError): void;
  /**
   * The claim is over: its request was refused with `error`, or its last grant or its session has ended. Not called if the caller itself
   * has withdrawn the claim.
   */
  onEnd(error?: RtmError): void;
}
