// SPDX-License-Identifier: Apache-2.0
/** @import { Widget } from "../../../../js/elements.js" */
/** Loads the elements from the lock service without holding up the page, and tells them about the widgets of the Django admin. */
{
  /** @typedef {{ value: string, text: string }} Choice */

  /**
   * The adapter for `filter_horizontal` and `filter_vertical`, whose value is the content of the second list.
   * @param {Element} box
   * @returns {Widget<string[]> | undefined}
   */
  const twoLists = (box) => {
    const { SelectBox, SelectFilter } = /** @type {any} */ (window);
    const field = box.querySelector(".selector-chosen select");
    if (!field || !SelectBox?.cache[field.id]) return undefined;
    const id = field.id.replace(/_to$/, "");
    const label = document.querySelector(`label[for="${id}"], label[for="${id}_from"]`) ?? box.closest("fieldset")?.querySelector("legend");
    field.ariaLabel ??= label?.textContent ?? null;
    /** @type {(side: string) => Choice[]} */
    const choicesIn = (side) => SelectBox.cache[`${id}_${side}`];
    const all = () => [...choicesIn("from"), ...choicesIn("to")];
    return {
      field,
      read: () => choicesIn("to").map(({ value }) => value).sort(),
      text: () => choicesIn("to").map(({ text }) => text).join(", "),
      canWrite: (values) => values.every((value) => all().some((choice) => choice.value === value)),
      write(values) {
        const choices = all().map((choice) => ({ ...choice, displayed: 1 }));
        for (const side of ["from", "to"]) {
          SelectBox.cache[`${id}_${side}`] = choices.filter(({ value }) => values.includes(value) === (side === "to"));
          SelectBox.redisplay(`${id}_${side}`);
        }
        SelectFilter.refresh_icons(id);
      },
      setReadOnly: (isReadOnly) => box.toggleAttribute("inert", isReadOnly),
      onEdit: (listener) => new MutationObserver(listener).observe(field, { childList: true }),
    };
  };

  const { src } = /** @type {HTMLScriptElement} */ (document.currentScript);
  /** @type {{ service: string, unlocked: string, unreachable: string }} */
  const { service, unlocked, unreachable } = JSON.parse(decodeURIComponent(new URL(src).hash.slice(1)));

  /** Shows a notice in place of the element's bar if the script of the elements cannot be loaded from the service. */
  const showOutage = () => {
    for (const element of document.querySelectorAll("rtm-lock")) {
      const textContent = element.matches("[fail-open], [warn-only]") ? unlocked : unreachable;
      element.prepend(Object.assign(document.createElement("p"), { className: "rtm-lock-outage", role: "alert", textContent }));
    }
  };

  const load = () => import(`${service}/sdk/dist/elements.min.js`).then(({ addWidget }) => addWidget(".selector", twoLists), showOutage);
  if (document.readyState === "loading") document.addEventListener("readystatechange", load, { once: true });
  else load();
}
