// SPDX-License-Identifier: Apache-2.0
/**
 * Gets a client's port, the internal interface through which handles use it. The client may be from an older release than the handle,
 * because a browser caches their files separately.
 */
import { HANDLE_PORT } from "../api/handle-port.js";
import { withoutUnset } from "../base/values.js";
import { createWriters } from "../locks/writers.js";
/** @import { HandlePort } from "../api/handle-port.js" */

/** Adds fallbacks for whatever an older client lacks. @param {import("../rtm-locks.js").RTM} rtm */
export function portOf(rtm) {
  /** @type {HandlePort | undefined} */
  const port = Reflect.get(rtm?.lock ?? {}, HANDLE_PORT)?.();
  if (!port) throw new TypeError("the first argument of lockHandle must be a client of rtm-locks");

  // Missing in clients before 0.3.0.
  port.isOnline ??= () => true;
  port.listeners.online ??= new Set();
  port.writers ??= createWriters();

  // Missing in clients before 1.0.0.
  port.writers.register ??= () => () => {};
  port.readDuration ??= (_name, given) => (typeof given === "number" ? given : undefined);
  port.readPageClaim ??= /** @type {HandlePort["readPageClaim"]} */ (withoutUnset);
  port.blockerOf ??= () => undefined;

  // Missing in clients up to 1.1.0.
  port.listeners.leaving ??= new Set();
  port.tokenError ??= () => undefined;
  return port;
}
