<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- A handle is a read-only Svelte store, so it needs no hook. In Svelte 5, bind with a getter and a setter. -->
<script>
  import { showLockBar } from "rtm-locks/bar";
  import { documentAt, lockHandle } from "rtm-locks/handle";
  import { rtm } from "./locks.js";

  const { id } = $props();
  const lock = lockHandle(rtm, null);
  $effect(() => {
    const access = documentAt(`/products/${id}`, { json: true });
    lock.update({ channel: "products", lockName: id, ...access });
    return () => lock.update(null);
  });
</script>

<div {@attach (element) => showLockBar(element, rtm, lock, { fields: { name: "Name" } })}></div>
{#key $lock.contentKey}
  <input aria-label="Name" readonly={!$lock.editable}
    bind:value={() => $lock.value?.name ?? "", (name) => lock.edit((current) => ({ ...current, name }))}>
{/key}
