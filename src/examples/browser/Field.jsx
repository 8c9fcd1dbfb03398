// SPDX-License-Identifier: Apache-2.0
// A field that is locked while it has the focus, and saved when the user leaves it. The app keeps the stored `value` up to date.
import { useLock, useOwner } from "rtm-locks/react";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

export function Field({ form, name, value }) {
  const field = { channel: form, lockName: name };
  const lock = useLock(rtm, { ...field, manual: true, value, load, save });
  const { owner, otherTab } = useOwner(rtm, field);
  const isTaken = otherTab || !["", rtm.userId].includes(owner);
  return (
    <label key={`${form} ${name}`}>
      {name} {isTaken && <em>{owner} is editing</em>}
      <input value={lock.value} readOnly={isTaken} onFocus={lock.acquire} onBlur={lock.release}
        onChange={(event) => lock.edit(event.target.value)} />
      {lock.drafts.map((draft) => <span key={draft.value}>Not saved: {draft.value} <button onClick={draft.discard}>Discard</button></span>)}
    </label>
  );
}
