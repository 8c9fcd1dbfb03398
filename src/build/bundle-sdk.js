// SPDX-License-Identifier: Apache-2.0
/**
 * Turns src/main/js into a complete npm package. It writes the bundles and their type declarations to dist/, and adds the licence and a
 * package.json derived from the top-level one. Maven runs it in every build. A package manager runs it when it installs the SDK from a
 * Git URL, as the script `prepare`, or as `prepack` in Yarn 4. The output depends only on the sources and on the version of Rolldown.
 *
 * A package manager takes Rolldown and `diff` from the top-level package.json, and Maven from src/package.json. Maven also passes a folder
 * for the entry points as a node serves them, which are not part of the package.
 *
 * Rolldown's minifier reuses names across scopes, so its output compresses better than that of esbuild.
 */
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync } from "node:zlib";
import { build } from "rolldown";
/** @import { OutputOptions } from "rolldown" */

const [SERVED] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const DIFF = dirname(require.resolve("diff/package.json"));
const SDK = fileURLToPath(new URL("../main/js/", import.meta.url));
const LICENCE = "// SPDX-License-Identifier: Apache-2.0\n";

/** The core bundle is both a CommonJS module and a plain script. Its value is the class, with the named exports as properties. */
const CORE_ENTRY = `
  import RTM, { LockLostError, RtmError } from "./rtm-locks.js";
  Object.assign(RTM, { default: RTM, RTM, LockLostError, RtmError });
  Object.defineProperty(RTM, "__esModule", { value: true });
  if (typeof module === "object" && module.exports) module.exports = RTM;
  else globalThis.RTM = RTM;
`;

/** The list of drafts loads this only to compare two versions. */
const COMPARISON = { "./draft-comparison.js": "../dist/draft-comparison.min.mjs" };

/**
 * Imports that refer to another bundle instead of being copied in. `rtm-locks/testing` and `useClient` must use the same classes as the
 * app, and the hooks share their claims with the app's own handles. The fallback to HTTP is copied in, because a classic script from
 * another origin cannot import a file beside it.
 */
const SEPARATE = {
  ...COMPARISON,
  "../handle.js": "./handle.min.js",
  "../rtm-locks.js": "./rtm-locks.min.js",
};

const read = (/** @type {string} */ path) => readFileSync(join(SDK, path), "utf8").replaceAll("\r\n", "\n");
const write = (/** @type {string} */ path, /** @type {string} */ text) => writeFileSync(join(SDK, path), text);
const toJson = (/** @type {object} */ value) => `${JSON.stringify(value, null, 2)}\n`;

/**
 * @param {string} outfile
 * @param {string} entry code that imports what the bundle shall contain
 * @param {Record<string, string>} separate by import, the bundle to refer to
 * @param {OutputOptions} [output]
 */
function bundle(outfile, entry, separate, output) {
  const input = join(SDK, "<entry>");
  const plugin = {
    name: "entry-and-separate-bundles",
    resolveId: (/** @type {string} */ source) => (source === input ? input : separate[source] && { id: separate[source], external: true }),
    load: (/** @type {string} */ id) => (id === input ? entry : undefined),
  };
  return build({
    input,
    plugins: [plugin],
    external: Object.keys(manifest.peerDependencies),
    makeAbsoluteExternalsRelative: false,
    platform: "neutral",
    tsconfig: false,
    transform: { target: "es2022" },
    // `bundleForRequire` restores the directive "use client". The core bundle asks for `module` on purpose.
    checks: { moduleLevelDirective: false, commonJsVariableInEsm: false, pluginTimings: false },
    output: {
      file: join(SDK, outfile),
      codeSplitting: false,
      generatedCode: { symbols: false },
      minify: true,
      // A browser decodes a classic script in the encoding of its page, unless the server names a charset.
      charset: "ascii",
      comments: { legal: true, annotation: false, jsdoc: false },
      postBanner: LICENCE.trim(),
      sourcemap: true,
      sourcemapExcludeSources: true,
      ...output,
    },
  });
}

/**
 * Bundles a module for `require`. A function around the code keeps its variables out of the global scope of a page.
 * @param {string} source @param {string} outfile @param {string} entry code that imports the module and exports it
 */
function bundleForRequire(source, outfile, entry) {
  // React looks for this directive at the top of a file.
  const directive = read(source).match(/^"use client";\n/m) ?? "";
  const postBanner = `${LICENCE}${directive}(()=>{"use strict";`;
  return bundle(outfile, entry, SEPARATE, { format: "cjs", postBanner, postFooter: "})();" });
}

/** The name in a declaration, with the parameter of a generic type, but not with that of a function. */
const NAME = /\w+(?:<\w+(?: = any)?>(?!\())?/.source;
const VALUES = "class|function|const";

/** @param {string} types a file with declarations @param {string} kinds their keywords, as a pattern */
const exportedNames = (types, kinds) =>
  [...new Set([...read(types).matchAll(new RegExp(`^export (?:default )?(?:${kinds}) (${NAME})`, "gm"))].map(([, name]) => name))];

/**
 * The declarations of a module as CommonJS sees them. They refer to those of the ES module, so both describe the same types.
 * @param {string} source @param {string} types the file with its declarations @param {boolean} isCore
 */
function typesForRequire(source, types, isCore) {
  const namesOf = (/** @type {string} */ kinds) => exportedNames(types, kinds);
  const from = `from "${posix.join("..", source)}" with { "resolution-mode": "import" };`;
  const aliasOf = (/** @type {string} */ name) => `export type ${name} = Module.${name.replace(" = any", "")};`;
  const values = namesOf(VALUES).map((name) => `${name}: typeof Module.${name};`);
  const lines = isCore
    ? [
      `declare const RTM: typeof Module.RTM & { default: typeof Module.RTM; ${values.join(" ")} };`,
      "type RTM = Module.RTM;",
      "declare namespace RTM {",
      ...namesOf("class|interface|type").map((name) => `  ${aliasOf(name)}`),
      "}",
      "export = RTM;",
    ]
    : [`export type * ${from}`, ...values.map((value) => `export declare const ${value}`), ...namesOf("class").map(aliasOf)];
  return `${LICENCE}import type * as Module ${from}\n\n${lines.join("\n")}\n`;
}

/**
 * An entry point as a page imports it from a node: one ES module that wraps the CommonJS bundle, and imports nothing but the client, the
 * handle and the app's framework.
 * @param {string} source @param {string} types @param {string} bundled the bundle for `require` @param {boolean} isCore
 */
function servedModule(source, types, bundled, isCore) {
  const root = posix.dirname(source) === "." ? "./" : "../";
  const script = read(bundled).replace("sourceMappingURL=", `$&${root}dist/`).replace("import(`../dist/", `import(\`${root}dist/`);
  const required = new Set([...script.matchAll(/\brequire\("([^"]+)"\)/g)].map(([, name]) => name));
  const imports = [...required].map((name, i) => {
    const binding = name === "./rtm-locks.min.js" ? `part${i}` : `* as part${i}`;
    return `import ${binding} from "${name.replace("./", root).replace(".min.js", ".js")}"; imported["${name}"] = part${i}; `;
  });
  return [
    // These add no line before the script, so its source map stays valid.
    "const exports = {}, module = { exports }, imported = {}, require = (name) => imported[name]; ",
    ...imports,
    script,
    `\nexport const { ${exportedNames(types, VALUES).join(", ")} } = module.exports;\n`,
    isCore ? "export { RTM as default };\n" : "",
  ].join("");
}

/** Adds a file that a node serves, with a copy in Brotli, which is a tenth smaller than gzip. @param {string} path @param {string} text */
function serve(path, text) {
  if (!SERVED) return;
  const file = join(SERVED, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  writeFileSync(`${file}.br`, brotliCompressSync(text));
}

const { scripts: _scripts, devDependencies, ...manifest } = JSON.parse(read("../../../package.json").replaceAll("./src/main/js/", "./"));
for (const [name, wanted] of Object.entries(devDependencies)) {
  const { version } = require(`${name}/package.json`);
  if (version !== wanted) throw new Error(`Found ${name} ${version}, but package.json asks for ${wanted}. src/package.json must agree.`);
}

rmSync(join(SDK, "dist"), { recursive: true, force: true });
mkdirSync(join(SDK, "dist"));
const folders = readdirSync(SDK, { withFileTypes: true }).filter((entry) => entry.isDirectory() && entry.name !== "node_modules");
write("package.json", toJson({ ...manifest, files: ["*.js", "*.d.ts", ...folders.map(({ name }) => name).sort()] }));
write("dist/package.json", toJson({ type: "commonjs" }));
write("LICENSE", read("../../../LICENSE"));

for (const [name, { default: source, types, require: forRequire }] of Object.entries(manifest.exports)) {
  if (!forRequire) continue;
  const isCore = name === ".";
  const entry = isCore ? CORE_ENTRY : `export * from "${source}";`;
  await bundleForRequire(source, forRequire.default, entry);
  write(forRequire.types, typesForRequire(source, types, isCore));
  serve(source, servedModule(source, types, forRequire.default, isCore));
}

// The comparison of drafts imports this. It is part of the package, so that an app need not install it.
const diffEntry = `export { diffArrays } from ${JSON.stringify(join(DIFF, "libesm/diff/array.js"))};`;
const diffLicence = `/*! jsdiff\n${readFileSync(join(DIFF, "LICENSE"), "utf8")}*/`;
await bundle("dist/diff.min.mjs", diffEntry, {}, { postBanner: diffLicence, sourcemap: false });
write("dist/diff.min.d.mts", `${LICENCE}export function diffArrays(before: string[], after: string[], options: { maxEditLength: number }):
  { value: string[]; added?: boolean; removed?: boolean }[] | undefined;\n`);

// The elements with their client, as the one script that a page needs, and what that loads on demand.
await bundle("dist/elements.min.js", 'export * from "./elements.js";', { ...COMPARISON, "./no-websocket.js": "./no-websocket.min.mjs" });
await bundle("dist/no-websocket.min.mjs", 'export * from "./transport/no-websocket.js";', {});
await bundle("dist/draft-comparison.min.mjs", 'export * from "./elements/draft-comparison.js";', {});
for (const script of ["dist/rtm-locks.min.js", "dist/elements.min.js"]) serve(script, read(script));
