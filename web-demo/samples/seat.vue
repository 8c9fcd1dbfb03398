<script setup>
import { useLock } from "rtm-locks/vue";
import { rtm } from "./locks.js";

const props = defineProps(["name"]);
const seat = useLock(rtm, {
  channel: "hall", lockName: props.name, manual: true,
  keepSeconds: 60, // even if the page is closed
});
</script>

<template>
  <button
    @click="seat.status === 'idle' ? seat.acquire() : seat.release()">
    {{ name }}:
    {{ seat.mine ? "yours" : seat.ownerKnown ? seat.owner || "free" : "…" }}
  </button>
</template>
