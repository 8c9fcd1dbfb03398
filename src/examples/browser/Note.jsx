// SPDX-License-Identifier: Apache-2.0
// Note.jsx
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";

export function Note({ rtm, id }) {
  const lock = useLock(rtm, { channel: "documents", lockName: id, ...documentAt(`/documents/${id}`) });
  return <>
    <LockBar lock={lock} />
    <textarea key={lock.contentKey} value={lock.value ?? ""} readOnly={!lock.editable} onChange={(e) => lock.edit(e.target.value)} />
  </>;
}
