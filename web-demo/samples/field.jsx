import { useLock } from "rtm-locks/react";
import { rtm } from "./locks.js";

export default function Field({ name }) {
  const lock = useLock(rtm, {
    channel: "form", lockName: name, manual: true,
  });
  return (
    <input aria-label={name} readOnly={!lock.editable}
      onFocus={lock.acquire} onBlur={lock.release} />
  );
}
