package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.AbortedTransactionEntry;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Finds the timestamp of the first unread batch in the index of a partition's leader. Thread-safe.
///
/// @param workers may read from disk
record UnreadTimeLookup(
        Supplier<TopicsView> topics,
        PartitionGroupLookup partitions,
        LeaderCalls leaders,
        Executor workers) {

    /// The timestamp of a position after which there is nothing to read.
    static final long NOTHING_UNREAD = Long.MAX_VALUE;

    /// Bounds the time for which a call occupies a reader thread.
    private static final int MAX_POSITIONS_PER_CALL = 500;

    /// The size of every batch that is a transaction marker.
    private static final int MARKER_BYTES = 78;

    private static final int MAX_SKIPPED_BATCHES = 100;

    @Encoded
    record Position(long partition, long offset) {}

    private static final RpcMethod<List<Position>, List<Long>> TIMES =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_UNREAD_TIMES,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Position.class).list(),
                    FieldCodec.LONG.list());

    void serve() {
        leaders.serve(
                TIMES,
                (led, positions, done) ->
                        workers.execute(() -> done.accept(timestamps(led.id(), positions))));
    }

    /// Returns Unix milliseconds by position. A timestamp that is unknown is missing or negative.
    CompletableFuture<Map<Position, Long>> find(Set<Position> positions) {
        Map<Position, Long> found = new ConcurrentHashMap<>();
        Map<Integer, List<Position>> byRaftGroup = new TreeMap<>();
        for (Position position : positions) {
            TopicView topic = topics.get().topicOf(position.partition);
            if (topic != null) {
                int group = topic.raftGroups().get(TopicView.indexOf(position.partition));
                byRaftGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(position);
            }
        }
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        byRaftGroup.forEach(
                (group, all) -> {
                    for (int from = 0; from < all.size(); from += MAX_POSITIONS_PER_CALL) {
                        int to = Math.min(all.size(), from + MAX_POSITIONS_PER_CALL);
                        calls.add(call(group, all.subList(from, to), found));
                    }
                });
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .thenApply(_ -> found);
    }

    private CompletableFuture<Void> call(
            int group, List<Position> positions, Map<Position, Long> found) {
        CompletableFuture<Result<List<Long>>> response = new CompletableFuture<>();
        leaders.callIdempotent(group, TIMES, positions, response::complete);
        return response.thenAccept(
                result -> {
                    List<Long> times = result.orElse(List.of());
                    for (int i = 0; i < times.size(); i++) {
                        found.put(positions.get(i), times.get(i));
                    }
                });
    }

    private Result<List<Long>> timestamps(int groupId, List<Position> positions) {
        PartitionRaftGroup group = partitions.groups().get(groupId);
        return group == null
                ? LeaderCalls.notLeader(groupId)
                : new Result.Applied<>(
                        positions.stream().map(each -> timestamp(group, each)).toList());
    }

    /// Skips transaction markers and aborted batches: a consumer that has read everything may commit
    /// before them. Never reads the object store, so an evicted batch is skipped if it may be either.
    private static long timestamp(PartitionRaftGroup group, Position position) {
        try {
            PartitionView view = group.machine().partition(position.partition);
            if (view == null) {
                return GroupLag.UNKNOWN;
            }
            long offset = Math.max(view.start(), position.offset);
            boolean hasSkippedEvicted = false;
            for (int skipped = 0; ; skipped++) {
                List<BatchLocation> batches = view.batches(offset, view.end(), 0);
                if (batches.isEmpty()) {
                    return hasSkippedEvicted ? GroupLag.UNKNOWN : NOTHING_UNREAD;
                }
                BatchLocation batch = batches.getFirst();
                offset = batch.lastOffset() + 1;
                List<AbortedTransactionEntry> aborted =
                        view.abortedBetween(batch.baseOffset(), offset);
                if (skipped == MAX_SKIPPED_BATCHES
                        || (batch.bytes() != MARKER_BYTES && aborted.isEmpty())) {
                    return batch.maxTimestampMs();
                }
                if (batch.address() < group.machine().tier().localFrom(view.id())) {
                    hasSkippedEvicted = true;
                } else if (!isMarkerOrAborted(group, batch, aborted)) {
                    return batch.maxTimestampMs();
                }
            }
        } catch (IOException | RuntimeException deletedMeanwhile) {
            return GroupLag.UNKNOWN;
        }
    }

    private static boolean isMarkerOrAborted(
            PartitionRaftGroup group, BatchLocation batch, List<AbortedTransactionEntry> aborted)
            throws IOException {
        BatchHeader header =
                BatchHeader.read(group.group().payloads().read(batch.address(), BatchHeader.BYTES));
        return header.isControl()
                || aborted.stream().anyMatch(each -> each.producerId() == header.producerId());
    }
}
