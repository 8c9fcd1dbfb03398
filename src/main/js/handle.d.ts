// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";
import type {
  Draft, Grant, HandleOptions, HandleState, Loaded, LockHandle, LockPhase, LockRef, LockStatus, Loose, NotInferred, StatedOrAny, Versioned,
} from "./rtm-locks.js";

export type { Draft, HandleOptions, HandleState, Loaded, LockHandle, LockPhase, LockStatus, Versioned };

/**
 * Creates the handle of a lock for a page or a component. Unless it is `manual`, it logs in, waits for the lock, and asks again whenever
 * the lock is lost. A lock that does not exist is created, unless `create` is false. With `null`, the handle does nothing until `update`.
 *
 * `HandleOptions` describes the options, `LockHandle` the methods, and `HandleState` the state, which you must not modify. Handles for the
 * same lock and mode share one grant, and their loads and saves take turns.
 *
 * **Loading.** The handle loads before the user may edit, and again whenever somebody else may have written, which includes a `save` that
 * answered `"conflict"`. Unsaved edits survive if `load` finds the version or the value on which they are based, or a value that one of
 * their saves has sent. Otherwise they become a draft, and `error` has the cause `CONFLICT` until the next save. Drafts belong to a user
 * and a lock, so give each separately edited value its own lock.
 *
 * **Saving.** The handle saves before `release`, `give`, an `update` to another lock, an idle release, `logout` and a `withLock` that joins
 * it, and waits for that save. It also saves two seconds before an announced end of its grant. If the app uses tickets, it saves five
 * seconds before, because the service issues none in the last three. It starts a save when the page is hidden, but a page that is being
 * left may not finish it. With `autosave: false`, the handle makes none of these saves, and never repeats a save.
 *
 * **Failures.** A save that fails is tried again. If the last save before a release fails three times or takes 30 seconds, the handle
 * releases the lock anyway, and its edits become a draft. If it was only releasing because of `idleMs`, it keeps the lock instead. Any
 * `load` or `save` fails after 30 seconds with the cause `TIMEOUT`. That limit doubles each time, so a slow one succeeds in the end.
 *
 * **Keeping the text yourself.** If your editor's content cannot be passed to `edit`, call `touch` for each of the user's changes. Your
 * `load` then shows the text itself, and your `save` reads it from the page; both can still use a version. The handle keeps no drafts, and
 * calls `onConflict` or `onLost` when you should keep a copy. Keep the text read-only unless `editable` is true; it is false while `load`
 * runs. A `load` must not show its result once `grant.signal` has aborted or its time limit has passed.
 *
 * If you use `touch` without `save`, the handle cannot know when your app has saved the edits. It reports them before a `load` replaces
 * them, but not when it ends, and it does not load after the page's own writes.
 * @example
 * const lock = lockHandle(rtm, { channel: "shop", lockName: "cart", saveAfterMs: 1000, save: (grant, { value }) => save(grant, value) });
 * lock.subscribe(render);
 * await lock.acquire();
 * lock.edit("three apples");
 * await lock.release();
 */
export function lockHandle<Value = any>(rtm: RTM, options?: Loose<HandleOptions<NotInferred<Value>>> | null): LockHandle<Value>;
/** The same. `ReturnType<typeof lockHandle>` reads this signature, and so has an untyped value. */
export function lockHandle<Value = any>(
  rtm: RTM, options?: Loose<HandleOptions<StatedOrAny<Value>>> | null,
): LockHandle<StatedOrAny<Value>>;

/** The URL of a document, or a function that returns it for a lock. */
export type DocumentUrl = string | URL | ((lock: LockRef) => string | URL);

/** How `documentAt` talks to your backend. */
export interface DocumentOptions {
  /**
   * Send and receive the value as JSON; in Express, use `express.json()`. Pass the whole changed record to the handle's `edit`. By default,
   * the value is a string and travels as plain text.
   */
  json?: boolean;
  /** Further headers, such as `Authorization` or a CSRF token. A function is called for each request. */
  headers?: Record<string, string> | (() => Record<string, string> | Promise<Record<string, string>>);
  /** As in `fetch`. Pass `"include"` if a backend on another origin needs cookies. */
  credentials?: "omit" | "same-origin" | "include";
}

/** The options of a handle that load and save a document. You can also call them yourself, with the grant of a `withLock`. */
export interface DocumentAccess<Value> {
  /** Reads the document as its owner. */
  load: (grant: Grant) => Promise<Versioned<Value>>;
  /** Reads the document without the lock. */
  preview: (lock: LockRef) => Promise<Versioned<Value>>;
  /** Resolves to the next version, or to `"conflict"`. Without a `version`, it asks the backend to replace whichever is stored. */
  save: (grant: Grant, data: { value: Value; version?: any }) => Promise<string>;
}

/**
 * Returns the `load`, `preview` and `save` of a handle, for a document that your backend serves at a URL.
 *
 * | Function | Request | Response |
 * | --- | --- | --- |
 * | `load` | `GET` with the header `Lock-Ticket` | the value, and its version in the header `Document-Version` |
 * | `preview` | `GET` without a ticket | the same |
 * | `save` | `PUT` of the value, with `Lock-Ticket` and `Document-Version` | the next `Document-Version`; 409 or 412 for a conflict |
 *
 * Any other response, including one without that header, is an error that has the `status` and the text of the response.
 * @example const lock = lockHandle(rtm, { channel: "documents", lockName: "7", ...documentAt("/documents/7"), saveAfterMs: 1000 });
 */
export function documentAt(url: DocumentUrl, options?: DocumentOptions & { json?: false }): DocumentAccess<string>;
/** The same for a value of another type, which travels as JSON. */
export function documentAt<Value = any>(url: DocumentUrl, options: DocumentOptions): DocumentAccess<Value>;

/** Deletes the drafts of all users and locks in this tab, those of handles and those of `<rtm-lock>`. Call it at sign-out. */
export function clearDrafts(): void;
