// SPDX-License-Identifier: Apache-2.0
/**
 * One session with the service, over as many connections as it takes: joins connection, requests, grants and subscriptions.
 *
 * After each login, in this order: expired grants end, subscriptions are renewed, and requests without a reply are sent again.
 * When the service could not resume the session, its locks are reported as lost, and requests that may have had an effect get -14002.
 * connection.js has the states of the connection, lifecycle.js those of the client in its page.
 */
import { VALID_PART, isVisible, now, startTimer } from "./clock.js";
import { PAGE_LEFT, TAKEN_OVER, TOO_LARGE } from "./close-codes.js";
import { createConnection } from "./connection.js";
import { FAILED, NOT_LOGGED_IN, UNAVAILABLE, refusal } from "./errors.js";
import { createGrants } from "./grants.js";
import { createInheritedLocks } from "./inherited-locks.js";
import { createLifecycle, reloadMs } from "./lifecycle.js";
import { channelRefOf, keyOf } from "./lock-ref.js";
import { deferred, ignore } from "./promises.js";
import { createReleases } from "./releases.js";
import { createRequests } from "./requests.js";
import { createStoredSession } from "./stored-session.js";
import { createSubscriptions } from "./subscriptions.js";

const LOGOUT_MS = 2000;
/** Answered heartbeats to remember; the service acknowledges the latest ones. */
const HEARTBEATS_MAX = 64;
const WITHOUT_QUORUM_MAX = 2;
/** The name of the event for a type on the wire: `lockLost` for `LOCK_LOST`. */
const eventNameOf = (type = "") => type.toLowerCase().replace(/_./g, ([, letter]) => letter.toUpperCase());

/** @param {{ options: any, emit: (type: string, event: any) => void }} parameters */
export function createSession({ options, emit }) {
  const { userId, getToken, urls, requestTimeoutMs, connectTimeoutMs } = options;
  let { token } = options;
  let needsToken = !token;
  /** `getToken` gave the token of the login that is under way. */
  let isTokenFresh = false;
  /** The reply to the latest login; none before the first and after a logout. @type {any} */
  let loginReply;
  /** The deferred promise of `login`. @type {any} */
  let loginWait;
  /** @type {Promise<any> | undefined} */
  let logoutWait;
  /** How often this client has ended: by a logout, by a hot reload that made it again, or because another page has its session. */
  let endings = 0;
  /** After an ending, only `login` connects. */
  let isEnded = false;
  /** Why there is no connection: a text, or the refusal of a login. @type {any} */
  let lastFailure = "no answer";
  /** Locks that ended when the page was hidden: the app gets their `lockLost` when the page is back. @type {any[]} */
  let lostWhileHidden = [];
  /** The page has been in the browser's cache since the latest login: another page may have had the session. */
  let isBack = false;
  /** Resolves when it is known whether that page has left the session to this one. @type {Promise<void> | undefined} */
  let takingUp;
  /** After the URLs of the page, the connection tries those of the nodes that the service names. */
  const ownUrls = urls.length;
  /** When each heartbeat of this connection was answered. @type {Map<number, number>} */
  const heartbeats = new Map();
  /** Heartbeats in a row without a majority of the nodes. */
  let withoutQuorum = 0;

  // Parts

  const hooks = { prepareLogin, loginFrame, onLogin, canRenewToken, isTokenFresh: () => isTokenFresh, isUrgent, onMessage, onState };
  const connection = createConnection({ ...options, hooks });
  const storedSession = createStoredSession({ name: `rtm-locks:${[...urls].sort()}:${userId}`, onReplaced });
  const requests = createRequests({ timeoutMs: requestTimeoutMs, nextId: storedSession.nextId, send: connection.send });
  const grants = createGrants({
    heartbeatMs: () => loginReply.heartbeatMs,
    roundTripMs: requests.roundTripMs,
    askShard,
    isLeaving: (lock) => releases.isHandingOver(lock),
    acquires: () => requests.all().filter(({ op }) => op === "acquireLock"),
  });
  /** @type {ReturnType<typeof createReleases>} */
  const releases = createReleases({ requests, grants, start, onReleased: (lock) => inherited.forget(lock) });
  const inherited = createInheritedLocks({ requests, giveBack: releases.giveBack });
  const subscriptions = createSubscriptions({
    requests,
    start,
    unsubscribed: grants.unsubscribed,
    isConnected: () => connection.state() === "CONNECTED",
  });
  const lifecycle = createLifecycle({
    storedSession,
    connection,
    checkGrants: grants.check,
    onHidden() {
      // First the connection: the next page may want the locks that this one would release.
      if (!connection.isOff()) connection.leave(grants.isAnyStated());
      lostWhileHidden.push(...grants.loseAll("PAGE_HIDDEN"));
    },
    onBack() {
      isBack = true;
      takingUp = storedSession.takeUpAgain();
    },
  });

  // Login

  async function prepareLogin() {
    await takingUp;
    isTokenFresh = needsToken && getToken;
    if (isTokenFresh) token = await getToken();
    needsToken = false;
  }

  function loginFrame() {
    const id = storedSession.nextId();
    const resume = { resumeToken: storedSession.resumeToken(), attempt: storedSession.nextAttempt() };
    return { id, op: "login", userId, token, ...resume, reloadMs: reloadMs(!loginReply), announcesLeave: true, withHeld: true };
  }

  function canRenewToken() {
    needsToken = !!getToken;
    return needsToken;
  }

  /** Whether the service keeps something for this client only for so long, or a caller waits. */
  function isUrgent() {
    const isReturning = !loginReply && storedSession.resumeToken();
    return !!(loginWait || isReturning || grants.isHolding() || requests.all().length);
  }

  function onLogin(/** @type {any} */ reply, /** @type {number} */ sentAt) {
    const unanswered = requests.all();
    isTokenFresh = false;
    heartbeats.clear();
    heartbeats.set(0, sentAt);
    withoutQuorum = 0;
    storedSession.keep(reply.resumeToken);
    lifecycle.listenLast();
    grants.check();
    if (reply.resumed) onResumed(reply, sentAt);
    else if (loginReply) onNewSession();
    isBack = false;
    loginReply = reply;
    subscriptions.renewAll();
    unanswered.forEach(requests.transmit);
    endLoginWait("resolve", reply);
  }

  const onResumed = (/** @type {any} */ reply, /** @type {number} */ sentAt) => {
    const isNewPage = !loginReply || isBack;
    grants.onResume(reply.held ?? [], sentAt, isNewPage);
    if (isNewPage) inherited.inherit(reply, storedSession.isSamePage());
    else inherited.onResume(reply);
    if (isBack) requests.onNewSession(storedSession.nextId);
    if (isNewPage) requests.all().forEach(takePlace);
    // The app may acquire them again: the service has kept them.
    for (const lock of lostWhileHidden.splice(0)) tell({ event: "session", type: "LOCK_LOST", cause: "PAGE_HIDDEN", ...lock });
  };

  /** An acquire that began before the reply to the login keeps the queue position of the previous page. */
  const takePlace = (/** @type {import("./requests.js").Request} */ request) => {
    const wait = request.op === "acquireLock" && inherited.claim(request.fields);
    if (wait) Object.assign(requests.renumber(request, wait.id), wait);
  };

  const onNewSession = () => {
    inherited.clear();
    requests.onNewSession();
    reportLost([...lostWhileHidden.splice(0), ...grants.loseAll("SESSION_LOST")]);
  };

  const reportLost = (/** @type {any[]} */ locks) => {
    for (const lock of locks) onMessage({ event: "session", type: "LOCK_LOST", cause: "SESSION_LOST", ...lock });
  };

  const endLoginWait = (/** @type {"resolve" | "reject"} */ how, /** @type {unknown} */ value) => {
    clearTimeout(loginWait?.timer);
    loginWait?.[how](value);
    loginWait = undefined;
  };

  const onLoginTimeout = (/** @type {boolean} */ isFirst) => {
    const reason = `could not log in at ${urls} within ${connectTimeoutMs} ms: ${lastFailure.reason ?? lastFailure}`;
    const error = lastFailure.error ? lastFailure : refusal("login", UNAVAILABLE, reason);
    if (isFirst) connection.close({ state: "FAILED", reason, cause: error });
    else endLoginWait("reject", error);
  };

  // Connection

  /** @param {any} currentState @param {any} previousState @param {string} reason @param {any} cause */
  function onState(currentState, previousState, reason, cause) {
    const isTakenOver = cause === TAKEN_OVER;
    if (currentState === "DISCONNECTED") lastFailure = cause?.error ? cause : reason;
    if (isTakenOver) {
      end();
      grants.loseAll("TAKEN_OVER");
      forget();
    }
    if (cause === TOO_LARGE) refuseLongest(reason);
    if (connection.isOff() || currentState === "SUSPENDED") {
      const isSessionOver = currentState === "IDLE" || isTakenOver;
      for (const request of requests.all())
        requests.abandon(request, cause?.error && !request.sends ? cause : reason, isSessionOver);
    }
    if (connection.isOff()) {
      if (!storedSession.resumeToken()) forget();
      const errorCode = currentState === "FAILED" ? FAILED : UNAVAILABLE;
      endLoginWait("reject", cause?.error ? cause : refusal("login", errorCode, reason));
    }
    emit("linkState", { currentState, previousState, reason, timestamp: Date.now() });
  }

  /** Sent again, the longest request would end each connection. */
  const refuseLongest = (/** @type {string} */ reason) => {
    const [longest] = requests.all().sort((a, b) => b.text.length - a.text.length);
    if (longest) requests.abandon(longest, refusal(longest.op, FAILED, reason), true);
  };

  /** The session is over, or another page has it. */
  function forget() {
    storedSession.remove();
    storedSession.forget();
    lifecycle.leave();
    subscriptions.clear();
    inherited.clear();
    grants.unsubscribed.clear();
    loginReply = undefined;
  }

  const end = () => {
    endings++;
    isEnded = true;
  };

  function onReplaced() {
    end();
    storedSession.passOn();
    storedSession.leavePlace();
    const reason = "hot reload";
    connection.close({ state: "FAILED", reason, cause: TAKEN_OVER, code: PAGE_LEFT });
  }

  // Messages

  function onMessage(/** @type {any} */ message) {
    grants.check();
    if (message.event === "heartbeat") onHeartbeat(message);
    else if (message.event) onEvent(message);
    else {
      inherited.onReply(message);
      requests.onReply(message);
    }
  }

  const tell = (/** @type {any} */ message) => {
    emit(message.event, message);
    emit(eventNameOf(message.type), message);
  };

  const onEvent = (/** @type {any} */ message) => {
    const { type, requestId, cause, revokedBy, reason, fencingToken, nodes } = message;
    if (type === "LOCK_LOST") {
      grants.endedTokens.set(keyOf(message), fencingToken);
      grants.lose(message, cause, revokedBy && { revokedBy, reason });
    }
    if (type === "LOCK_ENDING" || type === "LOCK_KEPT") grants.onEndEvent(message);
    tell(message);
    nodes?.forEach((/** @type {any} */ { url }, /** @type {number} */ i) => (urls[ownUrls + i] = url));
    if (type === "WAITING") requests.get(requestId)?.onWaiting?.(message);
    if (type === "LOCK_WANTED") grants.onWanted(message);
    if (type === "TOKEN_WILL_EXPIRE" && getToken) renewToken(Promise.resolve().then(getToken)).catch(console.error);
  };

  /** Answers at once: the acknowledgement in a later heartbeat extends the validity of the grants. */
  const onHeartbeat = ({ n = 0, acked = 0, quorum = false, returnMs = 0, held = /** @type {any[] | undefined} */ (undefined) }) => {
    const answeredAt = now();
    const visible = isVisible() || undefined;
    if (connection.send(JSON.stringify({ op: "heartbeat", n, visible }))) heartbeats.set(n, answeredAt);
    const acknowledgedAt = heartbeats.get(acked);
    if (held) reportLost(grants.missingAmong(held));
    if (quorum && acknowledgedAt !== undefined) grants.onProof(acknowledgedAt);
    if (returnMs && acknowledgedAt !== undefined) grants.onSentAway(acknowledgedAt + VALID_PART * returnMs);
    heartbeats.delete(n - HEARTBEATS_MAX);
    lifecycle.listenLast();
    withoutQuorum = quorum ? 0 : withoutQuorum + 1;
    // The node may be cut off from the others, while another one serves.
    if (withoutQuorum >= WITHOUT_QUORUM_MAX) return connection.drop("the node has no quorum");
    for (const lock of grants.needingProof()) askShard(lock).catch(ignore);
  };

  /** Asks the shard of a lock which locks of that channel are ours, unless it was asked since `earliest` and has not answered. */
  function askShard(/** @type {any} */ lock, earliest = -Infinity) {
    const channel = channelRefOf(lock);
    const asked = requests.matching("getLock", channel).find(({ isPatient, sentAt = Infinity }) => isPatient && sentAt >= earliest);
    const onReply = (/** @type {any} */ { locks }, /** @type {any} */ { sentAt }) => {
      // Each owner of a shared lock has a token of its own.
      const owned = locks.flatMap((/** @type {any} */ lock) => [lock, ...(lock.holders ?? [])]
        .map(({ fencingToken, endsInMs, online, ownerOnline = online }) => ({ ...lock, ...channel, fencingToken, endsInMs, ownerOnline })));
      grants.confirm(owned, sentAt);
      reportLost(grants.missingIn(channel, owned));
    };
    const { promise } = asked ?? requests.start("getLock", channel, { onReply, isPatient: true });
    // A login token may give the right to acquire locks, but not to list them.
    return promise.catch(() => getTicket(lock));
  }

  /** Proves that the lock is ours, also to this client. */
  const getTicket = async (/** @type {any} */ lock) => {
    const onReply = (/** @type {any} */ { ticket, endsInMs }, { sentAt = 0 }) => {
      grants.confirm([{ ...lock, endsInMs, ownerOnline: true }], sentAt);
      return ticket;
    };
    return start("getTicket", lock, { onReply }).promise;
  };

  // Calls

  /** Connects if need be. Throws after a logout: the request would go to the session that ends, or log the user in again. */
  function start(/** @type {string} */ op, /** @type {any} */ fields, more = {}) {
    const isReleaseForLater = connection.state() === "FAILED" && loginReply && op === "releaseLock";
    if (isEnded) throw refusal(op, NOT_LOGGED_IN, "logged out: call login()");
    // A login can fail before the request exists, as it does in a runtime without WebSocket.
    if (connection.isOff() && !isReleaseForLater) login().catch((error) => connection.isOff() && requests.abandon(request, error));
    const request = requests.start(op, fields, more);
    if (isReleaseForLater || connection.state() === "SUSPENDED") requests.abandon(request, "no connection");
    return request;
  }

  async function login(given = /** @type {{ token?: string }} */ ({})) {
    needsToken &&= !given.token;
    token = given.token ?? token;
    const endingsBefore = endings;
    if (logoutWait) await logoutWait;
    if (endings > endingsBefore) throw refusal("login", UNAVAILABLE, "logged out");
    isEnded = false;
    if (connection.state() === "CONNECTED") return loginReply;
    const { promise } = (loginWait ??= deferred());
    loginWait.timer ??= startTimer(onLoginTimeout, connectTimeoutMs, connection.isOff());
    lifecycle.enter();
    connection.open();
    return promise;
  }

  /** For callers that do not log in themselves. */
  const beLoggedIn = async () => void ((logoutWait || connection.isOff()) && (await login()));

  const leave = async () => {
    grants.loseAll("LOGOUT");
    for (const request of requests.all()) if (request.op === "acquireLock") requests.abandon(request, "logged out", true);
    const isKnown = loginReply && !connection.isOff();
    const isPassedOn = !loginReply && storedSession.resumeToken();
    // Now: the next client of this page may log in before the service has answered.
    if (isPassedOn) {
      storedSession.passOn();
      storedSession.leavePlace();
    } else storedSession.remove();
    const reply = isKnown && (await sendLogout());
    forget();
    connection.close({ state: "IDLE", reason: "logged out", code: isPassedOn || (isKnown && !reply) ? PAGE_LEFT : undefined });
    return reply || { errorCode: 0, timestamp: Date.now() };
  };

  const sendLogout = () => {
    connection.open();
    return requests.start("logout", {}, { deadlineMs: LOGOUT_MS }).promise.catch(ignore);
  };

  function logout() {
    end();
    return (logoutWait ??= leave().finally(() => (logoutWait = undefined)));
  }

  async function renewToken(/** @type {string | Promise<string>} */ renewed) {
    const next = await renewed;
    const reply = await start("renewToken", { token: next }).promise;
    token = next;
    return reply;
  }

  return {
    ...subscriptions,
    connection,
    grants,
    requests,
    inherited,
    releases,
    getTicket,
    start,
    login,
    beLoggedIn,
    logout,
    endings: () => endings,
    renewToken,
  };
}

/** @typedef {ReturnType<typeof createSession>} Session */
