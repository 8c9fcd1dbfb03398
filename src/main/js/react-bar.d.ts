// SPDX-License-Identifier: Apache-2.0
import type { BarOptions } from "./bar.js";
import type { LockState } from "./react.js";

/** The props of `LockBar`. */
export interface LockBarProps extends BarOptions {
  /** The result of `useLock`. */
  lock: LockState;
  /** The class of the `<div>` around the bar. */
  className?: string;
}

/**
 * The status bar of `useLock`, which `showLockBar` in `rtm-locks/bar` describes. On a server, it renders an empty `<div>`. The result is a
 * React element; it is untyped so that the package does not depend on React's types.
 * @example <LockBar lock={lock} takeOver />
 */
export function LockBar(props: LockBarProps): any;
