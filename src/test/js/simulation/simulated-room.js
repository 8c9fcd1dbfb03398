// SPDX-License-Identifier: Apache-2.0
/**
 * A host runs a stage, while students raise their hands, reload, lose their connections and misbehave. After each step, the service, the
 * host's list and each student's page must agree with a plain list of what the host has decided.
 * @format
 */
import { readRequest } from "../../../main/js/testing/requests.js";
import { Session } from "../../../main/js/testing/session.js";
import { TabStorage } from "../support/page.js";
import { SimulatedPage } from "./simulated-tab.js";
import { Simulation } from "./simulation.js";

const STAGE = { channel: "class", lockName: "stage" };
const SEAT = { ...STAGE, mode: "shared" };
const STUDENTS = ["alice", "bob", "carol", "dave"];
/** With this many more hands, events do not list the whole queue. */
const CROWD = 24;
const STEPS = 40;
const SETTLE_MS = 20_000;
const REFUSALS_PER_STEP_MAX = 2;
const LONG_OUTAGE_MS = 40_000;
const RECONNECT_MS = 40_000;
const ACTIONS = ["raise", "raise", "raise", "raise", "admit", "admit", "move", "drop", "mute", "lower", "misbehave", "dropAll", "close"];
const FAULTS = ["nothing", "reload", "failOver"];

const ignore = () => {};
const idsOf = (users) => users.map(({ userId }) => userId);

/** One tab. It raises its hand with a `manual` handle, or with one or more `keepLock` calls if it never reloads. */
class Student {
  #storage = new TabStorage();
  #keepers = [];
  #grant = null;

  constructor(world, userId) {
    Object.assign(this, { world, userId, usesHandle: world.chance(0.7) });
    this.open();
  }

  open() {
    Object.assign(this, this.world.openPage(this.userId, this.#storage));
    this.handle = this.usesHandle && this.page.RTM.lockHandle(this.rtm, { ...SEAT, manual: true });
    if (!this.handle) return;
    this.handle.subscribe(({ status, lost, error }) => {
      // A page that has been stopped still reports its user's activity.
      if (status === "idle" && (lost ?? error)?.retryable === false && !this.isLowered) this.handle.touch();
      if (this.world.chance(0.2)) throw new Error("a bug in the app");
    });
  }

  raise() {
    this.isLowered = false;
    const keep = () => this.rtm.lock.keepLock(SEAT, (grant) => (this.#grant = grant));
    if (this.handle) this.handle.acquire();
    else this.#keepers = Array.from({ length: this.world.pick([1, 2, 3]) }, keep);
  }

  lower() {
    this.isLowered = true;
    if (this.handle) this.handle.release();
    else for (const end of this.#keepers) end();
  }

  get isOnStage() {
    return !!(this.handle ? this.handle.state.grant : this.#grant);
  }
}

export class RoomSimulation extends Simulation {
  /** The users on stage, and those who wait, in order. */
  #speakers = [];
  #hands = [];
  #refusalsLeft = 0;

  constructor(seed, Sdk, tell) {
    super(seed, Sdk, tell);
    this.isCalm = this.server.isCalm = true;
    this.server.troubleWith = ({ op }) => op !== "subscribe" && this.chance(0.3) && this.#refusalsLeft-- > 0 && this.pick([-10021, -14002]);
    this.seats = this.pick([1, 2, 3]);
    this.host = this.openPage("host");
    this.queue = this.host.rtm.lock.queue(STAGE);
    this.queue.subscribe(({ waiters }) => waiters.splice(0));
    this.students = STUDENTS.map((userId) => new Student(this, userId));
  }

  openPage(userId, storage) {
    const page = new SimulatedPage(this, userId, this.Sdk, storage);
    page.note = (what, text = "") => this.trace(`${userId} ${what} ${text}`);
    const WebSocket = this.isOverHttp ? page.RTM.HttpSocket : page.WebSocket;
    const rtm = new page.RTM({ url: ["ws://one/rtm", "ws://two/rtm"], userId, WebSocket });
    rtm.login().catch(ignore);
    this.server.profiles.set(userId, { name: `${userId}'s name` });
    return { page, rtm };
  }

  async run() {
    await this.#openRoom();
    for (let step = 0; step < STEPS; step++) {
      const [action, fault] = [this.pick(ACTIONS), this.pick(FAULTS)];
      const student = this.pick(this.students);
      this.trace(`${action} for ${student.userId}, then ${fault}`);
      this.#refusalsLeft = REFUSALS_PER_STEP_MAX;
      await this[action](student);
      await this.advance(SETTLE_MS);
      this.#refusalsLeft = 0;
      // Seats are short-lived, so a random student would seldom have one.
      const speaker = this.students.find(({ isOnStage, usesHandle }) => isOnStage && usesHandle);
      this[fault](speaker && this.chance(0.7) ? speaker : this.pick(this.students));
      await this.advance(SETTLE_MS);
      this.#check();
    }
  }

  async #openRoom() {
    this.#call("setLock", { moderated: true, maxHolders: this.seats });
    await this.advance(SETTLE_MS);
    const crowd = Array.from({ length: this.pick([0, CROWD]) }, (_, i) => `guest${i}`);
    for (const userId of crowd) {
      this.server.profiles.set(userId, { name: `${userId}'s name` });
      const session = Object.assign(new Session(this.server, userId, userId), { isOnline: true, connection: { deliver: ignore } });
      session.onRequest(readRequest({ id: 1, op: "acquireLock", ...SEAT, retry: true }));
    }
    [this.#speakers, this.#hands] = [[], crowd];
  }

  /** A call of the host, which must fail if and only if `mustFail`. */
  #call(op, fields, mustFail = false) {
    const judge = (error) =>
      !!error === mustFail || this.broken("theHostDecides", `${op} ${JSON.stringify(fields)}: ${error ?? "succeeds"}`);
    this.host.rtm.lock[op]({ ...STAGE, ...fields }).then(() => judge(), judge);
  }

  #forget(userId) {
    this.#speakers = this.#speakers.filter((each) => each !== userId);
    this.#hands = this.#hands.filter((each) => each !== userId);
  }

  /** Often, these students are offline when the host ends their grant or wait, and stay so for longer than the ttl. */
  async #behindTheirBacks(students, act) {
    const absent = students.filter(() => this.chance(0.5));
    for (const { page } of absent) {
      page.reach = "refused";
      for (const connection of page.connections) connection.cut();
    }
    if (absent.length) this.#refusalsLeft = 0;
    act();
    await this.advance(this.between(0, LONG_OUTAGE_MS));
    for (const { page } of absent) page.reach = "all";
    await this.advance(RECONNECT_MS);
  }

  // Actions

  raise(student) {
    if ([...this.#speakers, ...this.#hands].includes(student.userId)) return;
    student.raise();
    this.#hands.push(student.userId);
  }

  lower(student) {
    student.lower();
    this.#forget(student.userId);
  }

  admit({ userId }) {
    const getsSeat = this.#hands.includes(userId) && this.#speakers.length < this.seats;
    this.#call("admitWaiter", { userId }, !getsSeat && !this.#speakers.includes(userId));
    if (!getsSeat) return;
    this.#forget(userId);
    // A host who changes her mind at once.
    if (this.chance(0.2)) this.#call("revokeLock", { owner: userId });
    else this.#speakers.push(userId);
  }

  move() {
    for (let left = this.pick([1, 3]); left > 0 && this.#hands.length; left--) {
      const [userId, position] = [this.pick(this.#hands), this.pick([1, 2, 22, 99])];
      this.#call("moveWaiter", { userId, position });
      this.#forget(userId);
      this.#hands.splice(position - 1, 0, userId);
    }
  }

  async drop(student) {
    const { userId } = student;
    if (!this.#hands.includes(userId)) return this.#call("dropWaiter", { userId });
    this.#forget(userId);
    await this.#behindTheirBacks([student], () => this.#call("dropWaiter", { userId, reason: "later" }));
  }

  dropAll() {
    this.#call("dropWaiter", { all: true });
    this.#hands = [];
  }

  async mute(student) {
    if (!this.#speakers.includes(student.userId)) return;
    this.#forget(student.userId);
    await this.#behindTheirBacks([student], () => this.#call("revokeLock", { owner: student.userId }));
  }

  /** None of this gets anybody a seat. */
  misbehave({ rtm, userId }) {
    if (this.#speakers.includes(userId)) return;
    const wishes = [SEAT, STAGE, { channel: STAGE.channel, lockNames: [STAGE.lockName, "other"], create: true }];
    rtm.lock.acquireLock(this.pick(wishes)).then(() => this.broken("theHostDecides", `${userId} has taken a seat`), ignore);
  }

  async close() {
    const remove = () => (this.chance(0.5) ? this.host.rtm.removeChannel(STAGE.channel) : this.#call("removeLock", {}));
    await this.#behindTheirBacks(this.students, remove);
    [this.#speakers, this.#hands] = [[], []];
    if (this.server.locks.length) this.broken("aClosedRoomStaysClosed", "the stage exists again");
    this.#check();
    await this.#openRoom();
  }

  // Faults that cost nobody a seat or a place

  nothing() {}

  reload(student) {
    if (!student.usesHandle) return;
    student.page.leave();
    this.after(this.between(0, 1000), () => student.open());
  }

  failOver() {
    const node = this.pick(this.server.nodes);
    node.isOpen = false;
    for (const connection of this.server.connections) if (connection.node === node) this.server.close(connection, this.pick([1001, 1006]));
    this.after(SETTLE_MS / 2, () => (node.isOpen = true));
  }

  #check() {
    const [lock] = this.server.locks;
    const { status, owners, waiters } = this.queue.state;
    const usersIn = (all = []) => all.map(({ session }) => session.userId);
    const expect = (promise, actual, expected) => `${actual}` === `${expected}` || this.broken(promise, `${actual}, not ${expected}`);
    const decided = [this.#speakers, "|", this.#hands];
    expect("theHostDecides", [usersIn(lock?.owners), "|", usersIn(lock?.waiters)], decided);
    expect("theHostSeesEverybody", [status, idsOf(owners), "|", idsOf(waiters)], ["ready", ...decided]);
    for (const { userId, profile, online } of [...owners, ...waiters]) {
      expect("theHostSeesEverybody", [profile?.name, online], [`${userId}'s name`, true]);
    }
    for (const { userId, isOnStage, handle } of this.students) {
      expect("aPageKnowsItsPlace", [userId, isOnStage], [userId, this.#speakers.includes(userId)]);
      if (handle) expect("aPageKnowsItsPlace", [userId, handle.status === "waiting"], [userId, this.#hands.includes(userId)]);
    }
    if (this.failure) throw this.failure;
  }
}
