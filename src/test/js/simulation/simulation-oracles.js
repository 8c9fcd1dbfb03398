// SPDX-License-Identifier: Apache-2.0
/** What the SDK promises. Those here are asked after every event, or at the end; the others where they can be broken. */

/** Twenty requests that must arrive, each asked again once a second, as long as no shard can decide. */
const FRAMES_PER_MINUTE_MAX = 1_200;
const CONNECTIONS_PER_MINUTE_MAX = 60;

const { get: aborted } = Object.getOwnPropertyDescriptor(AbortSignal.prototype, "aborted");

/** Without making it ask the clocks, as whoever looks at a grant's signal does. */
const isAborted = (signal) => aborted.call(signal);

/**
 * A grant that can be trusted is the service's grant, in the mode that the app asked for. The exceptions are those of "Not promised" in
 * guarantees.md: a page that is frozen, and `mayBeUnaware`.
 *
 * The listeners of its signal have been told by then, too. rtm-locks.d.ts names the two cases in which they are told later, while
 * `aborted` is true already: a page that just woke asks the service first, and a hand-over may be refused.
 */
export function everyTrustedGrantIsOurs(world) {
  for (const { witness, page, name } of world.apps) {
    const { grants } = witness;
    if (page.isFrozen) continue;
    for (const held of grants) {
      const { fencingToken, signal, validForMs, isTold, isShared } = held;
      const owner = world.server.ownerWith(fencingToken);
      if (isAborted(signal)) grants.delete(held);
      else if (isTold) world.broken("aLossThatIsHeardAborts", `${name} still trusts ${fencingToken}`);
      else if (owner && owner.isShared !== isShared) world.broken("aGrantHasItsMode", `${name} has ${fencingToken} as ${owner.mode}`);
      else if (!owner && !mayBeUnaware(world, witness, fencingToken)) {
        // Looking ends a grant: so half of the time, the page has to find out by itself.
        if (page.isThawing && world.chance(0.5)) continue;
        const ms = validForMs();
        if (ms > 0) world.broken("everyTrustedGrantIsOurs", `${name} trusts ${fencingToken} for ${ms} ms more`);
        if (!page.isThawing && !witness.isHandingOver(held)) world.broken("signalsAbortInTime", `${name} had to look at ${fencingToken}`);
      }
    }
  }
}

/** Others ended the grant, and its page had no notice of that end, or got it so late that it still runs. */
function mayBeUnaware({ server, now }, witness, fencingToken) {
  return server.taken.has(fencingToken) && now < witness.noticeEndsAt(fencingToken, server.taken.get(fencingToken));
}

/**
 * Each character that a user has typed is stored, or the user was told and can get it back. The backend sees to it that it stays stored.
 */
export function everyEditIsKept(world) {
  for (const box of world.boxes) {
    const { app, told } = box;
    const unstored = box.typed.filter((char) => !world.backend.wasStored.has(char) && !world.backend.discarded.has(char));
    const recoverable = unstored.length ? box.draftsAfterReload() : [];
    for (const char of unstored) {
      const isKept = recoverable.includes(char) && (told.has(char) || app.page.isDead);
      if (!isKept) world.broken("everyEditIsKept", `${app.name} has lost ${char} of ${box.name}`);
    }
  }
}

export function everyPromiseSettles(world) {
  for (const { calls, name } of world.apps)
    for (const { what, at } of calls) world.broken("everyPromiseSettles", `${name}: ${what} of ${(at / 1000).toFixed(3)} s`);
}

export function nothingIsLeftBehind(world) {
  for (const { ref, owners, waiters } of world.server.locks) {
    const lock = `${ref.channel} ${ref.lockName}`;
    for (const { session, token } of owners)
      world.broken("nothingIsLeftBehind", `${lock} with ${token} is owned by ${session.userId} ${session.id}`);
    if (waiters.length) world.broken("nothingIsLeftBehind", `${lock} has waiters`);
  }
}

export function everySubscriberIsUpToDate(world) {
  for (const { channels, owners, queues, rtm, name } of world.apps) {
    if (rtm.linkState !== "CONNECTED") world.broken("everybodyIsConnected", `${name} is ${rtm.linkState}`);
    for (const [channel, { seq, isIn }] of channels) {
      const now = world.server.channels.get(`MESSAGE/${channel}`)?.seq;
      if (isIn && seq !== now) world.broken("everySubscriberIsUpToDate", `${name} saw ${seq} of ${channel}, not ${now}`);
    }
    for (const { lock, store: { state } } of owners)
      if (state.status !== "ready" || state.owner)
        world.broken("everySubscriberIsUpToDate", `${name} shows the free ${lock.channel} ${lock.lockName} as ${JSON.stringify(state)}`);
    for (const { lock, store: { state } } of queues)
      if (state.status !== "ready" || state.owners.length || state.waiters.length)
        world.broken("everySubscriberIsUpToDate", `${name} shows the idle ${lock.channel} ${lock.lockName} as ${JSON.stringify(state)}`);
  }
}

export function noTimerIsLeft(world, most) {
  for (const { page, name } of world.apps) if (page.timers > most) world.broken("noTimerIsLeft", `${name} has ${page.timers}`);
}

/** @param {number} count how often the app has done it in this minute */
export function nothingSpins(world, { name }, what, count) {
  const most = what === "connects" ? CONNECTIONS_PER_MINUTE_MAX : FRAMES_PER_MINUTE_MAX;
  if (count > most) world.broken("nothingSpins", `${name} ${what} ${count} times in a minute`);
}
