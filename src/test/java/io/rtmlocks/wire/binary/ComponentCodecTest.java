// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Records of an older release are read with defaults for what they lack; those of a newer one are refused. */
class ComponentCodecTest {

    private enum Color {
        RED,
        GREEN
    }

    private record Old(String name) {}

    /** The same record in a later release. */
    private record New(
            String name,
            int count,
            long time,
            boolean isOpen,
            String text,
            byte[] bytes,
            List<Old> list,
            Map<String, Long> map,
            @Nullable Color color,
            @Nullable Old nested) {}

    private record NewEnum(String name, Color color) {}

    private record Positive(int number) {
        Positive {
            if (number < 1) {
                throw new IllegalArgumentException("below 1");
            }
        }
    }

    static Set<Class<?>> sealedInterfaces() {
        return TypeNumbers.BY_INTERFACE.keySet();
    }

    @ParameterizedTest
    @MethodSource("sealedInterfaces")
    void everyRecordOfSealedInterface_hasNumber(Class<?> sealedInterface) {
        assertThat(TypeNumbers.BY_INTERFACE.get(sealedInterface).values())
                .containsExactlyInAnyOrderElementsOf(recordsOf(sealedInterface));
    }

    private static Set<Class<?>> recordsOf(Class<?> sealedInterface) {
        Set<Class<?>> records = new HashSet<>();
        for (Class<?> subtype : sealedInterface.getPermittedSubclasses()) {
            if (subtype == Command.ClientRequest.class) {
                records.addAll(recordsOf(Request.class));
            } else {
                records.addAll(subtype.isSealed() ? recordsOf(subtype) : Set.of(subtype));
            }
        }
        return records;
    }

    @Test
    void missingComponents_haveDefaults() throws BadMessageException {
        New read = transfer(new Old("a"), New.class);

        assertThat(read)
                .usingRecursiveComparison()
                .isEqualTo(new New("a", 0, 0, false, "", new byte[0], List.of(), Map.of(), null, null));
    }

    @Test
    void missingEnum_isRefused() {
        assertThatThrownBy(() -> transfer(new Old("a"), NewEnum.class))
                .isInstanceOf(BadMessageException.class)
                .hasMessage("NewEnum is missing its color");
    }

    @Test
    void unknownComponents_areRefused() {
        assertThatThrownBy(() -> transfer(new NewEnum("a", Color.GREEN), Old.class))
                .isInstanceOf(BadMessageException.class)
                .hasMessage("Old has 2 components, but this release knows 1");
    }

    @Test
    void valuesTheConstructorRejects_areRefused() {
        byte[] bytes = new BinaryWriter().number(1).number(0).toBytes();

        assertThatThrownBy(() -> BinaryCodecs.of(Positive.class).decode(new BinaryReader(bytes)))
                .isInstanceOf(BadMessageException.class)
                .hasMessageContaining("below 1");
    }

    private static <T> T transfer(Record sent, Class<T> receivedAs) throws BadMessageException {
        BinaryWriter out = new BinaryWriter();
        encode(out, sent.getClass(), sent);
        return BinaryCodecs.of(receivedAs).decode(new BinaryReader(out.toBytes()));
    }

    private static <T> void encode(BinaryWriter out, Class<T> type, Record value) {
        BinaryCodecs.of(type).encode(out, type.cast(value));
    }
}
