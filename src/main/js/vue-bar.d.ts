// SPDX-License-Identifier: Apache-2.0
import type { BarOptions } from "./bar.js";
import type { LockState } from "./react.js";

/** The props of `LockBar`. */
export interface LockBarProps extends BarOptions {
  /** The result of `useLock`. */
  lock: LockState;
}

/**
 * The status bar of `useLock`, which `showLockBar` in `rtm-locks/bar` describes. On a server, it renders an empty `<div>`.
 * @example <LockBar :lock="lock" take-over />
 */
export const LockBar: new () => { $props: LockBarProps };
