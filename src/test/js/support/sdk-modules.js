// SPDX-License-Identifier: Apache-2.0
/**
 * Gives each page of a test its own instances of the SDK's modules, as a browser does. Node keeps one instance of each file, so here a
 * module becomes a function, which is compiled once and called for every page. This covers the forms of `import` and `export` that the
 * client uses. The lines of a stack trace are those of the source files.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";

export const SDK = fileURLToPath(new URL("../../../main/js/", import.meta.url));

const IMPORT = /^import (\{[^}]*\}) from "(\..*)";$/gm;
/** A default export is imported under its own name. */
const DEFAULT_IMPORT = /^import (\w+) from "(\..*)";$/gm;
const DYNAMIC_IMPORT = /\bawait import\("(\..*?)"\)/g;
const EXPORT = /^export (?:default )?((?:async )?(?:const|class|function) (\w+))/gm;
const EXPORT_LIST = /^export \{(.*)\};$/gm;

export const sourceOf = (name) => readFileSync(join(SDK, name), "utf8");

function compile(name, globalNames, read) {
  const filename = join(SDK, name);
  const text = read(name);
  const loading = (from) => `loadModule("${posix.join(name, "..", from)}")`;
  const exported = [...text.matchAll(EXPORT), ...text.matchAll(EXPORT_LIST)].map((found) => found.at(-1));
  const body = text
    .replace(IMPORT, (_, imported, from) => `const ${imported} = ${loading(from)};`)
    .replace(DEFAULT_IMPORT, (_, imported, from) => `const { ${imported} } = ${loading(from)};`)
    .replace(DYNAMIC_IMPORT, (_, from) => `await Promise.resolve(${loading(from)})`)
    .replace(EXPORT, "$1")
    .replace(EXPORT_LIST, "");
  return compileFunction(`"use strict"; ${body}\nreturn { ${exported} };`, ["loadModule", ...globalNames], { filename });
}

/**
 * @param {string[]} globalNames the globals that each page replaces with its own
 * @param {(name: string) => string} read gives the text of a module
 * @param {string[]} sharedNames the modules of which all pages get the same instance
 * @returns {(globals?: object) => (name: string) => any} starts a page, and gives the exports of its modules by their paths in the SDK
 */
export function sdkModules(globalNames = [], read = sourceOf, sharedNames = []) {
  const compiled = new Map();
  const shared = new Map();
  return (globals) => {
    const values = globalNames.map((name) => globals[name]);
    const own = new Map();
    return function loadModule(name) {
      const instances = sharedNames.includes(name) ? shared : own;
      if (!compiled.has(name)) compiled.set(name, compile(name, globalNames, read));
      if (!instances.has(name)) instances.set(name, compiled.get(name)(loadModule, ...values));
      return instances.get(name);
    };
  };
}
