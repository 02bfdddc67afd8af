package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Appends at all three nodes with `min.insync.replicas=3`, under partitions and leader changes.
class MinInSyncSimulationTest {
    private int acknowledged;
    private int underReplicated;

    @Test
    void noNodeAcknowledgesABatchThatAReplicaLacks() {
        SimulationRunner.run(
                "domain/topics MinInSyncSimulationTest#noNodeAcknowledgesABatchThatAReplicaLacks",
                1,
                3,
                () -> {
                    FaultMix mix = FaultMix.onlyNewLeaders(8_000, 300);
                    mix.partitionMs = 2_000;
                    return mix;
                },
                Clients::new);

        assertThat(acknowledged).isPositive();
        assertThat(underReplicated).isZero();
    }

    private final class Clients extends SimulatedTopics {
        private final List<SimHost> hosts = new ArrayList<>();

        @Override
        protected Map<String, String> topicSettings() {
            return Map.of("min.insync.replicas", "3");
        }

        @Override
        public void onNodeStarted(SimHost host) {
            super.onNodeStarted(host);
            hosts.add(host);
            host.every(50 * MS, () -> append(host));
        }

        private void append(SimHost host) {
            TopicView topic = topicOf(host);
            if (topic == null || isHealed()) {
                return;
            }
            int group = topic.raftGroups().getFirst();
            long committed = host.group(group).status().highWatermark();
            ByteBuffer batch =
                    MemoryRecords.withRecords(
                                    Compression.NONE, new SimpleRecord(1_000, new byte[1]))
                            .buffer();
            storeOf(host)
                    .appendOrForward(
                            topic,
                            0,
                            batch,
                            outcome -> {
                                if (outcome.isApplied()) {
                                    onAcknowledged(group, committed);
                                }
                            });
        }

        /// @param minOffset a lower bound of the batch's raft offset
        private void onAcknowledged(int group, long minOffset) {
            acknowledged++;
            if (hosts.stream()
                    .anyMatch(host -> host.group(group).status().endOffset() <= minOffset)) {
                underReplicated++;
            }
        }
    }
}
