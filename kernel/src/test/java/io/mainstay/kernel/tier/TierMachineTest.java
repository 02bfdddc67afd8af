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

    private ByteBuffer snapshot() {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 10);
        machines.snapshot(bytes::put);
        return bytes.flip();
    }

    @Test
    void aSnapshotHasTheCatalogOnlyOnceItIsUsed() {
        assertThat(snapshot().remaining()).isZero();
        Proposal reserve = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        reserve.add(
                catalog.id(),
                TierCommand.LEVEL,
                TierCommand.CODEC.encode(new TierCommand.Reserve("key")));
        machines.apply(0, 0, reserve.toEntry(0), new ArrayList<>(), new ArrayList<>());
        ByteBuffer used = snapshot();

        machines.clear();
        assertThat(snapshot().remaining()).isZero();
        machines.restore(StoredInput.of(used.duplicate()));
        assertThat(catalog.reserved()).isEqualTo("key");
        assertThat(snapshot()).isEqualTo(used);
    }
}
