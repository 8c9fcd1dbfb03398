// SPDX-License-Identifier: Apache-2.0
/** The composables follow the rules of Vue. Each export is a story; see `stories.js`. */
import { KeepAlive, computed, createApp, effectScope, h, reactive, ref, watch } from "vue";
import { useClient, useLock, useOnline, useOwner, useOwners, useQueue, useViewers } from "rtm-locks/vue";
import { PAPER, assertEqual } from "./stories.js";

const channel = "documents";

async function mount(scene, setup) {
  const app = createApp({ setup });
  app.mount(scene.box);
  scene.unmount = () => app.unmount();
  await scene.pass();
}

export async function plainArguments_showTheLock_itsOwnersAndViewers(scene) {
  const { alice, bob } = scene;
  const grant = await bob.lock.acquireLock({ ...PAPER, create: true });
  await mount(scene, () => {
    const [lock, owner, owners] = [useLock(alice, PAPER), useOwner(alice, PAPER), useOwners(alice, channel)];
    const [viewers, online] = [useViewers(alice, { channel, lockName: "viewers" }), useOnline(alice)];
    return () => [lock.value.mine, lock.value.position, owner.value.owner, owners.value.paper, viewers.value, online.value].join(" ");
  });
  assertEqual(scene.text, "false 1 bob bob alice true");
  await bob.lock.releaseLock(grant);
  await scene.pass();
  assertEqual(scene.text, "true 0 alice alice alice true");
  await scene.service.disconnect("alice");
  await scene.pass();
  assertEqual(scene.text.endsWith("false"), true);
}

export async function useQueue_followsOwnersAndWaiters(scene) {
  const { alice, bob } = scene;
  const grant = await bob.lock.acquireLock({ ...PAPER, create: true });
  await mount(scene, () => {
    const queue = useQueue(alice, PAPER);
    useLock(alice, PAPER);
    return () => [queue.value.owners, queue.value.waiters].map((users) => users.map(({ userId }) => userId)).join("|");
  });
  assertEqual(scene.text, "bob|alice");
  await bob.lock.releaseLock(grant);
  await scene.pass();
  assertEqual(scene.text, "alice|");
}

const followsTheId = (formOf) => async (scene) => {
  const [id, mine] = [ref("1"), new Set()];
  await scene.bob.lock.acquireLock({ channel, lockName: "2", create: true });
  await mount(scene, () => {
    const lock = useLock(ref(scene.alice), formOf(id));
    return () => (lock.value.mine && mine.add(id.value), lock.value.status);
  });
  id.value = "2";
  await scene.pass();
  assertEqual([scene.text, [...mine], await scene.ownerOf({ channel, lockName: "1" })], ["waiting", ["1"], ""]);
};

export const getter_isFollowed = followsTheId((id) => () => ({ channel, lockName: id.value }));
export const computedRef_isFollowed = followsTheId((id) => computed(() => ({ channel, lockName: id.value })));
export const reactiveObject_isFollowed = followsTheId((id) => reactive({ channel, lockName: id }));
export const refInAField_isFollowed = followsTheId((id) => ({ channel, lockName: id }));

export async function newOptions_keepTheGrant_andNullEndsIt(scene) {
  const options = ref({ ...PAPER, note: "chapter 1" });
  await mount(scene, () => (useLock(scene.alice, options), () => ""));
  scene.bob.lock.acquireLock({ ...PAPER, retry: true });
  options.value.note = "chapter 2";
  await scene.pass();
  const { owner, note } = await scene.lockOf(PAPER);
  assertEqual([owner, note], ["alice", "chapter 2"]);

  options.value = null;
  await scene.pass();
  assertEqual(await scene.ownerOf(PAPER), "bob");
}

export async function keepAlive_holdsOnlyWhileShown_andIgnoresTheNextRoute(scene) {
  const route = ref("paper");
  const Editor = { setup: () => (useLock(scene.alice, () => ({ channel, lockName: route.value })), () => "editor") };
  const Home = { render: () => "home" };
  await mount(scene, () => () => h(KeepAlive, null, [h(route.value === "home" ? Home : Editor)]));
  const owners = [await scene.ownerOf(PAPER)];
  for (const next of ["home", "paper"]) {
    route.value = next;
    await scene.pass();
    owners.push(await scene.ownerOf(PAPER));
  }
  assertEqual([owners, scene.sent("acquireLock")], [["alice", "", "alice"], ["paper", "paper"]]);
}

/** As Pinia makes a store: in a detached scope, during the setup of the first component that uses it. */
export async function store_outlivesItsFirstComponent_andEndsWithItsScope(scene) {
  const [scope, isShown] = [effectScope(true), ref(true)];
  let lock;
  const First = { setup: () => ((lock = scope.run(() => useLock(scene.alice, PAPER))), () => "") };
  await mount(scene, () => () => isShown.value && h(First));
  isShown.value = false;
  await scene.pass();
  assertEqual([lock.value.mine, await scene.ownerOf(PAPER)], [true, "alice"]);

  scope.stop();
  await scene.pass();
  assertEqual([lock.value.mine, await scene.ownerOf(PAPER)], [false, ""]);
}

export async function table_rendersOneRowPerChange(scene) {
  const rendered = [];
  const Row = {
    props: ["id"],
    setup(props) {
      const row = useOwner(scene.alice, () => ({ channel: "rows", lockName: props.id }));
      return () => (rendered.push(props.id), row.value.owner);
    },
  };
  await mount(scene, () => () => Array.from({ length: 2000 }, (_, i) => h(Row, { id: `row-${i}` })));
  rendered.length = 0;
  await scene.bob.lock.acquireLock({ channel: "rows", lockName: "row-1234", create: true });
  await scene.pass();
  assertEqual([rendered, scene.text], [["row-1234"], "bob"]);
}

export async function client_followsSignInAndSignOut(scene) {
  const userId = ref(null);
  await mount(scene, () => {
    const rtm = useClient(() => userId.value && { url: "ws://sign-in.test/rtm", userId: userId.value, WebSocket: scene.service.WebSocket });
    const lock = useLock(rtm, PAPER);
    return () => lock.value.status;
  });
  const seen = [];
  for (const next of ["carol", "dave", null]) {
    userId.value = next;
    await scene.pass();
    seen.push(`${scene.text} ${await scene.ownerOf(PAPER)}`);
  }
  assertEqual(seen, ["held carol", "held dave", "idle "]);
}

export async function editorThatMountsInAHiddenPage_waitsUntilItIsShown(scene) {
  const [isShown, hasData] = [ref(true), ref(false)];
  const Editor = { setup: () => (useLock(scene.alice, PAPER), () => "editor") };
  const [Page, List] = [{ render: () => h("p", hasData.value ? h(Editor) : "loading") }, { render: () => "list" }];
  await mount(scene, () => () => h(KeepAlive, () => h(isShown.value ? Page : List)));
  const owners = [];
  for (const flag of [isShown, hasData, isShown]) {
    flag.value = !flag.value;
    await scene.pass();
    owners.push(await scene.ownerOf(PAPER));
  }
  assertEqual(owners, ["", "", "alice"]);
}

/** Shows the template for the record `id`. */
async function mountForm(scene, template, stored, options) {
  const [id, saves] = [ref("chair"), []];
  const load = ({ lockName }) => ({ value: structuredClone(stored[lockName]) });
  const save = ({ lockName }, { value }) => void saves.push((stored[lockName] = structuredClone(value)));
  let lock;
  const optionsOf = () => ({ channel, lockName: id.value, load, save, saveAfterMs: 100, ...options });
  const setup = () => ({ lock: (lock = useLock(scene.alice, optionsOf)) });
  await mount(scene, () => () => h({ template, setup }));
  const type = (i, value) => Object.assign(scene.box.querySelectorAll("input")[i], { value }).dispatchEvent(new Event("input"));
  return { id, lock, saves, type };
}

const savesAText = (binding) => async (scene) => {
  const { saves, type } = await mountForm(scene, `<input ${binding}>{{ lock.model }}`, { chair: "" });
  type(0, "oak");
  await scene.pass();
  assertEqual([saves, scene.text], [["oak"], "oak"]);
};

export const model_ofAText_isSaved = savesAText(`v-model="lock.model"`);
export const value_thatIsAssigned_isSaved = savesAText(`v-model="lock.value"`);
export const value_thatIsAssignedAndPassedToEdit_isSaved = savesAText(`v-model="lock.value" @input="lock.edit(lock.value)"`);

export async function model_savesNestedFieldsAndLists_toTheirOwnRecord(scene) {
  const stored = { chair: { size: {}, rows: [{ name: "a" }] }, table: { size: {}, rows: [] } };
  const inputs = `<input v-model="lock.model.size.height"><input v-for="row in lock.model.rows" v-model="row.name">`;
  const { id, lock, saves, type } = await mountForm(scene, `<p v-if="lock.model">${inputs}</p>`, stored);
  assertEqual([saves, structuredClone(lock.value.value)], [[], stored.chair]);
  const { rows } = lock.value.model;
  await scene.bob.lock.withLock({ channel, lockName: "chair", create: true, takeOver: { noticeSeconds: 0 } }, () => {});
  await scene.pass(10_000);
  rows.push({});
  assertEqual(lock.value.unsaved, true);
  await scene.pass();
  type(0, "90");
  type(2, "b");
  id.value = "table";
  await scene.pass();
  rows.pop();
  await scene.pass();
  assertEqual(stored, { chair: { size: { height: "90" }, rows: [{ name: "a" }, { name: "b" }] }, table: { size: {}, rows: [] } });
}

export async function model_thatIsAssigned_keepsItsRows_andTheValuePlain(scene) {
  const { lock } = await mountForm(scene, "{{ lock.model?.name }}", { chair: { name: "Chair", rows: [{ count: 1 }] } });
  const [row] = lock.value.model.rows;
  lock.value.model = { ...lock.value.model, name: "Stool" };
  row.count = 2;
  assertEqual(structuredClone(lock.value.value), { name: "Stool", rows: [{ count: 2 }] });
  lock.value.discard();
}

const savesALoop = (goOn) => async (scene) => {
  const stored = { chair: { rows: Array.from({ length: 50 }, () => ({ done: false })) }, table: {} };
  const form = await mountForm(scene, "{{ lock.model?.name }}", stored);
  let edits = 0;
  form.lock.value.model.probe = { toJSON: () => void edits++ };
  await scene.pass(0);
  const readsOfOneEdit = edits;
  for (let i = 0; i < 50; i++) form.lock.value.model.rows[i].done = true;
  assertEqual(edits <= 2 * readsOfOneEdit, true);
  delete form.lock.value.model.probe;
  goOn(form, scene);
  await scene.pass();
  assertEqual([form.saves.map(({ rows }) => rows.every(({ done }) => done)), stored.table], [[true], {}]);
};

export const model_copiesALoopOnce_beforeAnAutosave = savesALoop(() => {});
export const model_copiesALoopOnce_beforeSave = savesALoop(({ lock }) => lock.value.save());
export const model_copiesALoopOnce_beforeRelease = savesALoop(({ lock }) => lock.value.release());
export const model_copiesALoopOnce_beforeASwitch = savesALoop(({ id }) => (id.value = "table"));
export const model_copiesALoopOnce_beforeUnmounting = savesALoop((_, scene) => (scene.unmount(), delete scene.unmount));

export async function model_thatASynchronousWatcherWrites_goesOnReporting(scene) {
  const stored = { chair: { count: 1, price: 5, total: 5 } };
  const { lock } = await mountForm(scene, "{{ lock.model?.total }}", stored);
  const stop = watch(() => lock.value.value, ({ count, price }) => (lock.value.model.total = count * price), { flush: "sync" });
  await scene.pass();
  Object.assign(lock.value.model, { count: 2, price: 7 });
  await scene.pass();
  lock.value.model.name = "Chair";
  await scene.pass();
  stop();
  assertEqual(stored.chair, { count: 2, price: 7, total: 14, name: "Chair" });
}

export async function model_thatAWatcherWritesAtEveryReport_comesToRest(scene) {
  const stored = { chair: { name: "" } };
  const { lock } = await mountForm(scene, "{{ lock.model?.name }}", stored);
  let runs = 0;
  const derive = ({ name }) => ++runs < 500 && (lock.value.model.words = name.split(" "));
  const stop = watch(() => lock.value.value, derive, { flush: "sync" });
  await scene.pass();
  lock.value.model.name = "Oak chair";
  await scene.pass();
  stop();
  assertEqual([stored.chair, runs < 100], [{ name: "Oak chair", words: ["Oak", "chair"] }, true]);
}

export async function model_followsRefsAndSets_thatAreAddedToIt(scene) {
  const { lock, saves } = await mountForm(scene, "{{ lock.model?.name }}", { chair: {} });
  const count = ref(1);
  Object.assign(lock.value.model, { count, tags: new Set() });
  await scene.pass();
  count.value = 2;
  await scene.pass();
  lock.value.model.tags.add("oak");
  await scene.pass();
  assertEqual(saves.map((value) => [value.count, ...value.tags]), [[1], [2], [2, "oak"]]);
}

export async function model_takesAMergedResponse_andKeepsItsRows(scene) {
  let [saves, ids] = [0, 0];
  const save = (_, { value }) => ({ value: { at: ++saves, rows: value.rows.map((row) => ({ ...row, id: row.id ?? ++ids })) } });
  const { lock } = await mountForm(scene, "{{ lock.model?.at }}", { chair: { rows: [] } }, { save });
  lock.value.model.rows.push({ name: "a" });
  const [row] = lock.value.model.rows;
  await scene.pass();
  row.name = "b";
  await scene.pass();
  assertEqual([lock.value.value, scene.text], [{ rows: [{ name: "b", id: 1 }], at: 2 }, "2"]);
}

export async function model_thatWasDiscarded_isReplacedAndIgnored(scene) {
  const { lock, saves } = await mountForm(scene, "{{ lock.model?.name }}", { chair: { name: "Chair" } });
  const { model } = lock.value;
  model.name = "Stool";
  lock.value.discard();
  model.name = "Bench";
  await scene.pass();
  assertEqual([scene.text, saves], ["Chair", []]);
}

export async function value_thatIsChangedInPlace_isReported(scene) {
  const { type } = await mountForm(scene, `<input v-if="lock.value" v-model="lock.value.name">`, { chair: { name: "Chair" } });
  const warnings = [];
  console.warn = (text) => warnings.push(text);
  type(0, "Stool");
  await scene.pass();
  assertEqual(warnings, ["rtm-locks: a change of lock.value is not saved. Bind v-model to lock.model, or call lock.edit."]);
}
