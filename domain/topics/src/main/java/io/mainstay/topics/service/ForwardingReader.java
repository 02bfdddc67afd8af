package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.TopicStore.ReadRequest;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.search.TimestampSearch;
import io.mainstay.topics.service.PartitionRpcs.RecordsRequest;
import io.mainstay.topics.service.PartitionRpcs.RecordsResponse;
import io.mainstay.topics.service.PartitionRpcs.TimeRequest;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Reads and searches a partition at any node: in the local replica if that is a voter, otherwise
/// at the leader. Also serves such requests of other nodes. Thread-safe.
///
/// @param workers copy records, which must not happen on the apply thread
/// @param searches creates the timestamp search of a partition id
record ForwardingReader(
        Supplier<TopicsView> topics,
        PartitionGroupLookup partitions,
        PartitionReader reader,
        PartitionWatchers watches,
        DelayScheduler delays,
        LeaderCalls leaders,
        Executor workers,
        BiFunction<PartitionRaftGroup, Long, TimestampSearch> searches) {
    /// Keeps a response of small batches within one RPC.
    private static final int MAX_REMOTE_BYTES = 512 << 10;

    private record ReceivedRecords(ByteBuffer batches, long nextOffset) implements StoredRecords {
        @Override
        public int bytes() {
            return batches.remaining();
        }

        @Override
        public List<ByteBuffer> parts() {
            return List.of(batches.duplicate());
        }
    }

    /// Registers the handlers for the requests of other nodes.
    void serve() {
        leaders.serve(PartitionRpcs.READ, this::onRead);
        leaders.serve(PartitionRpcs.OFFSET_FOR_TIME, this::onSearch);
    }

    /// See [TopicStore#readOrForward].
    void read(ReadRequest read, long maxWaitMs, Consumer<ReadOutcome> done) {
        TopicView topic = read.topic();
        long waitMs = Math.min(maxWaitMs, PartitionRpcs.MAX_WAIT_MS);
        PartitionRaftGroup group = partitions.servingGroup(topic, read.partition());
        if (!topic.hasPartition(read.partition())) {
            done.accept(new ReadOutcome.NoPartition());
        } else if (group != null) {
            awaitAndRead(group, read, waitMs, done);
        } else if (read.localOnly()) {
            done.accept(new ReadOutcome.NotLeader());
        } else {
            leaders.callIdempotent(
                    topic.raftGroups().get(read.partition()),
                    PartitionRpcs.READ,
                    new RecordsRequest(
                            idOf(read),
                            read.offset(),
                            Math.min(read.maxBytes(), MAX_REMOTE_BYTES),
                            read.committedOnly(),
                            waitMs),
                    result ->
                            done.accept(
                                    result.map(ForwardingReader::outcomeOf)
                                            .orElse(new ReadOutcome.NotLeader())));
        }
    }

    private static long idOf(ReadRequest read) {
        return read.topic().partitionId(read.partition());
    }

    private void awaitAndRead(
            PartitionRaftGroup group, ReadRequest read, long waitMs, Consumer<ReadOutcome> done) {
        if (waitMs <= 0 || endsWait(group, read)) {
            readNow(group, read, done);
            return;
        }
        CompletableFuture<Void> ready = delays.after(waitMs);
        Runnable check =
                () -> {
                    if (endsWait(group, read)) {
                        ready.complete(null);
                    }
                };
        PartitionWatchers.Registration watch = watches.add(List.of(idOf(read)), check);
        check.run();
        var _ =
                ready.thenRunAsync(
                        () -> {
                            watch.close();
                            readNow(group, read, done);
                        },
                        workers);
    }

    private boolean endsWait(PartitionRaftGroup group, ReadRequest read) {
        PartitionView view = group.machine().partition(idOf(read));
        return !group.isServing()
                || (view == null
                        ? topics.get().isDeleted(idOf(read))
                        : read.offset() < (read.committedOnly() ? view.stableEnd() : view.end()));
    }

    private void readNow(PartitionRaftGroup group, ReadRequest read, Consumer<ReadOutcome> done) {
        PartitionView view = group.machine().partition(idOf(read));
        if (!group.isServing()) {
            done.accept(new ReadOutcome.NotLeader());
        } else if (view != null && read.offset() <= view.end()) {
            reader.read(group, read, done);
        } else {
            // This replica may lag behind the one that served the previous read.
            group.group()
                    .awaitReadable(
                            () -> workers.execute(() -> reader.read(group, read, done)),
                            _ -> done.accept(new ReadOutcome.NotLeader()));
        }
    }

    private void onRead(
            RaftGroup led, RecordsRequest request, Consumer<Result<RecordsResponse>> done) {
        TopicView topic = topics.get().topicOf(request.partition());
        PartitionRaftGroup group = partitions.groups().get(led.id());
        if (topic == null || group == null) {
            done.accept(
                    topics.get().isDeleted(request.partition())
                            ? new Result.Applied<>(new RecordsResponse.Deleted())
                            : LeaderCalls.notLeader(led.id()));
            return;
        }
        awaitAndRead(
                group,
                new ReadRequest(
                        topic,
                        TopicView.indexOf(request.partition()),
                        request.offset(),
                        request.maxBytes(),
                        request.committedOnly()),
                request.maxWaitMs(),
                outcome -> {
                    RecordsResponse response = responseOf(outcome);
                    done.accept(
                            response == null
                                    ? LeaderCalls.notLeader(led.id())
                                    : new Result.Applied<>(response));
                });
    }

    /// Returns `null` if the caller should retry.
    private static @Nullable RecordsResponse responseOf(ReadOutcome outcome) {
        try {
            return switch (outcome) {
                case ReadOutcome.Found(var offsets, var records, var aborted) ->
                        new RecordsResponse.Batches(
                                offsets, records.copy().array(), records.nextOffset(), aborted);
                case ReadOutcome.OutOfRange(var offsets) -> new RecordsResponse.OutOfRange(offsets);
                case ReadOutcome.NoPartition() -> new RecordsResponse.Deleted();
                case ReadOutcome.Corrupt(String message) -> new RecordsResponse.Unreadable(message);
                case ReadOutcome.NotLeader _, ReadOutcome.Unavailable _ -> null;
            };
        } catch (UncheckedIOException deletedMeanwhile) {
            return null;
        }
    }

    private static ReadOutcome outcomeOf(RecordsResponse response) {
        return switch (response) {
            case RecordsResponse.Batches(var offsets, byte[] bytes, long next, var aborted) ->
                    new ReadOutcome.Found(
                            offsets, new ReceivedRecords(ByteBuffer.wrap(bytes), next), aborted);
            case RecordsResponse.OutOfRange(var offsets) -> new ReadOutcome.OutOfRange(offsets);
            case RecordsResponse.Deleted() -> new ReadOutcome.NoPartition();
            case RecordsResponse.Unreadable(String message) -> new ReadOutcome.Corrupt(message);
        };
    }

    /// See [TopicStore#offsetForTime].
    CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs) {
        TimeRequest request = new TimeRequest(topic.partitionId(partition), timeMs);
        PartitionRaftGroup group = partitions.servingGroup(topic, partition);
        if (group != null) {
            return search(group, request);
        }
        CompletableFuture<Result<List<TimedOffset>>> response = new CompletableFuture<>();
        leaders.callIdempotent(
                topic.raftGroups().get(partition),
                PartitionRpcs.OFFSET_FOR_TIME,
                request,
                response::complete);
        return response.thenApply(
                result ->
                        result.orElse(ForwardingReader::fail, ForwardingReader::fail).stream()
                                .findFirst());
    }

    private static <T> T fail(String message) {
        throw new UncheckedIOException(new IOException(message));
    }

    private CompletableFuture<Optional<TimedOffset>> search(
            PartitionRaftGroup group, TimeRequest request) {
        return TransactionStateStore.awaitCaughtUp(group.group())
                .thenCompose(
                        isCurrent ->
                                isCurrent
                                        ? searches.apply(group, request.partition())
                                                .first(request.timeMs())
                                        : fail("The partition has no leader"));
    }

    private void onSearch(
            RaftGroup led, TimeRequest request, Consumer<Result<List<TimedOffset>>> done) {
        PartitionRaftGroup group = partitions.groups().get(led.id());
        if (group == null) {
            done.accept(LeaderCalls.notLeader(led.id()));
            return;
        }
        var _ =
                search(group, request)
                        .whenComplete(
                                (found, failure) -> {
                                    if (failure == null) {
                                        done.accept(new Result.Applied<>(found.stream().toList()));
                                    } else if (group.isLeader()) {
                                        done.accept(
                                                new Result.Rejected<>(
                                                        ProposalOutcome.Reason.UNAVAILABLE,
                                                        failure.toString()));
                                    } else {
                                        done.accept(LeaderCalls.notLeader(led.id()));
                                    }
                                });
    }
}
