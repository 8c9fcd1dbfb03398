// SPDX-License-Identifier: Apache-2.0
// app/NextFree.jsx
import { useRouter } from "next/navigation";
import { useEffect, useState } from "react";
import { useLock } from "rtm-locks/react";

export function NextFree({ rtm, candidates }) {
  const router = useRouter();
  const [untried, setUntried] = useState(null);
  const id = untried?.[0];
  const { mine, error } = useLock(rtm, id && { channel: "requests", lockName: id, wait: false });
  const isBusy = error?.detail?.cause === "BUSY";
  useEffect(() => {
    if (mine) router.push(`/?id=${id}`);
    else if (isBusy) setUntried((ids) => ids.filter((other) => other !== id));
    else if (error) setUntried([]);
  }, [router, id, mine, isBusy, error]);
  return <>
    <button disabled={!rtm || !!id} onClick={() => setUntried(candidates)}>Take the next free request</button>
    {untried?.length === 0 && <span role="status">No request could be taken.</span>}
  </>;
}
