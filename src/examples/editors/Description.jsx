// SPDX-License-Identifier: Apache-2.0
/**
 * One field of a record in Tiptap. Copy RichText.jsx from ../react-express/page. The bar lists a draft field by field: `fields` gives it
 * the labels, and says which fields are HTML.
 */
import { documentAt } from "rtm-locks/handle";
import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";
import { RichText } from "./RichText.jsx";
import { rtm } from "./locks.js";

export function Description({ id }) {
  const access = documentAt(`/products/${id}`, { json: true });
  const lock = useLock(rtm, { channel: "products", lockName: id, ...access });
  return <>
    <LockBar lock={lock} fields={{ description: { label: "Description", format: "html" } }} />
    {lock.value && <RichText key={lock.contentKey} label="Description" content={lock.value.description} editable={lock.editable}
      onChange={(description) => lock.edit((current) => ({ ...current, description }))} />}
  </>;
}
