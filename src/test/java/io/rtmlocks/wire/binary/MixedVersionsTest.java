// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.lock.version.Since;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A node of an earlier release reads what a later one writes for it; the later one knows when something would be lost. */
class MixedVersionsTest {

    private static final int EARLIER = FormatVersion.CURRENT - 1;

    private enum Mode {
        EXCLUSIVE,
        @Since(FormatVersion.CURRENT)
        SHARED
    }

    private record EarlierLock(String name, Mode mode) {}

    private record Lock(
            String name,
            Mode mode,
            @Since(FormatVersion.CURRENT) int seats,
            @Since(FormatVersion.CURRENT) @Nullable EarlierLock other) {}

    private sealed interface Step {}

    private record Acquire(Lock lock) implements Step {}

    @Since(FormatVersion.CURRENT)
    private record Hand(String to) implements Step {}

    private record NewFirst(@Since(FormatVersion.CURRENT) int count, String name, Mode mode) {}

    private record WithoutDefault(
            @Since(FormatVersion.CURRENT) Mode mode) {}

    private record TooNew(@Since(FormatVersion.CURRENT + 1) int count) {}

    private static final BinaryCodec<Lock> LOCK = BinaryCodecs.of(Lock.class);
    private static final BinaryCodec<Step> STEP = BinaryCodecs.ofRecords(Map.of(1, Acquire.class, 2, Hand.class));

    private static <T> BinaryReader written(int version, T value, BinaryCodec<T> codec) {
        return new BinaryReader(new BinaryWriter(version).value(value, codec).toBytes());
    }

    @Test
    void earlierNode_readsLockWithoutNewComponents() throws BadMessageException {
        BinaryReader in = written(EARLIER, new Lock("a", Mode.EXCLUSIVE, 3, null), LOCK);

        assertThat(BinaryCodecs.of(EarlierLock.class).decode(in)).isEqualTo(new EarlierLock("a", Mode.EXCLUSIVE));
        in.end();
    }

    @Test
    void newComponent_isWrittenLast_whereverItStands() throws BadMessageException {
        BinaryCodec<NewFirst> codec = BinaryCodecs.of(NewFirst.class);
        NewFirst value = new NewFirst(3, "a", Mode.EXCLUSIVE);

        assertThat(BinaryCodecs.of(EarlierLock.class).decode(written(EARLIER, value, codec)))
                .isEqualTo(new EarlierLock("a", Mode.EXCLUSIVE));
        assertThat(codec.decode(written(FormatVersion.CURRENT, value, codec))).isEqualTo(value);
    }

    @Test
    void equalNode_readsAllComponents() throws BadMessageException {
        Lock lock = new Lock("a", Mode.SHARED, 3, new EarlierLock("b", Mode.SHARED));

        assertThat(LOCK.decode(written(FormatVersion.CURRENT, lock, LOCK))).isEqualTo(lock);
    }

    @Test
    void newValues_areCompleteForEqualNodesOnly() {
        for (Lock lock : List.of(
                new Lock("a", Mode.EXCLUSIVE, 3, null),
                new Lock("a", Mode.SHARED, 0, null),
                new Lock("a", Mode.EXCLUSIVE, 0, new EarlierLock("b", Mode.EXCLUSIVE)))) {
            assertThat(LOCK.isComplete(lock, FormatVersion.CURRENT)).isTrue();
            assertThat(LOCK.isComplete(lock, EARLIER)).as("%s", lock).isFalse();
            assertThat(STEP.isComplete(new Acquire(lock), EARLIER)).isFalse();
        }
        assertThat(STEP.isComplete(new Hand("bob"), EARLIER)).isFalse();
    }

    @Test
    void defaultsOfNewComponents_areCompleteForEarlierNodes() {
        assertThat(LOCK.isComplete(new Lock("a", Mode.EXCLUSIVE, 0, null), EARLIER))
                .isTrue();
    }

    @Test
    void listForEarlierNode_lacksNewTypes() throws BadMessageException {
        Acquire known = new Acquire(new Lock("a", Mode.EXCLUSIVE, 0, null));
        byte[] bytes = new BinaryWriter(EARLIER)
                .list(List.of(new Hand("bob"), known), STEP)
                .toBytes();

        assertThat(new BinaryReader(bytes).list(STEP)).containsExactly(known);
    }

    @Test
    void wrongAnnotation_isRefusedWithWhatToDo() {
        assertThatThrownBy(() ->
                        written(EARLIER, new WithoutDefault(Mode.EXCLUSIVE), BinaryCodecs.of(WithoutDefault.class)))
                .hasMessage("WithoutDefault can be read without mode: make it @Nullable");
        assertThatThrownBy(() -> written(EARLIER, new TooNew(0), BinaryCodecs.of(TooNew.class)))
                .hasMessageContaining("raise FormatVersion.CURRENT");
    }
}
