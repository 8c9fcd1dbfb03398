// SPDX-License-Identifier: Apache-2.0
import { cookies } from "next/headers";
import { Desk } from "./Desk.jsx";
import { currentUser, db } from "./backend.js";

async function signIn(form) {
  "use server";
  (await cookies()).set("user", form.get("name"), { httpOnly: true, sameSite: "lax" });
}

export default async function Page({ searchParams }) {
  const userId = await currentUser();
  if (!userId) {
    return <form action={signIn}><label>Your name <input name="name" required pattern="\w{1,32}" /></label><button>Sign in</button></form>;
  }
  const [{ id }, { rows }] = [await searchParams, await db.query("select id, fields->>'status' as status from request order by id")];
  // The ID becomes a part of a URL, so it must not come from a link unchecked.
  return <Desk userId={userId} locksUrl={process.env.LOCKS_URL} requests={rows} id={rows.find((row) => row.id === id)?.id} />;
}
