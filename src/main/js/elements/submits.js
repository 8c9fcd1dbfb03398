// SPDX-License-Identifier: Apache-2.0
/**
 * Delays each submission until there is a fresh ticket, and then repeats it with the same submitter. The listeners of the app, of Turbo
 * and of htmx see only the repetition. Requests that htmx makes without a submission are delayed in the same way.
 *
 * A double click posts a form only once, because the second request would carry an outdated version. A separate, later click does post the
 * form again. It cannot safely be blocked, because the page cannot tell whether the first request is still pending, or has ended with a
 * download or a 204 response that left the page in place.
 */
import { TICKET_FIELD, isGuardedBy, isIgnoredBy } from "./fields.js";

/** @param {string} url @param {RequestInit} request @param {string} ticket @returns {[string, RequestInit]} */
function addTicket(url, request, ticket) {
  const { body } = request;
  const address = new URL(url, document.baseURI);
  // An htmx extension has encoded the body as JSON.
  if (typeof body === "string" && body.startsWith("{")) request.body = JSON.stringify({ ...JSON.parse(body), [TICKET_FIELD]: ticket });
  else (body instanceof FormData || body instanceof URLSearchParams ? body : address.searchParams).set(TICKET_FIELD, ticket);
  return [address.href, request];
}

/** Whether the browser posts the form and replaces the page with the answer. @param {SubmitEvent} event @param {Element} form */
function replacesPage({ defaultPrevented, submitter }, form) {
  const [method, target] = ["method", "target"].map((name) => submitter?.getAttribute(`form${name}`) ?? form.getAttribute(name) ?? "");
  return !defaultPrevented && /^post$/i.test(method) && /^(_self|_parent|_top)?$/.test(target);
}

/** Repeats a submission. It briefly enables a button that the app has disabled since the click, so that the button's value is sent. */
function submitAgain(/** @type {Element} */ form, /** @type {HTMLElement | null} */ submitter) {
  const wasDisabled = submitter?.hasAttribute("disabled");
  submitter?.removeAttribute("disabled");
  HTMLFormElement.prototype.requestSubmit.call(form, submitter?.isConnected ? submitter : null);
  if (wasDisabled) submitter?.setAttribute("disabled", "");
}

/**
 * @param {HTMLElement} host
 * @param {object} element
 * @param {(source: Element) => Promise<string | undefined>} element.getTicket resolves to an empty ticket if the form may be saved without
 *   the lock. If the form must not be saved, it tells the user why and resolves to undefined.
 * @param {(form: Element) => void} element.onExempt a form is submitted with a button that needs no lock
 * @param {AbortSignal} signal
 */
export function guardSubmits(host, { getTicket, onExempt }, signal) {
  const root = host.getRootNode();
  /**
   * Set while a submission that was held back for its ticket is being sent again, so that the listeners below let it pass.
   * @type {{ ticket: string, submitter?: HTMLElement | null, event?: SubmitEvent } | undefined}
   */
  let passing;
  /**
   * The form that has been posted since the latest single click. The second click of a double click must not post it again.
   * @type {Element | undefined}
   */
  let posted;
  /** Whether the browser is handling the second or a later click of a double click. */
  let isDoubleClick = false;
  /**
   * The forms and other elements whose request is waiting for a ticket. A button with its own action or target has a separate entry.
   * @type {Set<Element>}
   */
  const waiting = new Set();

  /** @param {SubmitEvent | undefined} event */
  const needsNoLock = (event) => !!event?.submitter && isIgnoredBy(host, event.submitter);

  /** @param {Element} source @param {(ticket: string) => void} repeat @param {HTMLElement | null} [submitter] */
  const withTicket = async (source, repeat, submitter) => {
    const request = submitter?.matches("[formaction], [formtarget]") ? submitter : source;
    if (waiting.has(request)) return;
    waiting.add(request);
    const ticket = await getTicket(source);
    // Wait for the next task, because a form ignores a submission while it is still dispatching the previous one.
    await new Promise((resolve) => setTimeout(resolve));
    waiting.delete(request);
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

  // Listen on the window, because the user may click an element outside the form whose script then clicks the submit button.
  addEventListener("click", ({ detail: clickCount, isTrusted }) => {
    if (!isTrusted) return;
    isDoubleClick = clickCount > 1;
    if (isDoubleClick) setTimeout(() => (isDoubleClick = false));
    else posted = undefined;
  }, { capture: true, signal });

  listen("submit", (/** @type {SubmitEvent} */ event, form) => {
    const { submitter } = event;
    if (passing) return void (passing.event = event);
    if (needsNoLock(event)) return onExempt(form);
    event.preventDefault();
    event.stopImmediatePropagation();
    if (isDoubleClick && posted === form) return;
    withTicket(form, (value) => {
      const field = form.querySelector(`input[name=${TICKET_FIELD}]`) ?? form.appendChild(document.createElement("input"));
      Object.assign(field, { type: "hidden", name: TICKET_FIELD, value });
      submitAgain(form, submitter);
      if (passing?.event && replacesPage(passing.event, form)) posted = form;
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
  // Wrap `issueRequest`, which sends the request, so that it gets a ticket first. That also covers an app that shows its own confirmation
  // dialog, and calls `issueRequest` later.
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
    // Add the submit button's value, because htmx forgets the button once it has lost the focus.
    const name = passing.submitter?.getAttribute("name");
    if (name) parameters[name] ??= passing.submitter?.getAttribute("value") ?? "";
  });
}
