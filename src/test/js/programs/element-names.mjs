// SPDX-License-Identifier: Apache-2.0
/**
 * Prints the names that a page can rely on in the custom elements, one per line, for CompatibilitySuite. The argument is the root of a
 * release's sources. Names that the loaded module does not reveal come from the text of its code.
 */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [root] = process.argv.slice(2);
const read = (/** @type {string} */ path) => readFileSync(join(root, path), "utf8");
/** The first group of each match. @param {string | string[]} texts @param {RegExp} pattern */
const found = (texts, pattern) => [texts].flat().flatMap((text) => [...text.matchAll(pattern)].map(([, group]) => group));
/** @param {string} kind @param {string[]} names @param {string} [suffix] */
const print = (kind, names, suffix = "") => new Set(names).forEach((name) => console.log(`${kind} ${name}${suffix}`));

const files = ["elements.js", ...readdirSync(join(root, "src/main/js/elements")).map((file) => `elements/${file}`)];
const code = files.map((file) => read(`src/main/js/${file}`)).join("\n").replace(/\/\*\*.*?\*\/|^ *\/\/.*?$/gms, "");
const declarations = read("src/main/js/elements.d.ts");
const exported = await import(pathToFileURL(join(root, "src/main/js/elements.js")).href);

print("element", found(code, /customElements\.define\("([\w-]+)"/g));
print("event", found(code, /new CustomEvent\("([\w-]+)"/g));
print("text", Object.keys(exported.texts));
print("CSS property", found(code, /var\((--rtm-[\w-]+)/g));

for (const [name, { observedAttributes, prototype }] of Object.entries(exported).filter(([, value]) => value.observedAttributes)) {
  const members = found(found(declarations, new RegExp(`^export class ${name} .*{$([^]*?)^}`, "gm")), /^ {2}(?:readonly )?(\w+)/gm);
  print("observed attribute", observedAttributes, ` of ${name}`);
  print("property", members.filter((member) => member in prototype), ` of ${name}`);
}

// The code reads many attributes of other elements, so the manual's table and the list in the declarations say which are its own.
const table = found(read("src/docs/reference/elements.md"), /^\| Attribute \|.*\n((?:\|.*\n)+)/gm);
const list = found(declarations, /\*\*Attributes\.\*\*([^]*?)\*\*\w/g);
const documented = [...found(table, /^\|([^|]+)/gm), ...found(list, /^ \* - (\S+)/gm)];
print("attribute", found(documented, /`([\w-]+)`/g).filter((name) => code.includes(`"${name}"`)));
print("attribute", found(code, /\b(data-rtm-[\w-]+)/g));

// Some parts are chosen by a condition, and the strings that it compares are not parts.
const choices = found(code, /(?:setAttribute\("part",|showLines\()(.*)/g).map((line) => line.replace(/== "[^"]*"/g, ""));
print("part", found([...found(code, /\bpart: ["`]([\w -]+)/g), ...found(choices, /"([^"]*)"/g)], /([\w-]+)/g));
