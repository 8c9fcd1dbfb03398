import { useLock } from "rtm-locks/react";
import { LockBar } from "rtm-locks/react-bar";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

export default function Editor({ id }) {
  const lock = useLock(rtm, {
    channel: "documents", lockName: id, load, save, saveAfterMs: 1000,
    preview: load,
  });
  return <>
    <textarea key={lock.contentKey} value={lock.value ?? ""}
      readOnly={!lock.editable}
      onChange={(e) => lock.edit(e.target.value)} />
    <LockBar lock={lock} takeOver={5} />
  </>;
}
