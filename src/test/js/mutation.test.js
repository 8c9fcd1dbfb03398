// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { HANDLE_PORT } from "../../main/js/api/handle-port.js";
import {
  dropping, inBrowser, inClient, inFrames, inHandles, inOptions, receiving, scaledTimeouts, sending, without,
} from "./simulation/planted-defects.js";
import { FailoverSimulation } from "./simulation/simulated-failover.js";
import { ReturnSimulation } from "./simulation/simulated-returns.js";
import { RoomSimulation } from "./simulation/simulated-room.js";
import { SavingSimulation } from "./simulation/simulated-saving.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { Simulation } from "./simulation/simulation.js";
import { TabStorage } from "./support/page.js";
import {
  FAILOVER_SEEDS, RETURN_SEEDS, ROOM_SEEDS, SAVING_SEEDS, SEEDS_REACH_RARE_CASES, SIMULATION_SEEDS, fixedSeeds,
} from "./support/seeds.js";

/** With the seeds of the full run, the simulations detect an SDK that breaks a promise. These tests belong to that run. */

const TRUST = "everyTrustedGrantIsOurs";
const OVERWRITE = "noStoredTextIsOverwritten";
const KEPT = "everyEditIsKept";
const VISIBLE = "anEditIsStoredOrVisiblyUnsaved";
const LAST_SAVE = "theLastSaveOutlivesThePage";
const RETURN = "ownersThatReturnKeepTheirLocks";

const isLockEvent = ({ event, eventType }) => event === "lock" && eventType !== "SNAPSHOT";

const slowClocks = inBrowser(({ performance, Date }) => ({
  performance: { now: () => performance.now() / 4 },
  Date: { now: () => Math.floor(Date.now() / 4) },
}));

/** Every page numbers its requests from the same start, which leaves room for those that it made before its login. */
const repeatedIds = inFrames(() => {
  let offset;
  return {
    sent: (frame) => (frame.id ? { ...frame, id: frame.id - (offset ??= frame.id - 100) } : frame),
    received: (frame) => (frame.id ? { ...frame, id: frame.id + offset } : frame),
  };
});

const pingHangs = inClient((RTM) => class extends RTM {
  ping = () => new Promise(() => {});
});

const discardDoesNothing = inClient((RTM) => {
  const { lockHandle } = RTM;
  return Object.assign(RTM, { lockHandle: (...args) => Object.assign(lockHandle(...args), { discard() {} }) });
});

const timerLeaks = inClient((RTM, { setInterval }) => {
  setInterval(() => {}, 60_000);
  return RTM;
});

const firstTokenOnly = inOptions(({ getToken }) => {
  let token;
  return { getToken: () => (token ??= getToken()) };
});

/** Each grant claims to follow this client's own. */
const nobodyInBetween = inFrames(() => {
  const latest = new Map();
  return {
    received(frame) {
      if (!("waitedMs" in frame)) return frame;
      const previousToken = latest.get(frame.channel + frame.lockName);
      latest.set(frame.channel + frame.lockName, frame.fencingToken);
      return { ...frame, previousToken };
    },
  };
});

/** The service seems to confirm whatever mode the page has last asked for. */
const modesLookAsAsked = inFrames(() => {
  const asked = new Map();
  return {
    sent(frame) {
      if (frame.op === "acquireLock") asked.set(frame.channel + frame.lockName, frame.mode ?? "exclusive");
      return frame;
    },
    received(frame) {
      if (frame.waiting) return { ...frame, waiting: frame.waiting.map((wait) => ({ ...wait, mode: "exclusive" })) };
      return "waitedMs" in frame ? { ...frame, mode: asked.get(frame.channel + frame.lockName) ?? "exclusive" } : frame;
    },
  };
});

const savesAreNotAwaited = inHandles(({ save }) => ({ save: save && ((...args) => void save(...args).catch(() => {})) }));

/** It has to make up a version, because the handle checks a save whose result has none. */
const conflictsCountAsSaved = inHandles(({ save }) => ({
  save: save && ((grant, data) => save(grant, data).then((result) => (result === "conflict" ? `after ${data.version}` : result))),
}));

const refusalsCountAsSaved = inHandles(({ save }) => ({
  save: save && ((grant, data) => save(grant, data).catch(() => `after ${data.version}`)),
}));

const draftsStayInMemory = inBrowser(({ sessionStorage }) => ({
  sessionStorage: Object.assign(Object.create(sessionStorage), {
    setItem: (key, text) => sessionStorage.setItem(key, key.includes("drafts") ? "[]" : text),
  }),
}));

/** Replaces functions of a client's writers.js. */
const inWriters = (replaced) => inClient((RTM) => class extends RTM {
  constructor(options) {
    super(options);
    Object.assign(this.lock[HANDLE_PORT]().writers, replaced);
  }
});

const deadlinesLookRenewable = receiving((frame) => without("renewable")({ ...frame, cause: frame.cause && "MAX_HOLD" }));

const tasksTakeNoTurns = inClient((RTM) => class extends RTM {
  constructor(options) {
    super(options);
    const { acquireLock, releaseLock } = this.lock;
    this.lock.withLock = async (lock, work) => {
      const grant = await acquireLock({ retry: true, ...lock });
      return Promise.resolve(work(grant)).finally(() => releaseLock(grant));
    };
  }
});

const endOfAWatchUnsubscribes = sending((frame) => (frame.withLock === false ? { ...frame, op: "unsubscribe" } : frame));

const inFetch = (wrap) =>
  inBrowser(({ fetch }) => ({ fetch: (url, request) => wrap((changes) => fetch(url, { ...request, ...changes })) }));

const leavingIsNotAnnounced = inClient((RTM) => class extends RTM {
  constructor(options) {
    super(options);
    this.lock[HANDLE_PORT]().listeners.leaving.add = () => {};
  }
});

const errorsAreHidden = inClient((RTM) => {
  const { lockHandle } = RTM;
  const hiding = (handle) => Object.create(handle, { state: { get: () => ({ ...handle.state, error: undefined }) } });
  return Object.assign(RTM, { lockHandle: (...args) => hiding(lockHandle(...args)) });
});

/** For each simulation: a defect, the promise that it breaks, and for a rare one a seed to begin with, which only saves time. */
const MUTATIONS = [
  [Simulation, SIMULATION_SEEDS, {
    theClocksRunSlow: [slowClocks, TRUST],
    aGrantHasNoLatestEnd: [receiving(without("endsInMs")), TRUST],
    aNoticeIsIgnored: [receiving(dropping(({ type }) => type === "LOCK_ENDING")), TRUST, 7],
    aProxyCanEndTheSession: [sending(without("announcesLeave")), TRUST, 3],
    aLossIsIgnored: [receiving(dropping(({ type }) => type === "LOCK_LOST")), "aLossThatIsHeardAborts", 4],
    theModeIsIgnored: [modesLookAsAsked, "aGrantHasItsMode", 9],
    loginsAreNotCounted: [sending((frame) => (frame.attempt ? { ...frame, attempt: 1 } : frame)), "aSessionHasOnePage"],
    aCopiedTabTakesTheSessionToo: [inBrowser(() => ({ localStorage: new TabStorage() })), "aSessionHasOnePage", 8],
    nothingIsReleased: [sending((frame) => (frame.op === "releaseLock" ? { op: "ping", id: frame.id } : frame)), "nothingIsLeftBehind"],
    eventsAreLost: [receiving(dropping(isLockEvent)), "everySubscriberIsUpToDate"],
    anEventIsSkipped: [receiving(dropping(({ eventType }) => eventType === "ACQUIRED")), "eventsComeInOrderAndOnce"],
    aRequestLacksItsChannel: [sending(without("channel")), "everyFrameIsWellMade"],
    aReloadUsesIdsAgain: [repeatedIds, "noIdIsUsedAgain"],
    aLoginLacksItsSessionKey: [sending(without("sessionKey")), "aLostLoginReplyOrphansNoLock", 6],
    aCallNeverSettles: [pingHangs, "everyPromiseSettles"],
    aTimerIsLeft: [timerLeaks, "noTimerIsLeft"],
    aChangeOfHandsGoesUnnoticed: [nobodyInBetween, OVERWRITE, 6],
    aWriteOfThePageGoesUnnoticed: [inWriters({ noteWrite() {} }), OVERWRITE],
    anotherPageOfTheTabGoesUnnoticed: [inWriters({ otherPages: () => 0 }), OVERWRITE, -48],
    aTaskWritesBesideASave: [inWriters({ turnOfTask() {} }), OVERWRITE, 11],
    aReleaseDoesNotWaitForTheSave: [savesAreNotAwaited, "theLastSaveComesFirst"],
    aDraftIsNotReported: [inHandles(() => ({ onDraft() {} })), KEPT],
    aDraftIsNotStored: [draftsStayInMemory, KEPT],
    aRefusedSaveCountsAsStored: [refusalsCountAsSaved, KEPT, 2],
    aDeadlineIsIgnored: [deadlinesLookRenewable, "aDeadlineIsFinal", 7],
    tasksTakeNoTurns: [tasksTakeNoTurns, "tasksExcludeEachOther", 6],
    theEndOfAWatchUnsubscribes: [endOfAWatchUnsubscribes, "watchingNeverAffectsHolding"],
    retriesDoNotWait: [scaledTimeouts(0.01), "nothingSpins"],
  }],
  [SavingSimulation, SAVING_SEEDS, {
    aConflictCountsAsStored: [conflictsCountAsSaved, VISIBLE],
    aRedirectCountsAsStored: [inFetch(async (send) => ({ ...(await send()), redirected: false })), VISIBLE, 5],
    aFailureIsNotShown: [errorsAreHidden, VISIBLE, 7],
    aSaveEndsWithItsPage: [inFetch((send) => send({ keepalive: false })), LAST_SAVE],
    aDiscardDoesNothing: [discardDoesNothing, "aDiscardLeavesNothing"],
    theLastSaveWaitsForATicket: [leavingIsNotAnnounced, LAST_SAVE],
  }],
  [ReturnSimulation, RETURN_SEEDS, {
    aPageDoesNotSayHowSlowItIs: [sending(without("reloadMs")), RETURN],
    aPageThatReturnsBeginsAnew: [sending(without("resumeToken")), RETURN],
    ownersRetryTooSeldom: [scaledTimeouts(60), "everybodyIsBack"],
    aRefusedTokenIsNotReplaced: [firstTokenOnly, "everybodyIsBack"],
  }],
  [RoomSimulation, ROOM_SEEDS, {
    aMutedSpeakerAsksAgain: [receiving(without("moderated")), "theHostDecides"],
    aReloadedPageMissesItsSeat: [receiving(without("held")), "aPageKnowsItsPlace"],
    aRetryCreatesTheLock: [sending((frame) => ("create" in frame ? { ...frame, create: true } : frame)), "aClosedRoomStaysClosed"],
    theWholeQueueIsNotRead: [sending((frame) => ({ ...frame, whole: undefined, withQueue: true })), "theHostSeesEverybody"],
  }],
  [FailoverSimulation, FAILOVER_SEEDS, {
    ownersMoveTooLate: [scaledTimeouts(5), "aFailedNodeCostsNoGrant"],
    waitersMoveTooLate: [receiving((frame) => (frame.heartbeatMs ? { ...frame, heartbeatMs: 50_000 } : frame)), "aFailedNodeIsLeft"],
    aHeartbeatNeedsNoQuorum: [receiving((frame) => ("quorum" in frame ? { ...frame, quorum: true } : frame)), TRUST],
    aTestOfTheSocketIsNotSent: [sending(dropping(({ op }) => op === "ping")), "aSlowSocketStaysInUse"],
  }],
];

if (SEEDS_REACH_RARE_CASES)
  for (const [World, seeds, mutations] of MUTATIONS)
    for (const [name, [plant, promise, firstSeed]] of Object.entries(mutations))
      test(`${name}_breaks_${promise}`, async (t) => {
        const Sdk = plant(sdkOfPage);
        const broken = new Set();
        // Defects in frames are planted in the WebSocket, so the seeds for HTTP come last.
        for (const seed of fixedSeeds(seeds).sort((a, b) => (b === firstSeed) - (a === firstSeed) || (a < 0) - (b < 0))) {
          await new World(seed, Sdk).run().catch((error) => broken.add(error.promise ?? error.stack));
          if (broken.has(promise)) return t.diagnostic(`found by seed ${seed}`);
        }
        assert.fail(`only these were broken: ${[...broken]}`);
      });
