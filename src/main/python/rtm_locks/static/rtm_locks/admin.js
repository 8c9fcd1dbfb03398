// SPDX-License-Identifier: Apache-2.0
/**
 * Puts the form of an admin page into `<rtm-lock>`, whichever template has rendered it. The element's attributes come from the fragment of
 * this script's URL.
 */
{
  /** Selectors for a control inside the form to lock, from the most reliable to the least. */
  const SIGNS = [
    "[name=lock_version]", "[name=_save], [name=_continue]", "[name=post]", "form[method=post]:not([action]) [name=csrfmiddlewaretoken]",
  ];
  /** The controls that work without the lock: "Save as new", the link that cancels a deletion, and actions, which the server checks. */
  const NEEDS_NO_LOCK = "[name=_saveasnew], .cancel-link, form:has([name=post][value=yes]) a, .actions:has([name=CHANGE_FORM-action])";
  const [address] = (document.currentScript?.getAttribute("src") ?? "").split(/[?#]/);

  /** @param {Document} page @param {string} tag @param {Record<string, string>} attributes */
  const create = (page, tag, attributes) => {
    const element = page.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    return element;
  };

  /** @param {Document} page */
  const wrapForm = (page) => {
    const src = [...page.scripts].map((script) => script.getAttribute("src")).find((url) => url?.startsWith(address));
    if (!src) return;
    /** @type {{ attributes?: Record<string, string>, version?: string, confirmation?: Record<string, string> }} */
    const { attributes, version, confirmation } = JSON.parse(decodeURIComponent(src.split("#")[1]));
    if (confirmation) page.body.append(create(page, "rtm-lock-owner", confirmation));
    if (!attributes) return;
    const lock = create(page, "rtm-lock", attributes);

    const form = SIGNS.map((sign) => page.querySelector(sign)?.closest("form")).find(Boolean);
    // The page for a record that cannot be deleted has no form.
    if (!form) return void (page.querySelector("#content") ?? page.body).prepend(lock);
    if (version && !form.querySelector(SIGNS[0]))
      form.append(Object.assign(page.createElement("input"), { type: "hidden", name: "lock_version", value: version }));
    for (const control of form.querySelectorAll(NEEDS_NO_LOCK)) control.setAttribute("data-rtm-ignore", "");
    const focused = page.activeElement;
    // A field named "before" hides that method of its form.
    Element.prototype.before.call(form, lock);
    lock.append(form);
    if (focused instanceof HTMLElement && lock.contains(focused)) focused.focus();
  };

  // Move the form before `DOMContentLoaded`. Rich-text editors create their frames at that event, and moving a frame
  // would reset it.
  if (document.readyState === "loading") document.addEventListener("readystatechange", () => wrapForm(document), { once: true });
  else wrapForm(document);
  document.addEventListener("rtm-lock-fetch", (event) => wrapForm(/** @type {CustomEvent} */ (event).detail.page));
}
