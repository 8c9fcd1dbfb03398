// SPDX-License-Identifier: Apache-2.0
import { Configuration, LeasesApi } from "./index";

export async function buy(basePath: string) {
  const leases = new LeasesApi(new Configuration({ basePath }));
  const leaseRequest = { lockNames: new Set(["a", "b"]), seconds: 600, create: true };
  const { id } = await leases.takeLease({ channel: "hall/1", leaseRequest });
  const commit = { storage: [{ key: "a", value: "sold" }] };
  return Object.keys((await leases.commitLease({ channel: "hall/1", leaseId: id, commit })).metadata).join();
}
