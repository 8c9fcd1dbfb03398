// SPDX-License-Identifier: Apache-2.0
// app/RequestForm.jsx
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";

export function RequestForm({ rtm, id }) {
  const access = documentAt(`/requests/${id}`, { json: true });
  const lock = useLock(rtm, { channel: "requests", lockName: id, ...access, autosave: false });
  const errors = lock.error?.body?.errors ?? {};
  const change = (fields) => lock.edit((current) => ({ ...current, ...fields }));
  const field = (name) => ({ value: lock.value?.[name] ?? "", onChange: (event) => change({ [name]: event.target.value }) });
  const submit = (event) => {
    event.preventDefault();
    lock.save();
  };
  return (
    <form key={id} onSubmit={submit}>
      <LockBar lock={lock} label={`Request ${id}`} />
      <label>Reply <textarea {...field("reply")} readOnly={!lock.editable} /></label>
      {errors.reply && <p role="alert">{errors.reply}</p>}
      <label>Status <select {...field("status")} disabled={!lock.editable}><option>open</option><option>closed</option></select></label>
      <button disabled={!lock.editable || !lock.unsaved || lock.saving}>Save</button>
    </form>
  );
}
