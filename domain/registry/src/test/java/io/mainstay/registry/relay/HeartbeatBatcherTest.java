package io.mainstay.registry.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

class HeartbeatBatcherTest {
    private static final long NANOS = 1_000_000L;

    private final LeaseTable table = new LeaseTable(() -> 0);
    private final RegistryMachine machine = new RegistryMachine(table);
    private final HeartbeatBatcher batcher = new HeartbeatBatcher();
    private long offset;

    private LeaseSlot slot(String service, String id) {
        InstanceKey key = RegistryTestData.key(service, id);
        machine.apply(
                ++offset,
                0,
                new Register(
                        RegistryTestData.registration(
                                key, ServiceInstanceStatus.UP, new LeaseTerms(1_000, 3_000))));
        machine.publish(offset);
        return Objects.requireNonNull(table.find(key));
    }

    /// Node 2 leads the services that start with A; this node leads the others.
    private List<HeartbeatBatch> batches(long nowMs) {
        return List.copyOf(
                batcher.nextBatches(
                                nowMs * NANOS,
                                0,
                                LeaseCounts.NONE,
                                List.of(),
                                Set.of(2),
                                key -> key.service().startsWith("A") ? 2 : 1)
                        .values());
    }

    @Test
    void lastHeartbeatOfEachInstanceGoesToItsLeader() {
        LeaseSlot here = slot("B", "b");
        LeaseSlot there = slot("A", "a");
        for (long at = 10; at <= 30; at += 10) {
            for (LeaseSlot slot : List.of(here, there)) {
                slot.renew(at * NANOS);
                batcher.onHeartbeat(slot);
            }
        }
        HeartbeatBatch word = batches(50).getFirst();
        assertThat(word.heartbeats()).hasSize(1);
        assertThat(word.heartbeats().getFirst().key()).isEqualTo(there.key());
        assertThat(word.heartbeats().getFirst().ageMs()).isEqualTo(20);
        assertThat(batches(60)).as("one word at a time").isEmpty();
        batcher.onResponse(2, true);
        assertThat(batches(70).getFirst().heartbeats()).isEmpty();
    }

    @Test
    void unacknowledgedHeartbeatsAreResentWithTheirAge() {
        LeaseSlot slot = slot("A", "a");
        slot.renew(10 * NANOS);
        batcher.onHeartbeat(slot);
        batches(10);
        batcher.onResponse(2, false);
        assertThat(batches(700).getFirst().heartbeats().getFirst().ageMs()).isEqualTo(690);
    }

    @Test
    void batchesAreBoundedAndMarkedIncomplete() {
        int all = HeartbeatBatcher.MAX_BATCH_ENTRIES * 2 + 10;
        for (int i = 0; i < all; i++) {
            batcher.onHeartbeat(slot("A", "i" + i));
        }
        // Fewer heartbeats fit in a batch when the ids are long.
        String longId = "x".repeat(1_000);
        for (int i = 0; i < 3_000; i++) {
            batcher.onHeartbeat(slot("A", longId + i));
        }
        Set<InstanceKey> told = new HashSet<>();
        List<Boolean> complete = new ArrayList<>();
        while (told.size() < all + 3_000) {
            HeartbeatBatch word = batches(100).getFirst();
            assertThat(word.heartbeats())
                    .isNotEmpty()
                    .hasSizeLessThanOrEqualTo(HeartbeatBatcher.MAX_BATCH_ENTRIES);
            assertThat(new HeartbeatBatchCodec().encode(word).remaining())
                    .isLessThan(PeerRpc.MAX_BYTES);
            word.heartbeats().forEach(heartbeat -> told.add(heartbeat.key()));
            complete.add(word.complete());
            batcher.onResponse(2, true);
        }
        assertThat(complete.removeLast()).isTrue();
        assertThat(complete).hasSizeGreaterThan(3).containsOnly(false);
    }
}
