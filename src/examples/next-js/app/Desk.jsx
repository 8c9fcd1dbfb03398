// SPDX-License-Identifier: Apache-2.0
"use client";
import Link from "next/link";
import { useClient } from "rtm-locks/react";
import { NextFree } from "./NextFree.jsx";
import { RequestForm } from "./RequestForm.jsx";

async function getToken() {
  const response = await fetch("/lock-token", { redirect: "error", signal: AbortSignal.timeout(5000) });
  if (!response.ok) throw new Error(`/lock-token failed with status ${response.status}`);
  return response.text();
}

export function Desk({ userId, locksUrl, requests, id }) {
  const rtm = useClient({ url: `${locksUrl}/rtm`, userId, getToken });
  const candidates = requests.filter((request) => request.status === "open" && request.id !== id).map((request) => request.id);
  return <>
    <nav>
      {requests.map((request) => <Link key={request.id} href={`/?id=${request.id}`}>#{request.id}</Link>)}
      <NextFree key={id} rtm={rtm} candidates={candidates} />
    </nav>
    {id && <><h2>Request {id}</h2><RequestForm rtm={rtm} id={id} /></>}
  </>;
}
