// SPDX-License-Identifier: Apache-2.0
// node minify.mjs FOLDER INPUT OUTPUT: minifies a script with the Terser in FOLDER, and its source map INPUT.map with it.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join, resolve } from "node:path";

const [folder, input, output] = process.argv.slice(2);
const { minify } = createRequire(join(resolve(folder), "index.js"))("terser");

const options = {
  ecma: 2022,
  // The SDK changes no built-in object, which is all that `unsafe` asks for.
  compress: { ecma: 2022, passes: 3, hoist_funs: true, unsafe: true, unsafe_arrows: true },
  sourceMap: { content: readFileSync(`${input}.map`, "utf8"), url: `${basename(output)}.map` },
};
const { code, map } = await minify(readFileSync(input, "utf8"), options);
writeFileSync(output, code);
writeFileSync(`${output}.map`, map);
