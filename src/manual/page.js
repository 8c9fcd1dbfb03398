// SPDX-License-Identifier: Apache-2.0
/**
 * The script of each served page: the search field, the sidebar and the theme. `/` goes to the search, the arrow keys move through its
 * results, Enter opens one, and Escape closes them.
 */
import { createTheme } from "../../web-demo/js/theme.js";
/** @import { Result } from "./search.js" */

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [form, status, results, contents] = ["search", "status", "results", "contents"].map(byId);
const query = /** @type {HTMLInputElement} */ (byId("query"));

/** @param {string} tag @param {...(Node | string)} children strings become text, never markup */
function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

/** @type {Promise<(query: string) => Result[]> | undefined} */
let loading;

/** Resolves to nothing if the node does not answer. The next call then tries again. */
const loadSearch = () => {
  loading ??= Promise.all([import("./search.js"), fetch(new URL("search-index.json", import.meta.url)).then((response) => response.json())])
    .then(([{ createSearch }, index]) => createSearch(index));
  return loading.catch(() => (loading = undefined));
};

/** @param {Result} result */
function itemOf({ href, title, heading, excerpt }) {
  const words = excerpt.map(({ text, isMatch }) => (isMatch ? element("mark", text) : text));
  const link = element("a", element("strong", heading ? `${title} › ${heading}` : title), element("span", ...words));
  link.setAttribute("href", new URL(href, import.meta.url).href);
  return element("li", link);
}

async function showResults() {
  const search = await loadSearch();
  const text = query.value.trim();
  const found = search?.(query.value) ?? [];
  const failure = search ? `Nothing found for “${text}”.` : "The search could not be loaded. Check the connection and reload the page.";
  results.replaceChildren(found.length ? element("ol", ...found.map(itemOf)) : element("p", failure));
  results.hidden = !text || !form.contains(document.activeElement);
  status.textContent = text && (found.length ? `${found.length} found` : failure);
}

const closeResults = () => void (results.hidden = true);

/** @param {KeyboardEvent} event */
function onSearchKey(event) {
  if (event.key === "Escape" && !results.hidden) {
    event.preventDefault();
    query.focus();
    closeResults();
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    results.hidden = !query.value.trim();
    /** @type {HTMLElement[]} */
    const stops = [query, ...results.querySelectorAll("a")];
    const next = stops.findIndex((stop) => stop === event.target) + (event.key === "ArrowDown" ? 1 : -1);
    stops.at(next % stops.length)?.focus();
  }
}

query.addEventListener("focus", loadSearch);
query.addEventListener("input", showResults);
query.addEventListener("click", showResults);
form.addEventListener("keydown", onSearchKey);
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  await showResults();
  results.querySelector("a")?.click();
});
results.addEventListener("click", closeResults);
for (const type of ["pointerdown", "focusin"]) {
  document.addEventListener(type, (event) => event.composedPath().includes(form) || closeResults());
}
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === query || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  query.focus();
  query.select();
});

contents.addEventListener("click", ({ target }) => target instanceof HTMLAnchorElement && contents.togglePopover(false));
const current = /** @type {HTMLElement | null} */ (contents.querySelector("[aria-current]"));
contents.scrollTop = (current?.offsetTop ?? 0) - contents.clientHeight / 2;

createTheme(byId("theme"));
