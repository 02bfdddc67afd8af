package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.service.PartitionRpcs.AppendChunk;
import io.mainstay.topics.service.PartitionRpcs.AppendRequest;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Appends the node's own batches at any node: through the local replica if that is a voter,
/// otherwise with a request to the leader's [ForwardedAppendHandler].
///
/// A partition has either local appends or one request in flight, so its batches keep their order
/// while its raft group moves. The batches that wait meanwhile share the next request. A request
/// without a response is not repeated, because that could store its batches twice. Thread-safe.
final class AppendForwarder {
    /// The max bytes of batches in one request. A larger batch is sent in chunks of this size.
    static final int REQUEST_BYTES = 256 << 10;

    private static final int MAX_UPLOAD_ATTEMPTS = 3;

    private final PartitionGroupLookup partitions;
    private final PartitionAppender appender;
    private final LeaderCalls leaders;
    private final RandomGenerator random;

    /// The partitions with pending batches, by id. Guarded by `this`, like their fields and
    /// `queuedBytes`.
    private final Map<Long, PartitionQueue> queues = new HashMap<>();

    private long queuedBytes;

    @SuppressWarnings("ArrayRecordComponent")
    private record Pending(byte[] batch, Consumer<Result<AppendedBatch>> done) {}

    private static final class PartitionQueue {
        final long partition;
        final int raftGroup;
        final Deque<Pending> waiting = new ArrayDeque<>();
        int localAppends;
        boolean hasRequest;

        PartitionQueue(long partition, int raftGroup) {
            this.partition = partition;
            this.raftGroup = raftGroup;
        }
    }

    AppendForwarder(
            PartitionGroupLookup partitions,
            PartitionAppender appender,
            LeaderCalls leaders,
            RandomGenerator random) {
        this.partitions = partitions;
        this.appender = appender;
        this.leaders = leaders;
        this.random = random;
    }

    /// See [TopicStore#appendOrForward].
    ///
    /// @param hold `null` to append the batch now
    void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Hold hold,
            Consumer<Result<AppendedBatch>> done) {
        if (!topic.hasPartition(partition)) {
            done.accept(new Rejected<>(AppendError.NO_PARTITION, "The partition does not exist"));
            return;
        }
        PartitionRaftGroup group = partitions.servingGroup(topic, partition);
        // A follower would learn only from the leader's next report who has synced the batch.
        boolean isLocal =
                group != null
                        && (group.isLeader() || group.inSyncGuard().requiredReplicas(topic) == 0);
        PartitionQueue local = isLocal ? beginLocalAppend(topic, partition) : null;
        if (group == null || local == null) {
            forward(topic, partition, batch, hold, done);
            return;
        }
        appender.appendThrough(
                group,
                topic,
                partition,
                batch,
                hold,
                outcome -> {
                    synchronized (this) {
                        local.localAppends--;
                    }
                    done.accept(outcome);
                    sendNext(local);
                });
    }

    private PartitionQueue queueOf(TopicView topic, int partition) {
        return queues.computeIfAbsent(
                topic.partitionId(partition),
                id -> new PartitionQueue(id, topic.raftGroups().get(partition)));
    }

    /// Returns `null` if a local append could overtake forwarded batches.
    private synchronized @Nullable PartitionQueue beginLocalAppend(TopicView topic, int partition) {
        PartitionQueue queue = queueOf(topic, partition);
        if (queue.hasRequest || !queue.waiting.isEmpty()) {
            return null;
        }
        queue.localAppends++;
        return queue;
    }

    private void forward(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Hold hold,
            Consumer<Result<AppendedBatch>> done) {
        Result<AppendedBatch> invalid =
                BatchRules.validate(batch, BatchPolicy.of(topic).maxBatchBytes());
        if (invalid != null) {
            done.accept(invalid);
            return;
        }
        PartitionQueue queue =
                enqueue(topic, partition, new Pending(PartitionRpcs.withHold(hold, batch), done));
        if (queue == null) {
            done.accept(
                    new Rejected<>(
                            AppendError.BUSY,
                            "More than %d bytes of batches are waiting to be forwarded to their leaders"
                                    .formatted(TopicStore.MAX_QUEUED_BYTES)));
        } else {
            sendNext(queue);
        }
    }

    private synchronized @Nullable PartitionQueue enqueue(
            TopicView topic, int partition, Pending pending) {
        if (queuedBytes >= TopicStore.MAX_QUEUED_BYTES) {
            return null;
        }
        queuedBytes += pending.batch.length;
        PartitionQueue queue = queueOf(topic, partition);
        queue.waiting.add(pending);
        return queue;
    }

    private synchronized List<Pending> takeNext(PartitionQueue queue) {
        if (queue.hasRequest || queue.localAppends > 0) {
            return List.of();
        }
        List<Pending> taken = new ArrayList<>();
        long bytes = 0;
        while (!queue.waiting.isEmpty()) {
            bytes += queue.waiting.getFirst().batch.length;
            if (bytes > REQUEST_BYTES && !taken.isEmpty()) {
                break;
            }
            taken.add(queue.waiting.removeFirst());
        }
        queue.hasRequest = !taken.isEmpty();
        if (taken.isEmpty()) {
            queues.remove(queue.partition, queue);
        }
        return taken;
    }

    private void sendNext(PartitionQueue queue) {
        List<Pending> sent = takeNext(queue);
        if (sent.isEmpty()) {
            return;
        }
        if (sent.getFirst().batch.length > REQUEST_BYTES) {
            new Upload(queue, sent.getFirst(), 1).sendFrom(0);
        } else {
            leaders.call(
                    queue.raftGroup,
                    PartitionRpcs.APPEND,
                    new AppendRequest(queue.partition, sent.stream().map(Pending::batch).toList()),
                    result -> onResult(queue, sent, result));
        }
    }

    private void onResult(
            PartitionQueue queue, List<Pending> sent, Result<List<AppendReply>> result) {
        List<Pending> ended = new ArrayList<>(sent);
        synchronized (this) {
            if (result instanceof Result.Rejected) {
                // Otherwise each later request would wait for a leader in turn.
                ended.addAll(queue.waiting);
                queue.waiting.clear();
            }
            ended.forEach(pending -> queuedBytes -= pending.batch.length);
            queue.hasRequest = false;
        }
        List<Result<AppendedBatch>> outcomes =
                result.map(replies -> replies.stream().map(AppendReply::toResult).toList())
                        .orElse(
                                message ->
                                        Collections.nCopies(
                                                ended.size(),
                                                new Rejected<>(AppendError.NOT_LEADER, message)),
                                message ->
                                        Collections.nCopies(
                                                ended.size(), new Result.Unknown<>(message)));
        try {
            for (int i = 0; i < ended.size(); i++) {
                ended.get(i).done.accept(outcomes.get(i));
            }
        } finally {
            sendNext(queue);
        }
    }

    /// One attempt to send a batch in chunks. A new leader lacks the earlier chunks, so a leader
    /// change needs another attempt.
    private final class Upload {
        private final long id = random.nextLong();
        private final PartitionQueue queue;
        private final Pending pending;
        private final int attempt;

        Upload(PartitionQueue queue, Pending pending, int attempt) {
            this.queue = queue;
            this.pending = pending;
            this.attempt = attempt;
        }

        void sendFrom(int position) {
            int end = Math.min(pending.batch.length, position + REQUEST_BYTES);
            leaders.call(
                    queue.raftGroup,
                    PartitionRpcs.APPEND_CHUNK,
                    new AppendChunk(
                            queue.partition,
                            id,
                            position,
                            end == pending.batch.length,
                            Arrays.copyOfRange(pending.batch, position, end)),
                    result -> onChunkResult(end, result));
        }

        private void onChunkResult(int end, Result<List<AppendReply>> result) {
            if (result instanceof Result.Applied(var outcomes)) {
                if (outcomes.isEmpty()) {
                    sendFrom(end);
                    return;
                }
                if (outcomes.getFirst() instanceof AppendReply.Rejected rejected
                        && rejected.reason() == AppendError.NOT_LEADER
                        && attempt < MAX_UPLOAD_ATTEMPTS) {
                    new Upload(queue, pending, attempt + 1).sendFrom(0);
                    return;
                }
            }
            onResult(queue, List.of(pending), result);
        }
    }
}
