// SPDX-License-Identifier: Apache-2.0
// Row.jsx
import { useOwner } from "rtm-locks/react";
import { rtm } from "./locks.js";

export function Row({ id, channel = "documents" }) {
  const { status, stale, owner, profile } = useOwner(rtm, { channel, lockName: id });
  const known = owner ? `${profile?.name ?? owner} is editing` : "free";
  const text = status === "loading" ? "…" : status === "ready" && !stale ? known : "unknown";
  return <li className={owner ? "taken" : ""}><a href={`#${id}`}>{id}</a>: {text}</li>;
}
