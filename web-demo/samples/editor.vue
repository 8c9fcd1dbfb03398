<script setup>
import { useLock } from "rtm-locks/vue";
import { LockBar } from "rtm-locks/vue-bar";
import { rtm } from "./locks.js";
import { load, save } from "./texts.js";

const props = defineProps(["id"]);
const lock = useLock(rtm, {
  channel: "documents", lockName: props.id, load, save,
  saveAfterMs: 1000, preview: load,
});
</script>

<template>
  <textarea :key="lock.contentKey" v-model="lock.model"
    :readonly="!lock.editable" />
  <LockBar :lock="lock" :take-over="5" />
</template>
