// SPDX-License-Identifier: Apache-2.0

/** A seeded replacement for `Math.random`. */
export const mulberry32 = (seed) => () => {
  seed = (seed + 0x6d2b79f5) | 0;
  let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
  t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
  return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
};

/** A run that draws all its choices from one seed. */
export class SeededRun {
  constructor(seed) {
    this.random = mulberry32(seed);
  }

  between(from, to) {
    return from + this.random() * (to - from);
  }

  chance(probability) {
    return this.random() < probability;
  }

  pick(list) {
    return list[Math.floor(this.random() * list.length)];
  }
}
