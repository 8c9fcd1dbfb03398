import { useLock } from "rtm-locks/react";
import { rtm } from "./locks.js";

export default function Seat({ name }) {
  const seat = useLock(rtm, {
    channel: "hall", lockName: name, manual: true,
    keepSeconds: 60, // even if the page is closed
  });
  const click = seat.status === "idle" ? seat.acquire : seat.release;
  const owner = seat.ownerKnown ? seat.owner || "free" : "…";
  return (
    <button onClick={click}>
      {name}: {seat.mine ? "yours" : owner}
    </button>
  );
}
