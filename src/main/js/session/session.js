// SPDX-License-Identifier: Apache-2.0
/**
 * One session with the service, which can span many connections. It ties together the connection, requests, grants, claims and
 * subscriptions.
 *
 * After each login, in this order: expired grants end, what the service has is compared with what the client knows, subscriptions are
 * renewed, and requests without a reply are sent again. When the service could not resume the session, its locks are reported as lost, and
 * requests that may have had an effect fail with -14002 (outcome unknown). connection.js has the states of the connection, lifecycle.js
 * those of the client in its page.
 */
import { activation, startTimer } from "../base/clock.js";
import { FAILED, NOT_LOGGED_IN, RtmError, UNAVAILABLE, loggedOut, refusal } from "../base/errors.js";
import { channelKeyOf, channelRefOf, keyOf, lockOfKey, locksIn } from "../base/lock-ref.js";
import { notePageUser } from "../base/page-user.js";
import { deferred, ignore } from "../base/promises.js";
import { deepCopy } from "../base/values.js";
import { createSubscriptions } from "../channels/subscriptions.js";
import { isAsking } from "../locks/claim.js";
import { createClaims } from "../locks/claims.js";
import { createGrants } from "../locks/grants.js";
import { createInheritedLocks } from "../locks/inherited-locks.js";
import { createOwnTokens } from "../locks/own-tokens.js";
import { createConfirmer } from "../locks/confirmer.js";
import { createWriters } from "../locks/writers.js";
import { PAGE_LEFT, TAKEN_OVER, TOO_LARGE } from "../transport/close-codes.js";
import { createConnection } from "../transport/connection.js";
import { objectionTo } from "../transport/node-abilities.js";
import { createRequests } from "../transport/requests.js";
import { createBacklog } from "./backlog.js";
import { createEarlyRequests } from "./early-requests.js";
import { createLifecycle, reloadMs } from "./lifecycle.js";
import { createLoginToken } from "./login-token.js";
import { createReportedLosses } from "./reported-losses.js";
import { createStoredSession } from "./stored-session.js";
/** @import { GrantRef, Json, Ref, Settings, Timer, WireLoginReply } from "../base/internal.js" */
/** @import { ChannelRef, LinkState, LockRef, Reply } from "../rtm-locks.js" */
/** @import { Request, Start } from "../transport/requests.js" */

const LOGOUT_MS = 2000;
/** How long a logout waits for the earlier calls, before it is sent itself. */
const LAST_CALLS_MS = 2000;
/** Converts an event type of the wire protocol to the SDK's event name, such as `LOCK_LOST` to `lockLost`. */
const eventNameOf = (type = "") => type.toLowerCase().replace(/_./g, ([, letter]) => letter.toUpperCase());

/** @param {Settings} options @param {import("../base/events.js").Emit} emit */
export function createSession(options, emit) {
  const { userId, urls, requestTimeoutMs, connectTimeoutMs } = options;
  /** The reply to the latest login; none before the first and after a logout. @type {WireLoginReply | undefined} */
  let loginReply;
  /** The same reply, which is set before the client sends anything to that node. @type {WireLoginReply | undefined} */
  let node;
  /** @type {import("../base/promises.js").Deferred<WireLoginReply> & { timer?: Timer } | undefined} */
  let loginWait;
  /** @type {Promise<Reply> | undefined} */
  let logoutWait;
  /** Counts logouts and take-overs of the session, so that an asynchronous call can tell whether one happened while it waited. */
  let endings = 0;
  /** True after a logout, after a hot reload has replaced the client, or when another page has the session. Only `login` connects then. */
  let isEnded = false;
  /** False from the loss or failure of a connection until the next login, or a logout. */
  let isOnline = true;
  /** The connection's `tokenError` at its latest change of state. @type {RtmError | undefined} */
  let tokenError;
  /** Why there is no connection: a text, or the refusal of a login. @type {string | RtmError} */
  let lastFailure = "no answer";
  /** Locks that ended when the page was hidden: the app gets their `lockLost` when the page is back. @type {GrantRef[]} */
  const lostWhileHidden = [];
  /**
   * Whether the page has been in the back/forward cache, or prerendered, since the last login. If so, another page may have used the
   * session.
   */
  let isBack = false;
  /**
   * Set after prerendering or a return from the back/forward cache. Resolves once it is known whether this page gets the session of the
   * tab's previous page.
   * @type {Promise<void> | undefined}
   */
  let adopting;
  /** The number of URLs that the app has given. The URLs that the service announces are appended to them. */
  const ownUrls = urls.length;

  const listeners = {
    /** The client has logged in, or has a new token. @type {Set<() => void>} */
    authorized: new Set(),
    /** The user no longer sees the page, which may never run again. @type {Set<() => void>} */
    hidden: new Set(),
    /** The page is being closed or left, and will get no more replies. @type {Set<() => void>} */
    leaving: new Set(),
    /** `isOnline` or `tokenError` has changed. @type {Set<() => void>} */
    online: new Set(),
    /** Called at a logout, which waits for the promises that they return. @type {Set<() => Promise<unknown> | undefined>} */
    logout: new Set(),
  };
  const tellAll = (/** @type {Set<() => void>} */ all) => [...all].forEach((listener) => listener());

  // Parts

  /** @type {() => boolean} */
  const isOff = () => connection.isOff();
  const token = createLoginToken(options, {
    send: (next) => start("renewToken", { token: next }).promise,
    onAccepted: () => subscriptions.onNewToken(),
    onRenewed: () => tellAll(listeners.authorized),
    isOff,
  });
  const isLoginPartial = () => !!loginReply?.partial;
  const prepareLogin = async () => void (await adopting, await token.prepare());
  /** @type {import("../transport/failover.js").FailoverSession} */
  const failoverSession = {
    hasLocks,
    halfValidAt: () => grants.halfValidAt(),
    validUntil: () => grants.validUntil(),
    confirmGrants: () => confirmer.confirmGrants(),
    roundTripMs: () => requests.roundTripMs(),
  };
  /** @type {ReturnType<typeof createEarlyRequests>} */
  const early = createEarlyRequests(() => requests);
  const loginHooks = { prepareLogin, loginFrame, onLoginSent, onLogin, onLoginRefused: early.onRefused, mayOrphanLocks };
  const connection = createConnection(options, { ...loginHooks, token, isUrgent, failoverSession, isLoginPartial, onMessage, onState });
  const ownTokens = createOwnTokens((grant) => queueMicrotask(() => subscriptions.onOwnGrant(grant)));
  const writers = createWriters();
  const reportedLosses = createReportedLosses();
  if (!options.isPlaceholder) notePageUser(userId);
  const name = options.isPlaceholder ? undefined : `rtm-locks:${[...urls].sort()}:${userId}`;
  const storedSession = createStoredSession({ name, ownTokens, hasLocks, mayWait, onReplaced, onOtherPage: writers.noteOtherPage });
  const requests = createRequests({
    timeoutMs: requestTimeoutMs,
    nextId: storedSession.nextId,
    send: connection.send,
    onForbidden: token.onForbidden,
    objectionTo: (request) => (node && connection.isLoggedIn() ? objectionTo(request, node) : undefined),
  });
  /** @type {import("../locks/grants.js").Grants} */
  const grants = createGrants({
    heartbeatMs: () => loginReply?.heartbeatMs ?? 0,
    roundTripMs: requests.roundTripMs,
    isLoginPartial,
    askShard: (lock, earliest) => confirmer.askShard(lock, earliest),
    isLeaving: (lock) => claims.isHandingOver(lock) || lifecycle.isAdopted(),
    acquiresOf: requests.sentAcquiresOf,
    onEnd: (...end) => claims.onGrantEnd(...end),
  });
  const confirmer = createConfirmer({
    connection, requests, start, grants, reportLost, countIn: (channel) => claims.machine.countIn(channel),
  });
  const inherited = createInheritedLocks({ requests, releaseUnclaimed: (lock, keep) => claims.releaseUnclaimed(lock, keep), onUnclaimed });
  /** @type {import("./backlog.js").Backlog} */
  const backlog = createBacklog({
    timeoutMs: requestTimeoutMs,
    isCongested: requests.isCongested,
    isInStep: () => claims.isInStep(),
    hasManyRequests: requests.hasMany,
    owns: (fields) => !!claims.machine.tokenOf(/** @type {Ref} */ (fields)),
    isInUse: (fields) => (fields.lockNames ? locksIn(fields).some(isInUse) : isInUse(/** @type {LockRef} */ (fields))),
    isEnded: () => isEnded,
  });
  /** @type {import("../locks/claims.js").Claims} */
  const claims = createClaims({ backlog, requests, start, grants, inherited, ownTokens, confirmer });
  listeners.authorized.add(claims.onAuthorized);
  const subscriptions = createSubscriptions({
    start,
    grants,
    self: {
      userId,
      owns: (grant) => ownTokens.has(grant) || claims.machine.tokenOf(grant) === grant.fencingToken,
      asksFor: (lock) => claims.machine.hasClaim(lock, isAsking),
    },
    hasLocksIn,
    isLoggedIn: connection.isLoggedIn,
    isEnded: () => isEnded,
    revive,
  });
  const lifecycle = createLifecycle({
    storedSession,
    connection,
    checkGrants: grants.check,
    ping: () => requests.start("ping", {}).promise,
    onHiding: () => tellAll(listeners.hidden),
    onLeaving: () => tellAll(listeners.leaving),
    onHidden() {
      backlog.flushBeforeLeaving();
      requests.flush();
      // Close the connection first, so that no releases are sent: the next page may want these locks.
      if (!connection.isOff()) connection.leave(grants.isHolding());
      lostWhileHidden.push(...grants.loseAll("PAGE_HIDDEN"));
    },
    onBack() {
      isBack = true;
      adopting = storedSession.adoptAgain(connectTimeoutMs / 2);
    },
    onAdopted: () => loseGrantsOfSession(),
  });

  /** @returns {boolean} whether the client has or wants a lock */
  function hasLocks() {
    return !claims.machine.isEmpty() || !inherited.isEmpty();
  }

  /** @param {LockRef} lock @returns {boolean} whether the client has or wants it */
  function isInUse(lock) {
    return claims.machine.has(lock) || inherited.has(lock);
  }

  /** @returns {boolean} */
  function mayWait() {
    const isUnknown = !loginReply || isBack || isLoginPartial();
    return isUnknown || inherited.keys().length > 0 || requests.all().some(({ op }) => op === "acquireLock");
  }

  /**
   * Whether the session may own or wait for a lock in a channel. A shard that was down at the login may have locks that the client does not
   * know.
   * @param {ChannelRef} channel
   */
  function hasLocksIn(channel) {
    const isAsked = (/** @type {Request} */ { op, fields }) => op.endsWith("Lock") && channelKeyOf(fields) === channelKeyOf(channel);
    return isLoginPartial() || claims.machine.countIn(channel) > 0 || inherited.hasIn(channel) || requests.all().some(isAsked);
  }

  /** Reports the release of an inherited lock. A call that is asking for it gets it, or a new grant. @param {GrantRef} lock */
  function onUnclaimed(lock) {
    if (!claims.machine.hasClaim(lock)) tell({ event: "session", type: "LOCK_LOST", cause: "UNCLAIMED", ...lock });
  }

  /** Whether the previous page has left this one a seat or a place at a moderated lock. @param {LockRef} lock */
  async function inheritsModerated(lock) {
    if (!inherited.has(lock)) return false;
    const { locks } = await start("getLock", { ...channelRefOf(lock), only: lock.lockName }, { mayLackRight: true }).promise;
    return !!locks[0]?.moderated && inherited.has(lock);
  }

  /** Forgets what is known about the locks that the session neither has nor may get. */
  function forgetUnusedLocks() {
    const inheritedKeys = new Set(inherited.keys());
    grants.retain((lock) => claims.machine.has(lock) || inheritedKeys.has(keyOf(lock)) || requests.has(lock), isChannelInUse);
  }

  /** @param {ChannelRef} channel */
  const isChannelInUse = (channel) =>
    hasLocksIn(channel) || requests.all().some(({ fields }) => channelKeyOf(fields) === channelKeyOf(channel));

  // Login

  function loginFrame() {
    const id = storedSession.nextId();
    const urgent = (!!storedSession.resumeToken() && (hasLocks() || storedSession.hadLocks())) || undefined;
    const resume = { ...storedSession.nextLogin(!loginReply), urgent };
    const page = { reloadMs: reloadMs(!loginReply), announcesLeave: true, withHeld: true, fewerPings: true };
    return { id, op: "login", userId, token: token.forLogin(), ...resume, ...page };
  }

  /**
   * @returns {boolean} whether the client must reconnect soon, because a lock or the previous page's session could expire, or a caller is
   *   waiting
   */
  function isUrgent() {
    const isReturning = !loginReply && storedSession.resumeToken();
    return !!(loginWait || isReturning || grants.isHolding() || requests.all().length);
  }

  /**
   * Requests must wait for the login's reply if it decides what becomes of them: after a reconnect, or if they may inherit a wait. They
   * also wait if the client could not resume the session without that reply.
   * @param {(text: string) => boolean} send
   */
  function onLoginSent(send) {
    if (!loginReply && !isBack && storedSession.canResume() && !storedSession.mayInheritWaits()) early.send(send);
  }

  /** @returns {boolean} */
  function mayOrphanLocks() {
    return !storedSession.resumeToken() && early.hasAcquire();
  }

  /** Gives new ids to the requests from behind an earlier, unanswered login, and to those after them. @param {Request[]} unanswered */
  const askAnew = (unanswered) => {
    if (!unanswered.some(({ sends }) => sends)) return;
    for (const request of unanswered.filter(({ isAbandoned, mustArrive }) => !isAbandoned && !mustArrive))
      requests.renumber(request, storedSession.nextId());
  };

  /** @param {WireLoginReply} reply @param {number} sentAt */
  function onLogin(reply, sentAt) {
    node = reply;
    const unanswered = early.onLogin();
    if (!loginReply) askAnew(unanswered);
    token.onLogin();
    confirmer.onLogin(sentAt);
    storedSession.keep(reply.resumeToken);
    lifecycle.listenLast();
    grants.check();
    if (reply.resumed) onResumed(reply, sentAt);
    else if (loginReply) onNewSession();
    isBack = false;
    loginReply = reply;
    subscriptions.onLogin();
    unanswered.forEach(requests.transmit);
    // An inherited lock or wait is given up unless its call begins in time.
    for (const key of inherited.keys()) backlog.flush(lockOfKey(key));
    endLoginWait()?.resolve(deepCopy(reply));
    queueMicrotask(() => isEnded || tellAll(listeners.authorized));
  }

  /** @param {WireLoginReply} reply @param {number} sentAt */
  const onResumed = (reply, sentAt) => {
    const isNewPage = !loginReply || isBack;
    reply.held?.forEach(ownTokens.add);
    if (!loginReply) reportedLosses.onNewPage(reply.held);
    grants.onResume(reply, sentAt, isNewPage);
    if (isBack) requests.onNewSession(storedSession.nextId);
    if (isNewPage) inherited.inherit(reply, storedSession.isSamePage());
    else inherited.onResume(reply, (lock) => claims.machine.tokenOf(lock) === lock.fencingToken);
    requests.all().forEach(inheritWait);
    // Report the grants that ended when the page was hidden. If the service has kept their locks, the app can acquire them again.
    for (const lock of lostWhileHidden.splice(0)) tell({ event: "session", type: "LOCK_LOST", cause: "PAGE_HIDDEN", ...lock });
  };

  /** Lets an acquire that was started before the login reply take over the previous page's place in the queue. */
  const inheritWait = (/** @type {Request} */ request) => {
    const wait = request.op === "acquireLock" && !request.isAbandoned && inherited.claim(request.fields);
    if (wait) requests.setAttempts(requests.renumber(request, wait.id), wait);
    else if (isBack) endManualWait(request);
  };

  /** Ends a wait that the service has forgotten, and that would begin again if it were resent. @param {Request} request */
  const endManualWait = (request) => {
    if (request.isManual && request.fields.retry && request.sends) requests.abandon(request, "the wait has expired", true);
  };

  const onNewSession = () => {
    inherited.clear();
    requests.all().forEach(endManualWait);
    requests.onNewSession();
    loseGrantsOfSession();
  };

  const loseGrantsOfSession = () => {
    claims.onNewSession();
    reportLost([...lostWhileHidden.splice(0), ...grants.loseAll("SESSION_LOST")]);
  };

  /** @param {GrantRef[]} locks */
  function reportLost(locks) {
    for (const lock of locks) onMessage({ event: "session", type: "LOCK_LOST", cause: "SESSION_LOST", ...lock });
  }

  /** Stops the login timer. @returns the promise that the callers of `login` are waiting for, which still has to be settled */
  const endLoginWait = () => {
    const wait = loginWait;
    clearTimeout(wait?.timer);
    loginWait = undefined;
    return wait;
  };

  const onLoginTimeout = (/** @type {boolean} */ isFirst) => {
    const failure = lastFailure;
    const reason = `could not log in at ${urls} within ${connectTimeoutMs} ms: ${failure instanceof RtmError ? failure.reason : failure}`;
    const error = failure instanceof RtmError ? failure : refusal("login", UNAVAILABLE, reason);
    if (isFirst) connection.close({ state: "FAILED", reason, cause: error });
    else endLoginWait()?.reject(error);
  };

  // Connection

  /** @param {LinkState} currentState @param {LinkState} previousState @param {string} reason @param {number | RtmError} [cause] */
  function onState(currentState, previousState, reason, cause) {
    const isTakenOver = cause === TAKEN_OVER;
    const error = cause instanceof RtmError ? cause : undefined;
    if (previousState === "CONNECTING") early.onDisconnect();
    if (currentState === "DISCONNECTED") lastFailure = error ?? reason;
    if (isTakenOver) {
      endings++;
      writers.noteOtherPage();
      end("TAKEN_OVER");
      forget();
    }
    if (cause === TOO_LARGE) refuseLongest(reason);
    if (connection.isOff() || currentState === "SUSPENDED") {
      const isSessionOver = currentState === "IDLE" || isTakenOver;
      backlog.fail((op) => error ?? refusal(op, UNAVAILABLE, reason));
      // A request that was sent behind the first login fails like one that has waited for it.
      for (const request of requests.all())
        requests.abandon(request, error && !(request.sends && loginReply) ? error : reason, isSessionOver);
    }
    if (connection.isOff()) {
      // An acquire behind an unanswered login may have been granted. The session then stays stored, for a later login or the next page.
      if (!storedSession.resumeToken() && !requests.all().some(({ sends }) => sends)) clear();
      endLoginWait()?.reject(error ?? refusal("login", currentState === "FAILED" ? FAILED : UNAVAILABLE, reason));
    }
    if (previousState === "CONNECTED") token.onDisconnect();
    if (previousState === "CONNECTED" && !isEnded) subscriptions.onDisconnect();
    const isNowOnline = currentState === "CONNECTING" ? isOnline : currentState === "CONNECTED" || currentState === "IDLE";
    const nextTokenError = isNowOnline ? undefined : connection.tokenError();
    if (isOnline !== isNowOnline || tokenError !== nextTokenError) {
      [isOnline, tokenError] = [isNowOnline, nextTokenError];
      queueMicrotask(() => tellAll(listeners.online));
    }
    const isResumed = currentState === "CONNECTED" && !!node?.resumed;
    const refused = error && { errorCode: error.errorCode };
    emit("linkState", { currentState, previousState, reason, isResumed, ...refused, timestamp: Date.now() });
  }

  /**
   * Called when the connection was closed because a frame was too large. Fails the longest pending request, the likely cause, because
   * sending it again would close every new connection too. The client knows the limit only after a login, and not that of a proxy.
   */
  const refuseLongest = (/** @type {string} */ reason) => {
    const [longest] = requests.all().sort((a, b) => b.text.length - a.text.length);
    if (longest) requests.abandon(longest, refusal(longest.op, FAILED, reason), true);
  };

  /** The session has ended, or another page has taken it over. */
  function forget() {
    storedSession.forget();
    clear();
  }

  function clear() {
    // A login can time out before a frozen page gets its `resume`. The page must not keep a session key that a copy of the tab uses.
    lifecycle.thaw();
    storedSession.remove();
    lifecycle.leave();
    inherited.clear();
    grants.retain(() => false, () => false);
    loginReply = undefined;
    subscriptions.onSessionEnd();
  }

  const end = (/** @type {string} */ cause) => {
    isEnded = true;
    claims.onClientEnd(cause);
    grants.loseAll(cause);
  };

  function onReplaced() {
    storedSession.passOn();
    storedSession.leaveSlot();
    endings++;
    end("TAKEN_OVER");
    connection.close({ state: "FAILED", reason: "hot reload", cause: TAKEN_OVER, code: PAGE_LEFT });
  }

  // Messages

  /** @param {Json} message */
  function onMessage(message) {
    grants.check();
    if (message.event === "heartbeat") {
      inherited.onHeld(message.held);
      confirmer.onHeartbeat(message);
      if (!isLoginPartial()) forgetUnusedLocks();
      lifecycle.listenLast();
    } else if (message.event === "lock") {
      if (subscriptions.onLockEvent(message)) emit("lock", message);
    } else if (message.event === "storage") {
      const whole = subscriptions.onStorageEvent(message);
      if (whole) emit("storage", whole);
    } else if (message.event) onEvent(message);
    else {
      inherited.onReply(message);
      requests.onReply(message);
    }
    if (message.event !== "lock") subscriptions.tidy();
    backlog.onFrame();
  }

  /** @param {{ event: string, type?: string, cause?: string }} message */
  const tell = (message) => {
    emit(message.event, message);
    emit(eventNameOf(message.type), message);
  };

  /** @param {Json} message */
  const onEvent = (message) => {
    const { type, requestId, nodes } = message;
    if (type === "LOCK_LOST") {
      claims.onLost(message);
      inherited.onLost(message);
      grants.onLost(message);
      claims.onGone(message);
    }
    if (type === "LOCK_ENDING" || type === "LOCK_KEPT") grants.onEndEvent(message);
    // This comes first, because a listener may subscribe to fewer events.
    if (type === "SUBSCRIPTION_ENDED") subscriptions.onEnded(message);
    // The losses that the client finds out by itself are not repeated, and the same grant may come back after them.
    const isServicesLoss = type === "LOCK_LOST" && message.cause !== "SESSION_LOST";
    if (!isServicesLoss || reportedLosses.add(message)) tell(message);
    nodes?.forEach((/** @type {{ url: string }} */ { url }, /** @type {number} */ i) => (urls[ownUrls + i] = url));
    if (type === "WAITING") requests.get(requestId)?.onWaiting?.(message);
    if (type === "LOCK_WANTED") grants.onWanted(message);
    if (type === "DEADLOCK") claims.onDeadlock(message);
    if (type === "TOKEN_WILL_EXPIRE") token.onWillExpire();
  };

  // Calls

  /**
   * Starts a request, and connects if necessary. Throws after a logout, because the request would either go to the session that is ending
   * or log the user in again.
   * @type {Start}
   */
  function start(op, fields, more) {
    const isReleaseForLater = connection.state() === "FAILED" && loginReply && op === "releaseLock";
    if (isEnded) throw refusal(op, NOT_LOGGED_IN, "logged out: call login()");
    // Connect on demand. If the login fails before `request` is created, as in a runtime without WebSocket, `onState` cannot fail the
    // request, so do that here.
    if (connection.isOff() && !isReleaseForLater) login().catch((error) => connection.isOff() && requests.abandon(request, error));
    const request = requests.start(op, fields, more);
    if (isReleaseForLater || connection.state() === "SUSPENDED") requests.abandon(request, "no connection");
    connection.hurry();
    return request;
  }

  /** @param {{ token?: string }} [given] @returns {Promise<WireLoginReply>} */
  async function login(given) {
    token.set(given?.token);
    const endingsBefore = endings;
    const shown = activation();
    if (logoutWait) await logoutWait;
    if (endings === endingsBefore) isEnded = false;
    if (shown) await shown;
    if (endings > endingsBefore) throw refusal("login", UNAVAILABLE, "logged out");
    if (loginReply && connection.state() === "CONNECTED") return deepCopy(loginReply);
    const { promise } = (loginWait ??= deferred());
    loginWait.timer ??= startTimer(onLoginTimeout, connectTimeoutMs, connection.isOff());
    lifecycle.enter(!!shown);
    // The session of a page that the user has left belongs to the next page. If the user comes back, the client connects by itself.
    if (connection.isOff() || !lifecycle.isHidden()) connection.openSoon();
    return promise;
  }

  /**
   * Allows the next request to connect again after a logout, and then calls `run`. If a logout is in progress, it waits for that first.
   * `keepLock`, handles and watchers use this, because they work without a call of `login`.
   * @param {() => void} run
   */
  function revive(run) {
    const endingsBefore = endings;
    const proceed = () => {
      if (endings === endingsBefore) isEnded = false;
      run();
    };
    if (logoutWait) logoutWait.then(proceed);
    else proceed();
  }

  /** @returns {Promise<Reply>} */
  const leave = async () => {
    lifecycle.thaw();
    const lastSaves = [...listeners.logout].map((listener) => listener()).filter(Boolean);
    // An abort listener runs inside a step, where a waiting acquire would not be sent before the calls that follow it.
    const awaitsEndOfStep = claims.isInStep() && !backlog.isEmpty();
    if (lastSaves.length || awaitsEndOfStep) await Promise.all(lastSaves);
    backlog.flushBeforeLeaving();
    backlog.fail((op) => (op === "acquireLock" ? loggedOut() : refusal(op, UNAVAILABLE, "logged out")));
    end("LOGOUT");
    requests.endAcquires();
    const isPassedOn = !loginReply && storedSession.resumeToken();
    // Update the stored session now, because the next client of this page may log in before the service has answered.
    if (isPassedOn) {
      storedSession.passOn();
      storedSession.leaveSlot();
    } else storedSession.remove();
    const reply = canLogOut() && (await sendLogout());
    const code = !reply && storedSession.canResume() ? PAGE_LEFT : undefined;
    forget();
    connection.close({ state: "IDLE", reason: "logged out", code });
    return reply || { errorCode: 0, timestamp: Date.now() };
  };

  const canLogOut = () => !!loginReply && !connection.isOff();

  /** @returns {Promise<Reply | void>} */
  const sendLogout = () => new Promise((resolve) => {
    const send = () => requests.start("logout", {}, { deadlineMs: LOGOUT_MS }).promise.catch(ignore);
    connection.open();
    requests.afterPending(LAST_CALLS_MS, () => resolve(canLogOut() ? send() : undefined));
  });

  function logout() {
    endings++;
    if (logoutWait) return logoutWait;
    // Set `logoutWait` first, because the app's listeners may call the client during `leave`.
    /** @type {import("../base/promises.js").Deferred<Reply>} */
    const { promise, resolve, reject } = deferred();
    logoutWait = promise;
    leave().finally(() => (logoutWait = undefined)).then(resolve, reject);
    return promise;
  }

  const parts = { backlog, connection, grants, requests, claims, subscriptions, ownTokens, writers, listeners };
  const state = { isEnded: () => isEnded, isOnline: () => isOnline, tokenError: () => tokenError, token: token.current };
  return { ...parts, ...state, start, login, revive, logout, inheritsModerated, renewToken: token.renew };
}

/** @typedef {ReturnType<typeof createSession>} Session */
