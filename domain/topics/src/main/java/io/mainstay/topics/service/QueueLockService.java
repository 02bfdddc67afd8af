package io.mainstay.topics.service;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.QueueLocks;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.QueueLockCommand;
import io.mainstay.topics.state.QueueLocksMachine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Implements [QueueLocks] with one command for each raft group. Thread-safe.
final class QueueLockService implements QueueLocks {
    @Encoded
    record HoldersRequest(String group, List<Long> partitions, long timeMs) {}

    static final Codec<List<Long>> GRANTED = FieldCodec.LONG.list();

    static final Query<QueueLocksMachine, HoldersRequest, Map<Long, String>> HOLDERS =
            new Query<>(
                    MachineId.QUEUE_LOCKS,
                    1,
                    FieldCodec.of(HoldersRequest.class),
                    FieldCodec.TEXT.by(FieldCodec.LONG),
                    (machine, request) ->
                            machine.holders(request.group, request.partitions, request.timeMs));

    private final ReplicatedService<QueueLocksMachine, List<Long>> locks;
    private final Supplier<TopicsView> topics;
    private final ClusterClock clock;
    private final long source;
    private final AtomicLong requests = new AtomicLong();

    QueueLockService(
            Platform platform,
            ClusterClock clock,
            ReplicatedService<QueueLocksMachine, List<Long>> locks,
            Supplier<TopicsView> topics) {
        this.locks = locks;
        this.topics = topics;
        this.clock = clock;
        this.source = platform.random().nextLong();
    }

    @Override
    public CompletableFuture<Set<Long>> lock(
            String group, String client, Collection<Long> partitions, long leaseMs) {
        return write(false, group, client, partitions, leaseMs);
    }

    @Override
    public CompletableFuture<Void> unlock(
            String group, String client, Collection<Long> partitions, long graceMs) {
        return write(true, group, client, partitions, graceMs).thenRun(() -> {});
    }

    /// Frees the leases of raft groups in which all have ended. Only a command can remove them.
    void purgeExpired() {
        for (Replica<QueueLocksMachine, List<Long>> replica : locks.locals()) {
            if (replica.isLeader()
                    && replica.machine().hasOnlyExpiredLeases(replica.group().timeMs())) {
                var nothing =
                        new QueueLockCommand(true, "", "", List.of(), source, 0, 0, clock.read());
                locks.write(
                        replica.id(),
                        EncodedCommand.of(QueueLockCommand.CODEC, nothing, true),
                        _ -> {});
            }
        }
    }

    private CompletableFuture<Set<Long>> write(
            boolean unlock,
            String group,
            String client,
            Collection<Long> partitions,
            long remainingMs) {
        if (group.length() > MAX_NAME_LENGTH || client.length() > MAX_NAME_LENGTH) {
            return CompletableFuture.completedFuture(Set.of());
        }
        long request = requests.incrementAndGet();
        Set<Long> granted = new ConcurrentSkipListSet<>();
        return inEachGroup(
                        partitions,
                        (raftGroup, ids) -> {
                            var command =
                                    new QueueLockCommand(
                                            unlock,
                                            group,
                                            client,
                                            ids,
                                            source,
                                            request,
                                            remainingMs,
                                            clock.read());
                            CompletableFuture<List<Long>> reply = new CompletableFuture<>();
                            // Consumers need their locks to drain a full disk.
                            locks.write(
                                    raftGroup,
                                    EncodedCommand.of(QueueLockCommand.CODEC, command, true),
                                    result -> reply.complete(result.orElse(List.of())));
                            return reply.thenAccept(granted::addAll);
                        })
                .thenApply(_ -> granted);
    }

    @Override
    public CompletableFuture<Map<Long, String>> holders(String group, Collection<Long> partitions) {
        Map<Long, String> holders = new ConcurrentSkipListMap<>();
        ClockReading reading = clock.read();
        long nowMs = reading.reachedMs(reading.localMs());
        return inEachGroup(
                        partitions,
                        (raftGroup, ids) ->
                                locks.read(
                                                raftGroup,
                                                HOLDERS,
                                                new HoldersRequest(group, ids, nowMs))
                                        .thenAccept(holders::putAll))
                .thenApply(_ -> holders);
    }

    private CompletableFuture<Void> inEachGroup(
            Collection<Long> partitions,
            BiFunction<Integer, List<Long>, CompletableFuture<Void>> action) {
        Map<Integer, List<Long>> byGroup = new TreeMap<>();
        for (long id : new TreeSet<>(partitions)) {
            TopicView topic = topics.get().topicOf(id);
            if (topic != null) {
                byGroup.computeIfAbsent(
                                topic.raftGroups().get(TopicView.indexOf(id)),
                                _ -> new ArrayList<>())
                        .add(id);
            }
        }
        return CompletableFuture.allOf(
                byGroup.entrySet().stream()
                        .map(each -> action.apply(each.getKey(), each.getValue()))
                        .toArray(CompletableFuture[]::new));
    }
}
