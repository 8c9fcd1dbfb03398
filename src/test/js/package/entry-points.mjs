// SPDX-License-Identifier: Apache-2.0
/** Every entry point loads without a browser, and `require` gives all that `import` does. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

for (const [path, entry] of Object.entries(require("rtm-locks/package.json").exports)) {
  if (typeof entry === "string") continue;
  const name = path.replace(".", "rtm-locks");
  assert.deepEqual(Object.keys(require(name)).sort(), Object.keys(await import(name)), name);
}
