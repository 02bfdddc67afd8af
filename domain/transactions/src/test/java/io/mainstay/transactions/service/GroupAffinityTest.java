package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

class GroupAffinityTest {

    private static final String PREFIX = "knötchen-9:8091:";

    private final SlotMap slots = SlotMap.evenOver(GroupKind.DATA, 8);

    @Test
    void picksTheFirstGidThatMapsToThePreferredGroup() {
        for (long first = 1_000; first < 9_000; first += 7) {
            int wanted = slots.groupOfSlot((int) (first % 8));
            String expected =
                    LongStream.range(first, first + GlobalTransactionCoordinator.GID_CANDIDATES)
                            .mapToObj(number -> PREFIX + number)
                            .filter(name -> slots.groupOf("", name) == wanted)
                            .findFirst()
                            .orElse(PREFIX + first);
            assertThat(GroupAffinity.pickGid(slots, wanted, PREFIX, first)).isEqualTo(expected);
        }
    }

    @Test
    void fallsBackToTheFirstGidIfNoneMatches() {
        assertThat(GroupAffinity.pickGid(slots, 123_456, PREFIX, 5_000)).isEqualTo(PREFIX + 5_000);
        assertThat(GroupAffinity.pickGid(slots, 123_456, "9", 998)).isEqualTo("9998");
    }
}
