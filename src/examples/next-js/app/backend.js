// SPDX-License-Identifier: Apache-2.0
import { cookies } from "next/headers";
import pg from "pg";
import { createBackend } from "rtm-locks/server";

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
export const locks = createBackend({ url: process.env.LOCKS_URL, secret: process.env.LOCKS_SECRET });

/** This believes whatever the cookie says. Replace it with your own sign-in. */
export const currentUser = async () => (await cookies()).get("user")?.value;

const HEADERS = { "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff" };
export const text = (status, body) => new Response(body, { status, headers: HEADERS });
