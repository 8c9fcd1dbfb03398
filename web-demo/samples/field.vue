<script setup>
import { useLock } from "rtm-locks/vue";
import { rtm } from "./locks.js";

const props = defineProps(["name"]);
const lock = useLock(rtm, () => ({
  channel: "form", lockName: props.name, manual: true,
}));
</script>

<template>
  <input :aria-label="name" :readonly="!lock.editable"
    @focus="lock.acquire" @blur="lock.release">
</template>
