// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SequenceTest {

    @Test
    void randomChanges_giveTheSameResultsAsAList() {
        new Seeds(20, 100, 1_000).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Sequence<Integer> sequence = new Sequence<>();
            List<Integer> list = new ArrayList<>();
            Set<Integer> marked = new HashSet<>();
            for (int step = 0; step < 300; step++) {
                Integer element = random.nextInt(40);
                if (!sequence.contains(element)) {
                    int index = random.nextInt(list.size() + 1);
                    sequence.addBefore(element, index == list.size() ? null : list.get(index));
                    list.add(index, element);
                } else if (random.nextBoolean()) {
                    sequence.remove(element);
                    list.remove(element);
                    marked.remove(element);
                } else {
                    sequence.setMarked(element, marked.add(element) || !marked.remove(element));
                }
                assertSame(
                        sequence, list, list.stream().filter(marked::contains).toList(), random);
            }
        });
    }

    /** Looks up only one element, because lookups reshape the tree. */
    private static void assertSame(
            Sequence<Integer> sequence, List<Integer> list, List<Integer> marked, SplittableRandom random) {
        assertThat(sequence).containsExactlyElementsOf(list);
        assertThat(sequence.size()).isEqualTo(list.size());
        assertThat(sequence.markedCount()).isEqualTo(marked.size());
        if (!list.isEmpty()) {
            int index = random.nextInt(list.size());
            Integer element = list.get(index);
            assertThat(sequence.get(index)).isEqualTo(element);
            assertThat(sequence.indexOf(element)).isEqualTo(index);
            assertThat(sequence.markedIndexOf(element)).isEqualTo(marked.indexOf(element));
            assertThat(sequence.after(element)).isEqualTo(index + 1 == list.size() ? null : list.get(index + 1));
        }
        if (!marked.isEmpty()) {
            int index = random.nextInt(marked.size());
            assertThat(sequence.getMarked(index)).isEqualTo(marked.get(index));
        }
    }

    /** Appending makes the tree a chain. Recursion would overflow the stack, and without rebalancing this would take 10^11 steps. */
    @Test
    void longSequence_isReadInOrderAndReversed() {
        int size = 300_000;
        Sequence<Integer> sequence = new Sequence<>();
        for (int i = 0; i < size; i++) {
            sequence.addBefore(i, null);
        }
        for (int i = 0; i < size; i++) {
            Integer element = sequence.get(i);
            sequence.remove(element);
            sequence.addBefore(element, i == 0 ? 1 : i - 1);
        }

        assertThat(sequence.indexOf(0)).isEqualTo(size - 1);
        assertThat(sequence.get(0)).isEqualTo(size - 1);
    }
}
