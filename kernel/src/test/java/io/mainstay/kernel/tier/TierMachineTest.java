package io.mainstay.kernel.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.replica.StateMachineSet;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class TierMachineTest {
    private final TierMachine catalog = new TierMachine();
    private final StateMachineSet machines = new StateMachineSet(List.of(catalog));

    private int snapshotBytes(int level) {
        AtomicInteger bytes = new AtomicInteger();
        machines.limitFormatLevel(() -> level);
        machines.snapshot(part -> bytes.addAndGet(part.remaining()));
        return bytes.get();
    }

    @Test
    void aSnapshotKeepsTheCatalogWhileMetaLags() {
        assertThat(snapshotBytes(TierCommand.LEVEL)).isZero();
        catalog.apply(0, 0, new TierCommand.Reserve("key"));
        assertThat(snapshotBytes(TierCommand.LEVEL - 1))
                .isPositive()
                .isEqualTo(snapshotBytes(TierCommand.LEVEL));
    }
}
