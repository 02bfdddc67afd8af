package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.nio.ByteBuffer;
import java.util.TreeMap;

/// Appends plain batches through one incarnation of a node, without waiting for their outcomes, and
/// fetches the partition's offsets there.
///
/// - The acknowledged batches of a node have offsets in call order.
/// - Fetched offsets include every batch that any node had acknowledged.
/// - No batch is stored twice, and a rejected one is not stored.
final class SimulatedStreamClient {
    static final String TOPIC = "events";

    /// The counts of all clients of a run.
    static final class Ledger {
        long acknowledgedEnd;
        long notRejected;
        int remoteAppends;
        int remoteFetches;
    }

    private final SimulatedBroker broker;
    private final Ledger ledger;
    private final TreeMap<Integer, Long> offsetsByCall = new TreeMap<>();
    private int calls;

    SimulatedStreamClient(SimulatedBroker broker, SimulatedCluster cluster, Ledger ledger) {
        this.broker = broker;
        this.ledger = ledger;
        broker.host.every(
                60 * MS,
                () -> {
                    TopicView topic = broker.topics.view().topic(TOPIC);
                    if (topic != null && !cluster.healed) {
                        append(topic);
                        append(topic);
                        fetchOffsets(topic);
                    }
                });
    }

    private int countIfRemote(TopicView topic) {
        return broker.partitions.containsKey(topic.raftGroups().getFirst()) ? 0 : 1;
    }

    private void append(TopicView topic) {
        int call = calls++;
        ledger.notRejected++;
        ByteBuffer batch =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1_000, new byte[] {1}))
                        .buffer();
        broker.topicStore.appendOrForward(
                topic,
                0,
                batch,
                outcome -> {
                    if (outcome
                            instanceof Result.Applied(AppendedBatch.Stored(long offset, long _))) {
                        ledger.remoteAppends += countIfRemote(topic);
                        onStored(call, offset);
                    } else if (outcome instanceof Result.Rejected) {
                        ledger.notRejected--;
                    }
                });
    }

    private void onStored(int call, long offset) {
        var before = offsetsByCall.lowerEntry(call);
        var after = offsetsByCall.higherEntry(call);
        require(
                (before == null || before.getValue() < offset)
                        && (after == null || after.getValue() > offset),
                "the batch at offset %d is out of order",
                offset);
        offsetsByCall.put(call, offset);
        ledger.acknowledgedEnd = Math.max(ledger.acknowledgedEnd, offset + 1);
    }

    private void fetchOffsets(TopicView topic) {
        long acknowledged = ledger.acknowledgedEnd;
        var _ =
                broker.topicStore
                        .currentOffsets(topic.partitionIds())
                        .thenAccept(
                                found -> {
                                    for (PartitionOffsets offsets : found.values()) {
                                        ledger.remoteFetches += countIfRemote(topic);
                                        require(
                                                offsets.end() >= acknowledged,
                                                "the end offset %d is stale",
                                                offsets.end());
                                        require(
                                                offsets.end() <= ledger.notRejected,
                                                "the end offset %d counts duplicate or rejected batches",
                                                offsets.end());
                                    }
                                });
    }

    /// Fails in an event of its own, because a future would swallow the exception.
    private void require(boolean holds, String message, long offset) {
        if (!holds) {
            broker.host.scheduleExternal(0, () -> SimHost.require(false, message, offset));
        }
    }
}
