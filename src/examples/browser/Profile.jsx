// SPDX-License-Identifier: Apache-2.0
// A form with a Save button. The user can keep typing during a save. Edits that were never saved become a draft.
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

export function Profile({ id }) {
  const lock = useLock(rtm, { channel: "profiles", lockName: id, load, preview: load, save, autosave: false });
  const submit = (event) => {
    event.preventDefault();
    lock.save();
  };
  return (
    <form key={id} onSubmit={submit}>
      <LockBar lock={lock} />
      <textarea value={lock.value ?? ""} readOnly={!lock.editable} onChange={(event) => lock.edit(event.target.value)} />
      <button disabled={!lock.editable || !lock.unsaved || lock.saving}>Save</button>
    </form>
  );
}
