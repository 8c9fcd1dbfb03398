// SPDX-License-Identifier: Apache-2.0
/**
 * React Hook Form, with Save and Cancel. The backend reports validation errors as a 422 with `{ "errors": { "name": "Enter a name." } }`.
 */
import { useEffect } from "react";
import { useForm } from "react-hook-form";
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";
import { rtm } from "./locks.js";

export function ProductForm({ id }) {
  const access = documentAt(`/products/${id}`, { json: true });
  const lock = useLock(rtm, { channel: "products", lockName: id, ...access, autosave: false });
  return <><LockBar lock={lock} fields={{ name: "Name" }} />{lock.value && <Fields key={lock.contentKey} lock={lock} />}</>;
}

function Fields({ lock }) {
  const { register, handleSubmit, subscribe } = useForm({ defaultValues: { name: lock.value.name } });
  useEffect(() => {
    const callback = ({ values }) => lock.edit((current) => ({ ...current, ...values }));
    return subscribe({ formState: { values: true }, callback });
  }, [subscribe, lock.edit]);
  return (
    <form onSubmit={handleSubmit(lock.save)}>
      <label>Name <input {...register("name")} readOnly={!lock.editable} /></label>
      <p role="alert">{lock.error?.body?.errors?.name}</p>
      <button disabled={!lock.editable}>Save</button> <button type="button" onClick={lock.discard}>Cancel</button>
    </form>
  );
}
