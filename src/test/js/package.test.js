// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { SDK, inWorld } from "./page.js";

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
