// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the listings of a guide into the current folder, which has the examples, and bundles page.js. `EditorListingsTest` passes the
 * guide's path.
 * @format
 */
import { readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";
import { compile } from "svelte/compiler";
import { compileScript, parse } from "vue/compiler-sfc";

const read = (path) => readFileSync(path, "utf8");

for (const [, code, name] of read(process.argv[2]).matchAll(/```\w+\n((?:\/\/|<!--) (\S+).*?)```/gs)) writeFileSync(name, code);

function setup({ onLoad }) {
  onLoad({ filter: /\.svelte$/ }, ({ path }) => ({ contents: compile(read(path), {}).js.code }));
  onLoad({ filter: /\.vue$/ }, ({ path }) => ({
    contents: compileScript(parse(read(path)).descriptor, { id: path, inlineTemplate: true }).content,
  }));
}

await build({
  entryPoints: ["page.js"],
  outdir: "dist",
  bundle: true,
  jsx: "automatic",
  plugins: [{ name: "components", setup }],
});
