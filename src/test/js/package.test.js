// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { startTimer } from "../../main/js/base/clock.js";
import { LockLostError } from "../../main/js/rtm-locks.js";
import { LockService } from "../../main/js/testing/index.js";
import { inWorld } from "./support/page.js";
import { SDK } from "./support/sdk-modules.js";

const read = (name) => readFileSync(join(SDK, name), "utf8");

test("package_isAModuleWithoutDependencies_andHasEveryFileItExports", () => {
  const { type, exports, main, types, dependencies, devDependencies, scripts } = JSON.parse(read("package.json"));
  assert.equal(type, "module");
  assert.deepEqual([dependencies, devDependencies, scripts], [undefined, undefined, undefined]);
  const pathsIn = (target) => (typeof target === "string" ? [target] : Object.values(target).flatMap(pathsIn));
  for (const path of pathsIn([exports, main, types])) read(path);
});

test("coreBundle_asAPlainScript_definesOnlyRTM", () => {
  const page = { performance };
  runInNewContext(read("dist/rtm-locks.min.js"), page);
  assert.deepEqual(Object.keys(page), ["performance", "RTM"]);
  assert.deepEqual(Object.keys(page.RTM), ["default", "RTM", "LockLostError", "RtmError"]);
});

test("bundles_areAscii_soThatTheyRunOnAPageInAnyEncoding", () => {
  const scripts = readdirSync(join(SDK, "dist")).filter((name) => /\.m?js$/.test(name));
  assert.ok(scripts.includes("rtm-locks.min.js"));
  assert.deepEqual(scripts.filter((name) => /\P{ASCII}/u.test(read(`dist/${name}`))), []);
});

/** The bytes that an app ships for some exports, minified and with gzip. Its bundler puts what is loaded on demand into other files. */
function sizeOfApp(contents, external = ["./no-websocket.js", "./draft-comparison.js", "react"]) {
  const options = ["--bundle", "--minify", "--format=esm", "--target=es2022", "--tsconfig-raw={}"];
  options.push(...external.map((path) => `--external:${path}`));
  return gzipSync(execFileSync(join(SDK, "../../node_modules/.bin/esbuild"), options, { cwd: SDK, input: contents })).length;
}

/** Reports the sizes, and checks their limits. After raising a limit, update the figures in reference/sdk.md. */
function assertSizes(context, sizes, limitsKiB) {
  context.diagnostic(JSON.stringify(sizes));
  assert.deepEqual(Object.entries(sizes).filter(([name, bytes]) => !(bytes <= 1024 * limitsKiB[name])), []);
}

test("app_shipsOnlyWhatItImports_withinTheLimits", (context) => {
  const client = 'export { default } from "./rtm-locks.js";';
  const sizes = {
    client: sizeOfApp(client),
    withHandle: sizeOfApp(`${client} export { lockHandle } from "./handle.js";`),
    withHooks: sizeOfApp(`${client} export * from "./react.js";`),
    withBar: sizeOfApp(`${client} export * from "./react.js"; export * from "./react-bar.js";`),
    withElements: sizeOfApp('export * from "./elements.js";'),
    withFallbackInOneFile: sizeOfApp(client, []),
  };
  assertSizes(context, sizes, { client: 51, withHandle: 70, withHooks: 72, withBar: 83, withElements: 97, withFallbackInOneFile: 54 });
  assert.ok(sizes.client < sizes.withHandle && sizes.withHandle < Math.min(sizes.withHooks, sizes.withElements));
});

test("bundlesThatANodeServes_areWithinTheLimits", (context) => {
  const limitsKiB = { "rtm-locks": 50.5, "handle": 22.5, "bar": 12, "elements": 91 };
  const sizes = Object.keys(limitsKiB).map((name) => [name, gzipSync(read(`dist/${name}.min.js`)).length]);
  assertSizes(context, Object.fromEntries(sizes), limitsKiB);
});

test("statusBar_isOnlyInItsOwnBundles", () => {
  const names = ["handle", "react", "vue", "bar", "react-bar", "vue-bar"];
  assert.deepEqual(names.filter((name) => read(`dist/${name}.min.js`).includes("rtm-lock-bar")), names.slice(3));
});

test("comparisonOfDrafts_isLoadedOnDemand_asOneFileWithTheLicenceOfItsLibrary", () => {
  const names = ["bar.min.js", "react-bar.min.js", "vue-bar.min.js", "elements.min.js", "draft-comparison.min.mjs"];
  assert.deepEqual(names.filter((name) => read(`dist/${name}`).includes("maxEditLength")), names.slice(-1));
  assert.match(read("dist/draft-comparison.min.mjs"), /jsdiff\nBSD 3-Clause License/);
  assert.doesNotMatch(read("dist/draft-comparison.min.mjs"), /\bimport\b/);
});

test("handleBundle_worksWithTheClientOfAnother_andUsesItsErrors", async (context) => {
  const { lockHandle } = createRequire(import.meta.url)(join(SDK, "dist/handle.min.js"));
  const service = new LockService({ fakeTimers: true });
  context.after(service.stop);
  const lock = { channel: "c", lockName: "l" };
  const handle = lockHandle(service.client("alice"), { ...lock, idleMs: 1000 });
  await handle.acquire();
  service.client("bob").lock.keepLock(lock, () => {});
  await service.advance(2000);
  assert.ok(handle.state.lost instanceof LockLostError);
  assert.throws(() => lockHandle(lock), /must be a client/);
});

test("elementsBundle_canBeRequiredOnAServer", () => {
  const elements = createRequire(import.meta.url)(join(SDK, "dist/elements-require.min.js"));
  const names = ["RtmLockElement", "RtmLockOwnerElement", "addWidget", "clearDrafts", "setClient", "texts"];
  assert.deepEqual(Object.keys(elements).sort(), names);
});

test("timerThatIsOverdue_hasNoNegativeDelay", (context) => {
  const { mock } = context.mock.method(globalThis, "setTimeout", () => {});
  startTimer(() => {}, -5);
  assert.equal(mock.calls[0].arguments[1], 0);
});

test("reactBundle_startsWithTheDirectiveForServerComponents", () => {
  assert.match(read("dist/react.min.js"), /^\/\/.*\n"use client";/);
});

test("everyPublicMethod_isDeclared", inWorld(async (world) => {
  const types = read("rtm-locks.d.ts");
  const rtm = (await world.page()).client();
  const methods = (object) => Object.keys(object).filter((key) => typeof object[key] === "function");
  for (const object of [rtm, rtm.lock, rtm.storage, rtm.locks("c"), rtm.debug]) {
    for (const method of methods(object)) {
      assert.match(types, new RegExp(`^ +${method}[<(:]`, "m"), `${method} is not declared`);
    }
  }
}));
