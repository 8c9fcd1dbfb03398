import { useLock } from "rtm-locks/react";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

export default function Editor({ id }) {
  const lock = useLock(rtm, {
    channel: "documents", lockName: id, load, save, saveAfterMs: 1000,
    preview: load,
  });
  const takeOver = () => lock.takeOver({ noticeSeconds: 5 });
  return <>
    <textarea key={id} value={lock.value ?? ""} readOnly={!lock.editable}
      onChange={(e) => lock.edit(e.target.value)} />
    {lock.phase === "waiting" && <p>
      {lock.owner} is editing. You are number {lock.position}.
      <button onClick={takeOver}>Take over</button>
    </p>}
    {lock.drafts.map(({ value, discard }) => <p key={value}>
      Not saved: {value} <button onClick={discard}>Discard</button>
    </p>)}
  </>;
}
