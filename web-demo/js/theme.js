// SPDX-License-Identifier: Apache-2.0

const ORDER = ["auto", "light", "dark"];
const KEY = "theme";

/** A button that switches between automatic, light and dark. The browser remembers the choice. @param {HTMLElement} button */
export function createTheme(button) {
  const root = document.documentElement;
  const show = (/** @type {string} */ theme) => {
    root.dataset.theme = theme;
    button.textContent = `Theme: ${theme}`;
  };
  button.addEventListener("click", () => {
    const next = ORDER[(ORDER.indexOf(root.dataset.theme ?? "auto") + 1) % ORDER.length];
    localStorage.setItem(KEY, next);
    show(next);
  });
  show(localStorage.getItem(KEY) ?? "auto");
}
