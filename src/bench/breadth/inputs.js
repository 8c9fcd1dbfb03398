// SPDX-License-Identifier: Apache-2.0
/**
 * Seeded names and values, of mixed lengths and scripts and in no order.
 * @format
 */
import { createHash } from "node:crypto";

const WORDS = ["order", "Invoice", "seat", "doc", "row", "Übersicht", "résumé", "会议室", "задача", "draft 2", "team/a", "x", "🎭"];
const SEPARATORS = ["-", "_", ":", ".", " ", ""];

/** @param {string} seed */
export function createInputs(seed) {
  let drawn = 0;
  /** @param {number} limit */
  const below = (limit) => createHash("sha256").update(`${seed} ${drawn++}`).digest().readUInt32BE() % limit;
  /** @template T @param {T[]} items */
  const oneOf = (items) => items[below(items.length)];
  const text = () => times(1 + below(4), () => oneOf(WORDS) + oneOf(SEPARATORS)).join("");
  /** The count of draws makes it unique. */
  const id = () => `${below(36 ** (1 + below(6))).toString(36)}-${drawn}`;
  return { below, oneOf, key: id, name: () => text() + id() };
}

/** @template T @param {number} length @param {(index: number) => T} create */
export const times = (length, create) => Array.from({ length }, (_, index) => create(index));
