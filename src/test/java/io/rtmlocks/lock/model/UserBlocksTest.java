// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Copies of the blocked users become equal, whatever each of them has heard and in whichever order. */
class UserBlocksTest {

    private static UserBlock block(String user, long stampMillis, long endMillis) {
        return new UserBlock(
                user, stampMillis, endMillis, new UserBlock.RefusedTokens(stampMillis, 0, 0), new Revocation("", ""));
    }

    @Test
    void copiesThatExchangeTheirBlocks_areEqual() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            List<UserBlock> blocks = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                long stampMillis = 1 + random.nextInt(20);
                blocks.add(block("u" + random.nextInt(4), stampMillis, stampMillis + 1 + random.nextInt(20)));
            }
            UserBlocks one = new UserBlocks();
            UserBlocks other = new UserBlocks();
            blocks.subList(0, 8).forEach(one::merge);
            Collections.shuffle(blocks, random);
            blocks.subList(0, 8).forEach(other::merge);
            assertThat(one.digest() == other.digest()).isEqualTo(one.toList().equals(other.toList()));

            for (int exchange = 0; exchange < 2; exchange++) {
                other.toList().forEach(one::merge);
                one.toList().forEach(other::merge);
            }

            assertThat(one.toList()).isEqualTo(other.toList());
            assertThat(one.digest()).isEqualTo(other.digest());
        }
    }

    @Test
    void endedBlock_goesWithTheNextSignOutAndDoesNotComeBack() {
        UserBlocks blocks = new UserBlocks();
        blocks.merge(block("early", 1, 10));
        blocks.merge(block("lasting", 2, 100));

        blocks.merge(block("late", 11, 100));

        assertThat(blocks.merge(block("early", 1, 10))).isFalse();
        assertThat(blocks.toList()).extracting(UserBlock::userId).containsExactly("lasting", "late");
    }
}
