package io.mainstay.kernel.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.replica.StateMachineSet;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

class TierMachineTest {
    private final TierMachine catalog = new TierMachine();
    private final StateMachineSet machines = new StateMachineSet(List.of(catalog));

    private ByteBuffer snapshot(int level) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 10);
        machines.limitFormatLevel(() -> level);
        machines.snapshot(bytes::put);
        return bytes.flip();
    }

    @Test
    void aSnapshotKeepsTheCatalogWhileMetaLags() {
        assertThat(snapshot(TierCommand.LEVEL).remaining()).isZero();
        Proposal reserve = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        reserve.add(
                catalog.id(),
                TierCommand.LEVEL,
                TierCommand.CODEC.encode(new TierCommand.Reserve("key")));
        machines.apply(0, 0, reserve.toEntry(0), new ArrayList<>(), new ArrayList<>());
        ByteBuffer lagging = snapshot(TierCommand.LEVEL - 1);
        assertThat(lagging).isEqualTo(snapshot(TierCommand.LEVEL));

        machines.clear();
        assertThat(snapshot(TierCommand.LEVEL).remaining()).isZero();
        machines.restore(StoredInput.of(lagging.duplicate()));
        assertThat(catalog.reserved()).isEqualTo("key");
        assertThat(snapshot(TierCommand.LEVEL - 1)).isEqualTo(lagging);
    }
}
