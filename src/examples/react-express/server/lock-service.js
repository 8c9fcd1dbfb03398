// SPDX-License-Identifier: Apache-2.0
// lock-service.js, in the backend
import express from "express";
import { createBackend } from "rtm-locks/server";

export const locks = createBackend({ url: process.env.LOCKS_URL, secret: process.env.LOCKS_SECRET });

export const tokenRoute = express.Router().get("/lock-token", async (request, response) => {
  const token = await locks.loginToken({ userId: request.session.userId, channels: ["documents", "products"], extraRights: ["revoke"] });
  response.set("Cache-Control", "no-store").type("text").send(token);
});
