// SPDX-License-Identifier: Apache-2.0
import { Configuration, LeasesApi } from "./index";

export async function buy(basePath: string) {
  const leases = new LeasesApi(new Configuration({ basePath }));
  const { data: { id } } = await leases.takeLease("hall/1", { lockNames: new Set(["a", "b"]), seconds: 600, create: true });
  const commit = { storage: [{ key: "a", value: "sold" }] };
  return Object.keys((await leases.commitLease("hall/1", id, undefined, undefined, commit)).data.metadata).join();
}
