import { useLock } from "rtm-locks/react";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

// `value` is the stored text, from storage events.
export default function Field({ name, value }) {
  const lock = useLock(rtm, {
    channel: "form", lockName: name, manual: true,
    value, load, save, saveAfterMs: 100,
  });
  const isTaken =
    lock.otherTab || !["", rtm.userId].includes(lock.owner);
  return (
    <label>
      {name} <b>{lock.owner}</b>
      <input value={lock.value}
        readOnly={isTaken}
        onFocus={lock.acquire} onBlur={lock.release}
        onChange={(e) => lock.edit(e.target.value)} />
      {lock.drafts.map(({ value, discard }) => <button
        key={value} onClick={discard}>Not saved: {value}</button>)}
    </label>
  );
}
