// SPDX-License-Identifier: Apache-2.0
/**
 * Prints the results as a Markdown table.
 * @format
 */

/**
 * @typedef {{ wallMs: number, clientMs: number, nodeMs: number, wireKb: number, allocatedKb: number, keptKb: number }} Reading
 * @typedef {Reading & { work: number }} Result
 * @typedef {{ name: string, client: string, size: string } & ({ usual: Result, large: Result } | { failure: string })} Row
 */

/** A figure below `noise` is too small to tell how it grows. @type {{ key: keyof Reading, title: string, noise: number }[]} */
const COLUMNS = [
  { key: "wallMs", title: "wall ms", noise: 20 },
  { key: "clientMs", title: "client CPU ms", noise: 20 },
  { key: "nodeMs", title: "node CPU ms", noise: 10 },
  { key: "wireKb", title: "wire kB", noise: 1 },
  { key: "allocatedKb", title: "node allocates kB", noise: 1000 },
  { key: "keptKb", title: "client keeps kB", noise: 500 },
];
/** A figure is marked if it grows this many times as fast as the work. */
const GAP = 2;

/** @param {number} value */
const rounded = (value) => Number(value.toPrecision(2)).toLocaleString("en-US");

/** @param {Result} usual @param {Result} large @param {(typeof COLUMNS)[number]} column */
function cell(usual, large, { key, noise }) {
  const figure = rounded(Math.max(0, large[key]));
  if (large[key] < noise || usual[key] <= 0) return figure;
  const growth = large[key] / usual[key];
  const text = `${figure} ×${rounded(growth)}`;
  return growth > (GAP * large.work) / usual.work ? `**${text}**` : text;
}

/** @param {Row} row */
function cells(row) {
  const start = [row.name, row.client, row.size];
  if ("failure" in row) return [...start, `failed: ${row.failure.replace(/\s+/g, " ").slice(0, 300)}`];
  return [...start, `×${row.large.work / row.usual.work}`, ...COLUMNS.map((column) => cell(row.usual, row.large, column))];
}

/** @param {Row[]} rows */
export function table(rows) {
  const titles = ["operation", "interface", "size", "work", ...COLUMNS.map(({ title }) => title)];
  return [titles, titles.map(() => "---"), ...rows.map(cells)].map((line) => `| ${line.join(" | ")} |`).join("\n");
}
