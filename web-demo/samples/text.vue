<script setup>
import { useLock } from "rtm-locks/vue";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

// `value` is the stored text, from storage events.
const props = defineProps(["name", "value"]);
const lock = useLock(rtm, () => ({
  channel: "form", lockName: props.name, manual: true,
  value: props.value, load, save, saveAfterMs: 100,
}));
const isTaken = ({ owner, otherTab }) =>
  otherTab || !["", rtm.userId].includes(owner);
</script>

<template>
  <label>
    {{ name }} <b>{{ lock.owner }}</b>
    <input :value="lock.value"
      :readonly="isTaken(lock)"
      @focus="lock.acquire" @blur="lock.release"
      @input="lock.edit($event.target.value)">
    <button v-for="{ value, discard } in lock.drafts" :key="value"
      @click="discard">Not saved: {{ value }}</button>
  </label>
</template>
