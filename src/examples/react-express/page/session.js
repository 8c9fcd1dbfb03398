// SPDX-License-Identifier: Apache-2.0
import { saveEdits, unsavedEdits } from "rtm-locks/handle";
import { rtm } from "./locks.js";

/** A backend that hangs must not hold up a sign-out for long. */
const PATIENCE_MS = 3000;
const briefly = (promise) => Promise.race([promise, new Promise((resolve) => setTimeout(resolve, PATIENCE_MS))]);

/** The tabs of a browser share their sign-in. */
const tabs = new BroadcastChannel("sign-out");

/** Resolves to whether the user is signed out. */
export async function signOut() {
  await briefly(saveEdits());
  const unsaved = unsavedEdits();
  const names = unsaved.map(({ lock }) => lock.lockName).join(", ");
  if (unsaved.length && !confirm(`Your changes to ${names} may not be saved. Sign out and discard them?`)) return false;
  const response = await fetch("/sign-out", { method: "POST", signal: AbortSignal.timeout(PATIENCE_MS) }).catch(() => null);
  if (!response?.ok) {
    alert("You could not be signed out. Try again later.");
    return false;
  }
  tabs.postMessage("signed out");
  for (const { discard } of unsaved) discard();
  await briefly(rtm.logout());
  return true;
}

/** A sign-out in another tab frees this tab's locks. Its unsaved edits stay here as drafts, for the same user's next sign-in. */
export function onSignOutElsewhere(listener) {
  tabs.onmessage = () => {
    listener();
    rtm.logout();
  };
}
