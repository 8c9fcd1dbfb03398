// SPDX-License-Identifier: Apache-2.0
import RTM from "rtm-locks";

export async function get(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(5000) });
  if (!response.ok) throw new Error(`${url} failed with status ${response.status}`);
  return response.text();
}

const { userId, locksUrl } = JSON.parse(await get("/me"));

export const rtm = new RTM({ url: `${locksUrl}/rtm`, userId, getToken: () => get("/lock-token") });
