// SPDX-License-Identifier: Apache-2.0
import { currentUser, locks, text } from "../backend.js";

export async function GET() {
  const userId = await currentUser();
  return userId ? text(200, await locks.loginToken({ userId, channels: ["requests"] })) : text(401, "Sign in again.");
}
