// SPDX-License-Identifier: Apache-2.0
/** The types that the modules of the SDK share. They are not part of its API. */
import type {
  AcquireOptions, ChannelRef, Grant, GrantFields, LockLostError, LockRef, LockReply, LoginReply, ReleaseOptions, RTMOptions, RtmError,
} from "../rtm-locks.js";

/** What `JSON.parse` has made of a frame or of stored text. The code that receives it says which shape it expects. */
export type Json = any;

export type Timer = ReturnType<typeof setTimeout> | undefined;

/** The globals that only some runtimes have. */
export interface Runtime {
  Zone?: { current: { wrap<T>(callback: T, source: string): T } };
  __zone_symbol__setTimeout?: typeof setTimeout;
  document?: Document & { prerendering?: boolean; wasDiscarded?: boolean };
}

/** The options of a client, with their defaults. */
export interface Settings extends RTMOptions {
  urls: string[];
  connectTimeoutMs: number;
  requestTimeoutMs: number;
  suspendAfterMs: number;
  /** The session is not the tab's, and is not stored for its next page. */
  isStandIn?: boolean;
}

/** What the client needs of a `WebSocket`. */
export interface Socket {
  readyState: number;
  onopen: ((event: object) => void) | null;
  onmessage: ((event: { data: string }) => void) | null;
  onclose: ((event: { code?: number; reason?: string }) => void) | null;
  onerror: ((event: object) => void) | null;
  send(text: string): void;
  close(code?: number): void;
  /** Set by the client: whether it can do without a connection for a moment. */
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
}

/** The fields of a request that the SDK itself reads. Others are passed through. */
export interface Fields extends Partial<Ref>, Pick<AcquireOptions, "retry" | "mode" | "maxHoldSeconds" | "takeOver">, ReleaseOptions {
  timeoutMs?: number;
  acquireId?: number;
  only?: string;
  token?: string;
  withQueue?: boolean;
  message?: string;
}

/** Any call that gets a lock. `message` is for the owner, as soon as the call waits at the service. */
export interface ClaimOptions extends Ref, AcquireOptions {
  message?: string;
}

/** How a claim tells the code that made it. The calls are synchronous, so they must not run code of the app. */
export interface ClaimListener {
  /** It waits for other claims of this client. */
  onQueued?(): void;
  /** It asks the service. */
  onAsk?(): void;
  onGrant(grant: Grant): void;
  onLoss?(error: LockLostError): void;
  /** Something was refused, and the claim goes on. */
  onRefusal?(error: RtmError): void;
  /** It is over without having been withdrawn: refused with this error, or its last grant or the session has ended. */
  onEnd(error?: RtmError): void;
}
