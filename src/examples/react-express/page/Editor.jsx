// SPDX-License-Identifier: Apache-2.0
// Editor.jsx
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";
import { rtm } from "./locks.js";

export function Editor({ id, idleMs = 300_000 }) {
  const lock = useLock(rtm, { channel: "documents", lockName: id, ...documentAt(`/documents/${id}`), idleMs });
  return (
    <section>
      <LockBar lock={lock} takeOver />
      <textarea key={lock.contentKey} aria-label="Text" value={lock.value ?? ""} readOnly={!lock.editable}
        onChange={(event) => lock.edit(event.target.value)} />
    </section>
  );
}
