package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.service.DueBatchPoller.Due;
import io.mainstay.topics.view.HeldEntry;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/// Reads held batches that are due, and proposes them as appends. The state machine accepts each
/// once, so failed and repeated rounds are harmless. Thread-safe.
final class HeldReleaser {
    private final TopicStoreService store;
    private final Executor reader;
    private final ClusterClock clusterClock;
    private final ReadFailureLogger failures;
    private final LongAdder released = new LongAdder();

    /// @param reader may block
    HeldReleaser(TopicStoreService store, Executor reader, Clock clock, ClusterClock clusterClock) {
        this.clusterClock = clusterClock;
        this.store = store;
        this.reader = reader;
        this.failures = new ReadFailureLogger(clock);
    }

    long released() {
        return released.sum();
    }

    /// Completes with whether any batch was released.
    CompletableFuture<Boolean> run(List<Due> round) {
        return CompletableFuture.completedFuture(round).thenComposeAsync(this::releaseAll, reader);
    }

    private CompletableFuture<Boolean> releaseAll(List<Due> round) {
        List<CompletableFuture<Boolean>> results = new ArrayList<>();
        long unreadablePartition = -1;
        long earliestMs = clusterClock.read().earliestMs();
        for (Due due : round) {
            TopicView topic = store.topics().topicOf(due.partition());
            int index = TopicView.indexOf(due.partition());
            PartitionRaftGroup group = topic == null ? null : store.ledGroup(topic, index);
            if (topic == null || group == null || due.partition() == unreadablePartition) {
                continue;
            }
            try {
                results.add(release(group, due, earliestMs));
            } catch (IOException | RuntimeException e) {
                unreadablePartition = due.partition();
                failures.onFailure(topic, index, e);
            }
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(_ -> results.stream().anyMatch(CompletableFuture::join));
    }

    private CompletableFuture<Boolean> release(PartitionRaftGroup group, Due due, long earliestMs)
            throws IOException {
        ByteBuffer batch = ByteBuffer.wrap(readBatch(group.group(), due.entry()));
        BatchHeader.clearProducer(batch);
        // With its original timestamp, retention could delete the batch before anyone reads it.
        BatchRules.setLogAppendTime(batch, Math.max(earliestMs, group.group().timeMs()));
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        group.release(
                due.partition(),
                due.entry().status().number(),
                batch,
                outcome -> {
                    boolean stored = outcome instanceof Result.Applied(AppendedBatch.Stored _);
                    released.add(stored ? 1 : 0);
                    result.complete(stored);
                });
        return result;
    }

    /// Returns a verified copy. May block.
    static byte[] readBatch(RaftGroup group, HeldEntry entry) throws IOException {
        // A verified read loads the whole journal record, and due times scatter the reads.
        UncheckedRange direct = group.payloads().unchecked(entry.address(), entry.status().bytes());
        if (direct != null) {
            byte[] batch = new byte[entry.status().bytes()];
            if (direct.copyTo(ByteBuffer.wrap(batch))
                    && BatchRules.isIntact(ByteBuffer.wrap(batch))) {
                return batch;
            }
        }
        ByteBuffer stored = group.payloads().read(entry.address(), entry.status().bytes());
        if (!BatchRules.isIntact(stored)) {
            throw new IOException(
                    "Held batch %d does not match its checksum".formatted(entry.status().number()));
        }
        return PartitionRpcs.toArray(stored);
    }
}
