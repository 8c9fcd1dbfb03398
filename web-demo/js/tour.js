// SPDX-License-Identifier: Apache-2.0
import { el, setText } from "./dom.js";
import { stepsAt } from "./tour-script.js";

const READ_MS_PER_CHAR = 42;
const READ_MS_MIN = 2500;
const LOOK_EVERY_MS = 50;
/** How long a step may wait for the service, in addition to the lock's ttl. */
const WAIT_MS_MAX = 10_000;

/**
 * Plays the tour in a panel. `stage` resolves the names in the script: `user(name)`, `element(name)`, `paper`.
 * `pace` multiplies the reading time; 0 for none. `after` gets the focus when the tour ends. Each step relies on what the steps before it
 * have left, so the tour stops, and says so, if the visitor presses one of the `controls` (a selector) or a step turns out differently.
 */
export function createTour(root, stage, { pace, after, controls, ttlMs }) {
  const steps = stepsAt(stage.nodes);
  const title = el("h2", { tabIndex: -1 });
  const text = el("p", { role: "status" });
  const next = el("button", { type: "button", onclick: () => goOn() }, "Next");
  const again = el("a.button", { href: location.search, hidden: true }, "Start again");
  const end = el("button", { type: "button", onclick: close }, "End the tour");
  const progress = el("progress", { max: steps.length, value: 0, "aria-label": "Steps done" });
  root.append(title, text, el("div.buttons", {}, next, again, end), progress);
  let goOn = () => {};
  const running = new AbortController();

  const spot = (...names) => {
    for (const lit of document.querySelectorAll("[data-spot]")) delete lit.dataset.spot;
    for (const name of names) stage.element(name)?.setAttribute("data-spot", "true");
    stage.element(names[0])?.scrollIntoView({ block: "nearest", behavior: "instant" });
  };

  /** Shows a text until it can have been read, or until `Next`. */
  const say = async (words) => {
    setText(text, words);
    await new Promise((resolve) => {
      goOn = resolve;
      setTimeout(resolve, pace * Math.max(READ_MS_MIN, words.length * READ_MS_PER_CHAR));
    });
    running.signal.throwIfAborted();
  };

  const until = async (condition) => {
    const deadline = Date.now() + ttlMs + WAIT_MS_MAX;
    while (!condition()) {
      running.signal.throwIfAborted();
      if (Date.now() > deadline) throw new Error("a step of the tour took too long");
      await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
    }
  };

  /** Keeps the script from acting once the tour is over. */
  const whileRunning = (action) => (...args) => {
    running.signal.throwIfAborted();
    return action(...args);
  };

  /** Ends the script, and leaves the panel open with these last words. */
  function finish(heading, words) {
    if (running.signal.aborted) return;
    running.abort();
    spot();
    setText(title, heading);
    setText(text, words);
    setText(end, "Close");
    next.hidden = true;
    again.hidden = false;
  }

  function close() {
    running.abort();
    spot();
    root.hidden = true;
    after.focus({ preventScroll: true });
  }

  function onClick({ target }) {
    if (target.closest(controls)) finish("You have taken over", "The tour has stopped, so that it does not get in your way.");
  }

  async function play() {
    const script = { ...stage, user: whileRunning(stage.user), say: whileRunning(say), spot: whileRunning(spot), until };
    for (const [i, step] of steps.entries()) {
      running.signal.throwIfAborted();
      setText(title, `${i + 1} of ${steps.length}: ${step.title}`);
      await step.play(script);
      progress.value = i + 1;
    }
    finish("That is all", "Now press the buttons yourself: everything you saw was real. The code for each call is shown below.");
    root.dataset.done = "true";
  }

  return {
    async start() {
      root.hidden = false;
      title.focus({ preventScroll: true });
      document.addEventListener("click", onClick, { signal: running.signal });
      await play().catch(() => finish("The tour cannot go on", "A step has failed, perhaps because another window has used the lock."));
    },
  };
}
