// SPDX-License-Identifier: Apache-2.0
// The front page: people in windows of their own want the same seats. Each seat is a lock.
import { ChannelView } from "./channel-view.js";
import { findNodes } from "./nodes.js";
import { createNotice } from "./notice.js";
import { observe } from "./observer.js";
import { createSeatWindow } from "./seat-window.js";
import { createTheme } from "./theme.js";
import { User } from "./user.js";
import { seatText, unreachedText } from "./words.js";
import { setText } from "./dom.js";

const CHANNEL = "seats";
const SEATS = ["A1", "A2", "A3", "A4", "B1", "B2", "B3", "B4"];
const WANTED = "B2";
const SOFA = { lockName: "Sofa", maxHolders: 2 };
const BOX = "Box";
const TERMS = { [SOFA.lockName]: { mode: "shared" }, [BOX]: { keepSeconds: 60 } };
const SEATED_MS = 2000;
const LATE_MS = 2000;
const PEOPLE = ["Alice", "Bob", "Carol"];
const MORE_PEOPLE = ["Dave", "Erin", "Frank", "Grace", "Heidi"];
const PHONE_PEOPLE = ["Ivan", "Judy", "Ken", "Laura", "Mona"];

const byId = (id) => document.getElementById(id);
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const notice = createNotice(byId("notice"));
const view = new ChannelView();
const users = [];
const windows = [];
let isHeard = false;
let isDue = false;

/** The code of the latest click. */
function showCode() {
  const [latest] = users.flatMap(({ calls }) => calls.slice(0, 1)).sort((a, b) => b.number - a.number);
  if (!latest) return;
  setText(byId("clicked"), `What ${latest.user.name} just called:`);
  setText(byId("code"), latest.code);
  byId("code").parentElement.hidden = false;
}

/** Where a phone finds this page, if it does: not at an address that means the phone itself. */
function showPhone([host]) {
  const url = new URL(".", location.href);
  const isLoopback = /^(localhost|127\.|\[::1\])/.test(url.hostname);
  if (isLoopback && host) url.hostname = host;
  if (!isLoopback || host) setText(byId("phone"), `Open ${url}`);
}

/** Draws once for all changes of one moment. */
function drawSoon() {
  if (isDue) return;
  isDue = true;
  setTimeout(() => {
    isDue = false;
    for (const each of windows) each.update(view);
    showCode();
    if (isHeard) setText(byId("story"), seatText(view.lock(WANTED) ?? { lockName: WANTED }));
  });
}

function onLink(isUp) {
  if (isUp) notice.clear();
  else if (isHeard) notice.wrong("No answer from the service. What you see may be out of date. Trying again …");
  isHeard ||= isUp;
  drawSoon();
}

/** Asks for the seat, keeps it for a moment, and gives it back. */
async function visit(user) {
  if (user.grants.has(WANTED) || user.places.has(WANTED)) return;
  await user.acquire(WANTED, { retry: true, create: true });
  await pause(SEATED_MS);
  if (user.grants.has(WANTED)) await user.release(WANTED);
}

function addUser(name, url) {
  const user = new User({ name, urls: url, channel: CHANNEL, terms: TERMS, withWaiters: true, changed: drawSoon });
  const seatWindow = createSeatWindow(user, [...SEATS, BOX], SOFA);
  users.push(user);
  windows.push(seatWindow);
  byId("windows").append(seatWindow.element);
  return user.open();
}

/** The people of this window: those that its address names behind the #, for a second window beside the first; on a phone only one. */
function people({ hosts }) {
  const named = decodeURIComponent(location.hash.slice(1)).split(",").filter(Boolean).slice(0, PEOPLE.length);
  if (named.length) return named;
  return hosts.includes(location.hostname) ? [PHONE_PEOPLE[Math.floor(Math.random() * PHONE_PEOPLE.length)]] : PEOPLE;
}

async function start() {
  createTheme(byId("theme"));
  const first = Math.floor(Math.random() * (MORE_PEOPLE.length - 1));
  byId("second-window").hash = MORE_PEOPLE.slice(first, first + 2).join(",");
  setText(byId("install"), `npm install $(npm pack ${new URL("sdk/rtm-locks.tgz", location.href)})`);
  byId("everybody").addEventListener("click", () => users.filter(({ state }) => state === "online").forEach(visit));
  const nodes = await findNodes();
  showPhone(nodes.hosts);
  const late = setTimeout(() => notice.wrong(unreachedText(nodes.urls())), LATE_MS);
  const onLock = (event) => {
    view.on(event, Date.now());
    drawSoon();
  };
  const onList = (locks) => {
    view.onList(locks, Date.now());
    drawSoon();
  };
  try {
    const rtm = await observe(nodes.urls(), CHANNEL, { onLock, onList, onLink });
    await rtm.lock.setLock({ channel: CHANNEL, channelType: 1, ifExists: "update", ...SOFA });
  } catch (error) {
    return notice.wrong(`The service refuses this page: ${error.message}.`);
  } finally {
    clearTimeout(late);
  }
  await Promise.all(people(nodes).map((name, i) => addUser(name, nodes.urls(i))));
  byId("everybody").disabled = false;
  document.documentElement.dataset.ready = "true";
}

// The parameters belong to the page for developers, which had this address before.
if (location.search) location.replace(`developers.html${location.search}`);
else await start();
