// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLoginToken } from "../../main/js/session/login-token.js";

test("tokenGivenDuringALoginWithoutOne_isUsedByTheNextLogin", () => {
  const token = createLoginToken({}, assert.fail, assert.fail);
  assert.equal(token.forLogin(), undefined);

  token.set("given");
  token.onLogin();

  assert.equal(token.forLogin(), "given");
});
