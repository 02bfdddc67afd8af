package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.pop.state.CursorView;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.ConditionalOffsets;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads and writes cursors at any node, and ties each to its group's committed offset.
///
/// The committed offset is the authority. Its metadata names the epoch of the cursor that may advance it. A reset, or a commit of another protocol, replaces the metadata and so invalidates the cursor.
///
/// @param offsets by namespace
record CursorStore(
        ReplicatedService<PopMachine, PopReply> service,
        Function<String, ConditionalOffsets> offsets,
        Clock clock,
        ClusterClock clusterClock,
        RandomGenerator random) {
    private static final Pattern METADATA = Pattern.compile("pop:(\\d{1,18})");

    static CommittedOffset committed(long offset, long epoch) {
        return new CommittedOffset(offset, "pop:" + epoch);
    }

    /// Returns 0 if the offset belongs to no cursor.
    static long epochOf(CommittedOffset committed) {
        Matcher metadata = METADATA.matcher(committed.metadata());
        return metadata.matches() ? Long.parseLong(metadata.group(1)) : 0;
    }

    /// Returns monotonic time.
    long nowMs() {
        return clock.nanoTime() / 1_000_000;
    }

    CompletableFuture<CursorView> view(GroupQueue queue, int topic, List<Long> otherFilters) {
        ClockReading reading = clusterClock.read();
        var replica = service.serving(queue.raftGroup());
        // The reading's local time follows the slowest clock, however wrong that is.
        long timeMs =
                reading.reachedMs(replica == null ? clock.wallMs() : replica.group().timeMs());
        CompletableFuture<CursorView> view = new CompletableFuture<>();
        service.read(
                queue.raftGroup(),
                PopMachine.VIEW,
                new CursorView.Request(queue.key(), topic, otherFilters, timeMs),
                result -> complete(view, result));
        return view;
    }

    /// Works on a full disk too, so that consumers can drain a backlog.
    CompletableFuture<PopReply> write(int raftGroup, PopCommand command) {
        CompletableFuture<PopReply> reply = new CompletableFuture<>();
        service.write(
                raftGroup,
                EncodedCommand.of(PopCommand.CODEC, command, true),
                result -> complete(reply, result));
        return reply;
    }

    CompletableFuture<PopReply.Status> settle(
            GroupQueue queue,
            long receipt,
            Settlement settlement,
            long invisibleMs,
            List<Long> messages) {
        return write(
                        queue.raftGroup(),
                        new PopCommand.Settle(
                                queue.key(),
                                receipt,
                                settlement,
                                invisibleMs,
                                clusterClock.read(),
                                messages))
                .thenApply(PopReply::status);
    }

    CompletableFuture<CommittedOffset> fetch(GroupQueue queue) {
        long partition = queue.key().partition();
        return fetch(queue.topic().namespace(), queue.group(), List.of(partition))
                .thenApply(found -> found.getOrDefault(partition, CommittedOffset.NONE));
    }

    CompletableFuture<Map<Long, CommittedOffset>> fetch(
            String namespace, String group, List<Long> partitions) {
        return offsets.apply(namespace)
                .fetch(group, partitions)
                .exceptionallyCompose(CursorStore::unavailable);
    }

    CompletableFuture<Boolean> commit(
            GroupQueue queue, CommittedOffset expected, CommittedOffset next) {
        return offsets.apply(queue.topic().namespace())
                .compareAndSet(queue.group(), queue.key().partition(), expected, next)
                .exceptionallyCompose(CursorStore::unavailable);
    }

    /// Makes the cursor start at the committed offset, unless that offset is the cursor's own.
    ///
    /// The cursor is read first. A later seek of another node then fails this one, which could have an older offset.
    ///
    /// @return false after a conflict with another node
    CompletableFuture<Boolean> align(GroupQueue queue, PopGroup group) {
        return view(queue, 0, List.of())
                .thenCompose(
                        cursor ->
                                fetch(queue)
                                        .thenCompose(
                                                found ->
                                                        epochOf(found) == 0
                                                                ? claim(queue, group, cursor, found)
                                                                : seek(queue, cursor, found)));
    }

    private CompletableFuture<Boolean> claim(
            GroupQueue queue, PopGroup group, CursorView cursor, CommittedOffset found) {
        CompletableFuture<Long> start =
                found.offset() < 0
                        ? group.initialOffset(queue.topic(), queue.index())
                        : completedFuture(found.offset());
        return start.thenCompose(
                offset -> {
                    CommittedOffset claimed = committed(offset, random.nextLong(1, 1L << 56));
                    return commit(queue, found, claimed)
                            .thenCompose(
                                    isSet ->
                                            isSet
                                                    ? seek(queue, cursor, claimed)
                                                    : completedFuture(false));
                });
    }

    private CompletableFuture<Boolean> seek(
            GroupQueue queue, CursorView cursor, CommittedOffset target) {
        if (cursor.epoch() == epochOf(target)) {
            return completedFuture(true);
        }
        return write(
                        queue.raftGroup(),
                        new PopCommand.Seek(
                                queue.key(), cursor.epoch(), epochOf(target), target.offset()))
                .thenApply(
                        reply -> {
                            if (reply.status() == PopReply.Status.FULL) {
                                throw BrokerException.unavailable(
                                        "The queue's raft group has reached its limit of %d pop cursors"
                                                .formatted(PopMachine.MAX_CURSORS));
                            }
                            return reply.status() == PopReply.Status.DONE;
                        });
    }

    private static <T> CompletableFuture<T> unavailable(Throwable failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return CompletableFuture.failedFuture(
                BrokerException.unavailable(
                        "Cannot access the group's offsets: " + cause.getMessage()));
    }

    private static <T> void complete(CompletableFuture<T> future, Result<T> result) {
        switch (result) {
            case Result.Applied<T>(T value) -> future.complete(value);
            case Result.Rejected<T>(var _, String message) ->
                    future.completeExceptionally(BrokerException.unavailable(message));
            case Result.Unknown<T>(String message) ->
                    future.completeExceptionally(
                            new BrokerException(BrokerException.Reason.UNKNOWN, message));
        }
    }
}
