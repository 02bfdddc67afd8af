package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.state.CoordinationMachine.BelowFloor;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.SplittableRandom;

/// Tests Bloom filters and counters with a lower bound.
class BloomFiltersTest {

    private static final int KEYS = 20_000;

    private final CoordinationMachine machine = new CoordinationMachine((tree, changes) -> {});

    private Object apply(CoordinationCommand command) {
        return MachineTestSession.apply(machine, 0, command);
    }

    @Test
    void hasNoFalseNegativesAndFewFalsePositives() {
        SplittableRandom random = new SplittableRandom(1);
        long[] hashes = random.longs(KEYS).toArray();
        assertThat(apply(new AddToFilter("products", KEYS, hashes))).isEqualTo((long) KEYS);
        assertThat(
                        Arrays.stream(hashes)
                                .allMatch(
                                        hash ->
                                                machine.defaultNamespace()
                                                        .mightContain("products", hash)))
                .isTrue();
        long wrong =
                random.longs(KEYS)
                        .filter(hash -> machine.defaultNamespace().mightContain("products", hash))
                        .count();
        assertThat(wrong).isLessThan(KEYS / 50);
        assertThat(machine.defaultNamespace().mightContain("others", hashes[0])).isFalse();
        assertThat(apply(new RemoveFilter("products"))).isEqualTo(true);
        assertThat(machine.defaultNamespace().mightContain("products", hashes[0])).isFalse();
        assertThat(apply(new RemoveFilter("products"))).isEqualTo(false);
    }

    @Test
    void filterLimitsAreEnforced() {
        for (int i = 0; i < 2; i++) {
            assertThat(apply(new AddToFilter("f" + i, 5_000_000, new long[] {1}))).isEqualTo(1L);
        }
        assertThat(apply(new AddToFilter("f2", 5_000_000, new long[] {1})))
                .isEqualTo(CoordinationMachine.NO_VALUE);
        apply(new RemoveFilter("f0"));
        assertThat(apply(new AddToFilter("f2", 5_000_000, new long[] {1}))).isEqualTo(1L);
    }

    @Test
    void counterNeverFallsBelowItsFloor() {
        assertThat(apply(new AddToCounter("seats", 3))).isEqualTo(3L);
        assertThat(apply(new AddToCounter("seats", -2, 0))).isEqualTo(1L);
        assertThat(apply(new AddToCounter("seats", -2, 0))).isEqualTo(new BelowFloor(1));
        assertThat(apply(new AddToCounter("seats", -1, 0))).isEqualTo(0L);
        assertThat(apply(new AddToCounter("seats", -1, 0))).isEqualTo(new BelowFloor(0));
        assertThat(apply(new AddToCounter("seats", -1))).isEqualTo(-1L);
    }
}
