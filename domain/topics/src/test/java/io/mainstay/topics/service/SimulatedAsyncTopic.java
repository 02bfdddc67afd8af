package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// The clients of an asynchronous topic, and of a synced one in the same raft groups. They outlive the
/// nodes, and remember nothing but offsets and sequence numbers.
///
/// - No offset is acknowledged for two batches, and no batch is stored twice.
/// - An idempotent producer gets no fatal error, and its last batch is stored.
/// - A consumer's position is never beyond the log end, and it gets every batch that survives.
/// - The synced topic loses nothing.
final class SimulatedAsyncTopic extends SimulatedTopics {

    private static final String SYNCED_TOPIC = "audit";

    /// One in each raft group.
    private static final int SYNCED_PARTITIONS = 3;

    /// A burst of these exceeds a reservation between two periodic syncs.
    private static final int LARGE_BATCH_RECORDS = 1_500;

    private static final Set<AppendError> RETRIABLE =
            Set.of(
                    AppendError.BUSY,
                    AppendError.NOT_LEADER,
                    AppendError.NO_PARTITION,
                    AppendError.NOT_FIRST_BATCH);

    /// Changes the behaviour of a state machine.
    interface Bug {
        default <C, R> StateMachine<C, R> plant(StateMachine<C, R> real) {
            return real;
        }
    }

    /// Totals over all seeds.
    static final class Counts {
        int acknowledged;

        /// Positive if an acknowledged batch is not in the log in the end.
        int lost;
    }

    private final Counts counts;
    private final Bug bug;
    private final List<Partition> partitions = new ArrayList<>();
    private SimulatedCluster cluster;
    private int activeProducers;

    /// Identifies the next batch, as the timestamp of its records.
    private long nextBatchId = 1;

    SimulatedAsyncTopic(Counts counts, Bug bug) {
        this.counts = counts;
        this.bug = bug;
        partitions.add(new Partition(SimulatedCluster.TOPIC, 0));
        for (int i = 0; i < SYNCED_PARTITIONS; i++) {
            partitions.add(new Partition(SYNCED_TOPIC, i));
        }
    }

    @Override
    protected Map<String, String> topicSettings() {
        return Map.of("flush.mode", "async");
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        if (!GroupKind.META.has(group) || random.nextBoolean()) {
            return super.command(group, number, random);
        }
        var create = new TopicChange.Create(SYNCED_TOPIC, SYNCED_PARTITIONS, Map.of());
        return new Command(
                MachineId.TOPICS,
                FormatLevel.V0_3,
                TopicMetadataCommand.CODEC.encode(
                        new TopicMetadataCommand.Change(new UUID(8, 8), create)));
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        return super.machines(host, group).stream().<StateMachine<?, ?>>map(bug::plant).toList();
    }

    @Override
    public void onNodeStarted(SimHost host) {
        super.onNodeStarted(host);
        if (cluster == null) {
            cluster = new SimulatedCluster(host);
            partitions.forEach(partition -> new Producer(partition, 0, 600).start());
            new Producer(partitions.getFirst(), 1, 10).start();
            new Producer(partitions.getFirst(), 2, 10).start();
        }
        cluster.brokers.put(host.node(), brokerOf(host));
        host.every(5 * MS, () -> partitions.forEach(partition -> partition.consume(host)));
    }

    @Override
    public boolean isSettled() {
        return activeProducers == 0 && partitions.stream().allMatch(Partition::verify);
    }

    @Override
    public String describePendingWork() {
        return activeProducers + " producers are stalled";
    }

    /// An idempotent producer with one batch in flight.
    private final class Producer {
        final Partition partition;
        final long id;
        final int maxPauseMs;
        int sequence;
        int burstBatches;

        Producer(Partition partition, long id, int maxPauseMs) {
            this.partition = partition;
            this.id = id;
            this.maxPauseMs = maxPauseMs;
        }

        void start() {
            activeProducers++;
            cluster.later(100 * MS, this::sendNext);
        }

        void sendNext() {
            if (id == 1 && cluster.random().nextInt(15) == 0) {
                burstBatches = 10;
            }
            var records = new SimpleRecord[burstBatches-- > 0 ? LARGE_BATCH_RECORDS : 2];
            Arrays.fill(records, new SimpleRecord(nextBatchId++, new byte[0]));
            send(records, isHealed());
        }

        void send(SimpleRecord[] records, boolean isLast) {
            ByteBuffer batch =
                    MemoryRecords.withIdempotentRecords(
                                    Compression.NONE, id, (short) 0, sequence, records)
                            .buffer();
            cluster.<Result<AppendedBatch>>send(
                    broker -> {
                        var outcome = new CompletableFuture<Result<AppendedBatch>>();
                        if (broker.topics.view().topic(partition.topic)
                                instanceof TopicView topic) {
                            broker.topicStore.append(
                                    topic, partition.index, batch, null, true, outcome::complete);
                        }
                        return outcome;
                    },
                    outcome -> {
                        switch (outcome) {
                            case Result.Applied(AppendedBatch.Stored stored) ->
                                    onAcknowledged(stored.baseOffset(), records, isLast);
                            case Result.Applied(AppendedBatch.Duplicate duplicate) ->
                                    onAcknowledged(duplicate.baseOffset(), records, isLast);
                            case null, default -> {
                                SimHost.require(
                                        !(outcome
                                                        instanceof
                                                        Result.Rejected<AppendedBatch> rejected)
                                                || RETRIABLE.contains(
                                                        AppendError.of(rejected.reason())),
                                        "producer %d has failed: %s",
                                        id,
                                        outcome);
                                send(records, isLast);
                            }
                        }
                    });
        }

        void onAcknowledged(long offset, SimpleRecord[] records, boolean isLast) {
            partition.onAcknowledged(offset, records.length, records[0].timestamp());
            counts.acknowledged++;
            sequence += records.length;
            if (isLast) {
                activeProducers--;
            } else {
                cluster.later(
                        burstBatches > 0 ? 0 : cluster.random().nextLong(maxPauseMs * MS),
                        this::sendNext);
            }
        }
    }

    /// What the clients know about a partition.
    private final class Partition {
        private record Acknowledged(long endOffset, long batchId) {}

        final String topic;
        final int index;
        final TreeMap<Long, Acknowledged> acknowledged = new TreeMap<>();
        final Set<Long> consumed = new HashSet<>();
        long position;
        int latestTerm;

        Partition(String topic, int index) {
            this.topic = topic;
            this.index = index;
        }

        void onAcknowledged(long offset, int records, long batchId) {
            var below = acknowledged.lowerEntry(offset + records);
            SimHost.require(
                    below == null || below.getValue().endOffset <= offset,
                    "offset %d is used twice",
                    offset);
            acknowledged.put(offset, new Acknowledged(offset + records, batchId));
        }

        void consume(SimHost host) {
            if (read(host, position) instanceof Log log) {
                SimHost.require(
                        position <= log.end,
                        "position %d is beyond the log end %d",
                        position,
                        log.end);
                consumed.addAll(log.batchIds.values());
                position = log.end;
            }
        }

        /// Returns false until the consumer has reached the log end.
        boolean verify() {
            for (SimulatedBroker broker : cluster.brokers.values()) {
                if (read(broker.host, position) instanceof Log tail && tail.end == position) {
                    Map<Long, Long> stored = read(broker.host, 0).batchIds;
                    SimHost.require(
                            consumed.containsAll(stored.values()),
                            "the consumer has skipped a batch");
                    SimHost.require(
                            Set.copyOf(stored.values()).size() == stored.size(),
                            "a batch is stored twice");
                    Map<Long, Acknowledged> missing = new TreeMap<>(acknowledged);
                    missing.entrySet()
                            .removeIf(
                                    each ->
                                            stored.getOrDefault(each.getKey(), 0L)
                                                    == each.getValue().batchId);
                    counts.lost += missing.size();
                    SimHost.require(
                            missing.isEmpty() || !topic.equals(SYNCED_TOPIC),
                            "the synced topic has lost %s",
                            missing);
                    return true;
                }
            }
            return false;
        }

        /// @param batchIds by base offset
        private record Log(long end, Map<Long, Long> batchIds) {}

        /// Returns `null` unless the node is the leader of the latest term.
        private @Nullable Log read(SimHost host, long from) {
            SimulatedBroker broker = brokerOf(host);
            if (!host.isAlive()
                    || !(broker.topics.view().topic(topic) instanceof TopicView known)
                    || !(broker.topicStore.ledGroup(known, index)
                            instanceof PartitionRaftGroup group)
                    || host.leadingTerm(group.group().id()) < latestTerm
                    || !(group.machine().partition(known.partitionId(index))
                            instanceof PartitionView view)) {
                return null;
            }
            latestTerm = host.leadingTerm(group.group().id());
            Map<Long, Long> batchIds = new TreeMap<>();
            try {
                for (List<BatchLocation> next = view.batches(from, view.end(), 1);
                        !next.isEmpty();
                        next = view.batches(next.getFirst().lastOffset() + 1, view.end(), 1)) {
                    BatchLocation at = next.getFirst();
                    ByteBuffer batch = group.payloads(view.id()).read(at.address(), at.bytes());
                    batchIds.put(at.baseOffset(), BatchHeader.read(batch).maxTimestampMs());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Log(view.end(), batchIds);
        }
    }
}
