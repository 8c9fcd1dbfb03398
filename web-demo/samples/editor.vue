<script setup>
import { useLock } from "rtm-locks/vue";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

const props = defineProps(["id"]);
const lock = useLock(rtm, {
  channel: "documents", lockName: props.id, load, save,
  saveAfterMs: 1000, preview: load,
});
const takeOver = () => lock.value.takeOver({ noticeSeconds: 5 });
</script>

<template>
  <textarea :value="lock.value" :readonly="!lock.editable"
    @input="lock.edit($event.target.value)" />
  <p v-if="lock.phase === 'waiting'">
    {{ lock.owner }} is editing. You are number {{ lock.position }}.
    <button @click="takeOver">Take over</button>
  </p>
  <p v-for="{ value, discard } in lock.drafts" :key="value">
    Not saved: {{ value }} <button @click="discard">Discard</button>
  </p>
</template>
