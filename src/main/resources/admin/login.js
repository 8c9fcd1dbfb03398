// SPDX-License-Identifier: Apache-2.0
/**
 * Asks for the management token, and logs out.
 *
 * @format
 */
import { forgetToken, hasToken, logIn, UNAUTHORIZED } from "./api.js";
import { byId, setText } from "./dom.js";

/** A node accepts no more than this for all headers of a request. */
const TOKEN_LENGTH_MAX = 8_192;

const dialog = byId("login");

/** @param {string} problem empty for none */
function showProblem(problem) {
  setText(byId("login-why"), problem);
  byId("login-why").hidden = !problem;
}

/**
 * @param {string} token
 * @returns {Promise<string>} why the login failed; empty if it succeeded
 */
async function tryToken(token) {
  if (token.length > TOKEN_LENGTH_MAX) return "This is too long for a token. Check what you have copied.";
  if (/[^ -\xff\t]/.test(token)) return "This has a character that cannot be sent. Check what you have copied.";
  try {
    await logIn(token);
    return "";
  } catch (error) {
    return error.status === UNAUTHORIZED ? "This token is wrong." : `The token could not be checked: ${error.message}.`;
  }
}

/** Hides the data and any open confirmation until the operator has entered a valid token. */
export function askForToken() {
  if (dialog.open) return;
  showProblem(hasToken() ? "The node no longer accepts the token that you entered." : "");
  forgetToken();
  document.body.classList.add("logged-out");
  byId("confirm").close();
  setText(byId("link"), "The node requires a token", "link");
  dialog.showModal();
}

/** @param {() => void} refresh loads the page's data, and asks for the token again if it is still needed */
export function setUpLogin(refresh) {
  byId("log-out").hidden = !hasToken();
  byId("log-out").addEventListener("click", () => {
    forgetToken();
    location.reload();
  });
  dialog.addEventListener("close", refresh);
  dialog.addEventListener("submit", async (event) => {
    event.preventDefault();
    const token = byId("token").value.trim();
    byId("token").value = "";
    showProblem("");
    const problem = await tryToken(token);
    if (problem) return showProblem(problem);
    document.body.classList.remove("logged-out");
    byId("log-out").hidden = false;
    dialog.close();
  });
}
