// SPDX-License-Identifier: Apache-2.0
// app/RequestForm.jsx
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";

export function RequestForm({ rtm, id }) {
  const lock = useLock(rtm, { channel: "requests", lockName: id, ...documentAt(`/requests/${id}`, { json: true }), autosave: false });
  const errors = lock.error?.body?.errors ?? {};
  const field = (name) => ({ value: lock.value?.[name] ?? "", onChange: (e) => lock.edit({ ...lock.value, [name]: e.target.value }) });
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
