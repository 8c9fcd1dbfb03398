// SPDX-License-Identifier: Apache-2.0
"use client";
/** The status bar of `useLock` for React: react-bar.d.ts has its API. */
import { createElement, useEffect, useRef } from "react";
import { createLockBar } from "./bar/lock-bar.js";

/** @type {typeof import("./react-bar.js").LockBar} */
export function LockBar({ lock, className, ...options }) {
  const [container, bar] = [useRef(null), useRef(null)];
  useEffect(() => (bar.current = createLockBar(container.current)).remove, []);
  useEffect(() => bar.current.show(lock, options));
  return createElement("div", { ref: container, className });
}
