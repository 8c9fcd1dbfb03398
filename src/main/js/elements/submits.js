// SPDX-License-Identifier: Apache-2.0
/**
 * Delays each submission until there is a fresh ticket, and then repeats it with the same submitter. The listeners of the app, of Turbo
 * and of htmx see only the repetition. Requests that htmx makes without a submission are delayed in the same way.
 */
import { TICKET_FIELD, isGuardedBy } from "./fields.js";

/** @param {string} url @param {RequestInit} request @param {string} ticket @returns {[string, RequestInit]} */
function addTicket(url, request, ticket) {
  const { body } = request;
  const address = new URL(url, document.baseURI);
  // An extension has encoded it.
  if (typeof body === "string" && body.startsWith("{")) request.body = JSON.stringify({ ...JSON.parse(body), [TICKET_FIELD]: ticket });
  else (body instanceof FormData || body instanceof URLSearchParams ? body : address.searchParams).set(TICKET_FIELD, ticket);
  return [address.href, request];
}

/** @param {SubmitEvent | undefined} event */
const needsNoLock = (event) => !!event?.submitter?.closest("[data-rtm-ignore]");

/**
 * @param {HTMLElement} host
 * @param {(source: Element) => Promise<string | undefined>} getTicket if the form must not be saved, it tells the user why, and has none;
 *   if it may be saved without the lock, the ticket is empty
 * @param {AbortSignal} signal
 */
export function guardSubmits(host, getTicket, signal) {
  const root = host.getRootNode();
  /** Set while a request is being repeated. @type {{ ticket: string, submitter?: HTMLElement | null } | undefined} */
  let passing;
  /** So that a double click submits once. @type {Set<Element>} */
  const waiting = new Set();

  /** @param {Element} source @param {(ticket: string) => void} repeat @param {HTMLElement | null} [submitter] */
  const withTicket = async (source, repeat, submitter) => {
    if (waiting.has(source)) return;
    waiting.add(source);
    const ticket = await getTicket(source);
    // A form ignores a submission while it is still dispatching the previous one.
    await new Promise((resolve) => setTimeout(resolve));
    waiting.delete(source);
    if (ticket === undefined || signal.aborted) return;
    passing = { ticket, submitter };
    try {
      repeat(ticket);
    } finally {
      passing = undefined;
    }
  };

  /** @param {string} type @param {(event: any, target: Element) => void} listener */
  const listen = (type, listener, capture = true) => root.addEventListener(type, (event) => {
    if (event.target instanceof Element && isGuardedBy(host, event.target)) listener(event, event.target);
  }, { capture, signal });

  listen("submit", (/** @type {SubmitEvent} */ event, form) => {
    const { submitter } = event;
    if (passing || needsNoLock(event)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    withTicket(form, (value) => {
      const field = form.querySelector(`input[name=${TICKET_FIELD}]`) ?? form.appendChild(document.createElement("input"));
      Object.assign(field, { type: "hidden", name: TICKET_FIELD, value });
      HTMLFormElement.prototype.requestSubmit.call(form, submitter?.isConnected ? submitter : null);
    }, submitter);
  });

  // htmx 4 lets a listener replace the function that sends a request.
  listen("htmx:before:request", ({ detail: { ctx } }, source) => {
    if (ctx.request.method === "GET" || needsNoLock(ctx.sourceEvent)) return;
    const { fetch: send } = ctx;
    const known = passing?.ticket;
    ctx.fetch = async (/** @type {string} */ url, /** @type {RequestInit} */ request) => {
      const ticket = known ?? (await getTicket(source));
      if (ticket === undefined) throw new DOMException("the form cannot be saved", "AbortError");
      return send(...addTicket(url, request, ticket));
    };
  });

  // htmx 1 and 2
  /** @type {WeakSet<Event>} */
  const delayed = new WeakSet();
  // An app that asks for a confirmation calls `issueRequest` itself, so that is where the ticket is fetched.
  listen("htmx:confirm", (event, source) => {
    const { verb, issueRequest, triggeringEvent } = event.detail;
    if (passing || !verb || verb === "get" || needsNoLock(triggeringEvent)) return;
    delayed.add(event);
    event.detail.issueRequest = (/** @type {boolean} */ isConfirmed) => withTicket(source, () => issueRequest(isConfirmed));
  });
  listen("htmx:confirm", (event) => {
    if (!delayed.has(event) || event.defaultPrevented) return;
    event.preventDefault();
    event.detail.issueRequest(false);
  }, false);

  listen("htmx:configRequest", ({ detail: { parameters } }) => {
    if (!passing) return;
    parameters[TICKET_FIELD] = passing.ticket;
    // htmx forgets the button when it loses the focus.
    const name = passing.submitter?.getAttribute("name");
    if (name) parameters[name] ??= passing.submitter?.getAttribute("value") ?? "";
  });
}
