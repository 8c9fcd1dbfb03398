// SPDX-License-Identifier: Apache-2.0
/**
 * A socket to the in-memory service that delays frames, and answers some requests with a refusal in the service's place.
 * @format
 */

const OUTCOME_UNKNOWN = -14002;
const TEMPORARY = [[-14009], [-10021], [OUTCOME_UNKNOWN], [OUTCOME_UNKNOWN]];
const FINAL = [[-14010], [-14001]];

/** The error codes and causes with which each operation may be refused. */
const REFUSALS = {
  acquireLock: [...TEMPORARY, ...FINAL, [-14003], [-14008], [-14007, "BUSY"], [-14009, "UPGRADING"], [-14007, "PARTLY_OWNED"]],
  changeWait: [...TEMPORARY, ...FINAL, [-14003], [-14007, "NOT_WAITING"], [-14009, "UPGRADING"]],
  releaseLock: [...TEMPORARY, ...FINAL],
  commitLock: [...TEMPORARY, ...FINAL],
  cancelAcquire: TEMPORARY,
  removeLock: FINAL,
  getLock: [...TEMPORARY, ...FINAL],
  getTicket: [...TEMPORARY, ...FINAL],
};

/** @param {import("./contending-pages.js").ContendingPages} world */
function refusalOf(world, { id, op, takeOver }) {
  const failure = { id, error: true, reason: "refused by chance", operation: op };
  const isRare = op === "changeWait" || takeOver;
  if (!REFUSALS[op] || !world.chance(world.refusalChance * (isRare ? 3 : 1))) return undefined;
  const [errorCode, cause] = world.pick(REFUSALS[op]);
  return { ...failure, errorCode, detail: cause && { cause } };
}

/**
 * @param {import("./contending-pages.js").ContendingPages} world
 * @param {() => boolean} isPageGone
 */
export function unreliableSocketClass(world, isPageGone) {
  /** Runs tasks in order, each after a delay. Those that pile up meanwhile run together, without microtasks between them. */
  function createLine() {
    const tasks = [];
    return (task) => {
      if (tasks.push(task) > 1) return;
      const delayMs = world.between(1, world.chance(0.01) ? 5000 : world.delayMs);
      world.after(delayMs, () => tasks.splice(0).forEach((each) => each()));
    };
  }

  return function UnreliableSocket(url) {
    const inner = new world.service.WebSocket(url);
    const up = createLine();
    const down = createLine();
    /** The requests that take effect, although the page is told that their outcome is unknown. */
    const muted = new Set();
    const toPage = (task) => down(() => isPageGone() || socket.readyState === 3 || task());
    const deliver = (data) => toPage(() => socket.onmessage?.({ data }));

    function receive(text) {
      const request = JSON.parse(text);
      const isSessionForgotten = request.op === "login" && world.chance(0.2);
      if (isSessionForgotten) return inner.send(JSON.stringify({ ...request, resumeToken: undefined, sessionKey: undefined }));
      const refusal = refusalOf(world, request);
      muted.delete(request.id);
      if (!refusal) return inner.send(text);
      deliver(JSON.stringify(refusal));
      if (refusal.errorCode !== OUTCOME_UNKNOWN || world.chance(0.5)) return;
      muted.add(request.id);
      inner.send(text);
    }

    const socket = {
      readyState: 0,
      send: (text) => up(() => receive(text)),
      close(code) {
        socket.readyState = 3;
        up(() => inner.close(code));
      },
    };
    inner.onopen = () =>
      toPage(() => {
        socket.readyState = 1;
        socket.onopen?.({});
      });
    inner.onclose = (event) =>
      toPage(() => {
        socket.readyState = 3;
        socket.onclose?.(event);
      });
    inner.onmessage = ({ data }) => {
      const frame = JSON.parse(data);
      if (muted.has(frame.id)) return;
      const isGrantInOtherMode = "waitedMs" in frame && world.chance(world.refusalChance / 10);
      deliver(isGrantInOtherMode ? JSON.stringify({ ...frame, mode: frame.mode === "shared" ? "exclusive" : "shared" }) : data);
    };
    return socket;
  };
}
