package io.mainstay.topics.coordinator;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.state.ConsumerGroupsMachine;
import io.mainstay.topics.state.ConsumerGroupsMachine.TableContents;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader.LoadSummary;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Loads and unloads Kafka's coordinator for one partition of `__consumer_offsets`.
///
/// ```
/// follower ──elected──▶ loading ──table replayed──▶ active ──write failed──▶ loading
/// ```
/// Kafka's runtime assumes that it is the log's only writer, and that one load ends before the next
/// one begins. Three rules ensure that:
///
/// - A load reads the table only after the last proposal of the previous load has its outcome.
/// - Only the latest load completes. The runtime would let any load activate the current
///   coordinator, which may still be empty.
/// - A write is acknowledged by the outcome of its own proposal, never by the table's end offset.
///
/// Confined to the event thread, unless a method says otherwise.
final class GroupCoordinatorPartition implements CoordinatorWriteQueue.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinatorPartition.class);

    /// After a write is rejected for a full disk, further writes fail fast for this long, because a
    /// reload is expensive.
    private static final long DISK_FULL_BACKOFF_MS = 2_000;

    /// Dependencies shared by all partitions.
    ///
    /// @param background replays tables; a million records take seconds
    /// @param afterBackoff runs a task on the event thread after a short delay
    record Context(
            Executor events,
            Executor background,
            Executor afterBackoff,
            Time time,
            Supplier<GroupCoordinator> coordinator) {}

    /// This node's leadership of the partition's raft group.
    ///
    /// @param table the id of the partition's table in `machine`
    /// @param mirrorPartition the id of the topic partition that mirrors the records
    record Leadership(
            RaftGroup group,
            ConsumerGroupsMachine machine,
            int term,
            int table,
            long mirrorPartition) {}

    private final TopicPartition partition;
    private final Context context;
    private final BooleanSupplier mirrorIsEmpty;
    private final Consumer<Producer> onPending;
    private final TransactionGuards guards = new TransactionGuards();
    private @Nullable Leadership leadership;
    private @Nullable CompletableFuture<LoadSummary> load;
    private @Nullable CoordinatorWriteQueue writes;
    private PartitionWriter.@Nullable Listener listener;
    private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);
    private final AtomicInteger reserveUsers = new AtomicInteger();
    private boolean diskFull;
    private long diskFullAtMs;

    /// @param mirrorIsEmpty whether the topic partition has never had a record; called on the apply
    ///     thread
    /// @param onPending called after a load for each producer that has offsets in an open
    ///     transaction
    GroupCoordinatorPartition(
            int index,
            Context context,
            BooleanSupplier mirrorIsEmpty,
            Consumer<Producer> onPending) {
        this.onPending = onPending;
        this.partition = new TopicPartition(ConsumerGroupCoordinator.TOPIC, index);
        this.context = context;
        this.mirrorIsEmpty = mirrorIsEmpty;
    }

    TransactionGuards guards() {
        return guards;
    }

    void listener(PartitionWriter.@Nullable Listener registered) {
        listener = registered;
    }

    /// @param newLeadership `null` if this node does not lead the partition
    void onLeadership(@Nullable Leadership newLeadership) {
        if (!Objects.equals(leadership, newLeadership)) {
            reload(newLeadership);
        }
    }

    private void reload(@Nullable Leadership newLeadership) {
        invalidate();
        if (leadership != null) {
            context.coordinator.get().onResignation(partition.partition(), OptionalInt.empty());
        }
        leadership = newLeadership;
        if (newLeadership != null) {
            context.coordinator.get().onElection(partition.partition(), newLeadership.term);
        }
    }

    private void invalidate() {
        load = null;
        guards.invalidateAll();
        if (writes != null) {
            drained = writes.close();
            writes = null;
        }
    }

    /// Called by the runtime. The result never completes if a later load or a resignation follows.
    CompletableFuture<LoadSummary> load(CoordinatorPlayback<CoordinatorRecord> playback) {
        invalidate();
        CompletableFuture<LoadSummary> thisLoad = new CompletableFuture<>();
        Leadership loadLeadership = leadership;
        if (loadLeadership != null) {
            load = thisLoad;
            // A raft group that drops the task is fenced or stopping, and will report its lost
            // leadership.
            var unused =
                    drained.thenRun(
                            () ->
                                    loadLeadership.group.execute(
                                            () -> read(loadLeadership, thisLoad, playback),
                                            () -> {}));
        }
        return thisLoad;
    }

    /// Apply thread.
    private void read(
            Leadership loadLeadership,
            CompletableFuture<LoadSummary> thisLoad,
            CoordinatorPlayback<CoordinatorRecord> playback) {
        long begin = context.time.milliseconds();
        TableContents table = loadLeadership.machine.load(loadLeadership.table);
        boolean backfills = mirrorIsEmpty.getAsBoolean();
        context.background.execute(
                () -> {
                    try {
                        long bytes = CoordinatorRecordConverter.replay(table, playback);
                        List<MemoryRecords> mirrorBatches =
                                backfills
                                        ? CoordinatorRecordConverter.batches(table, begin)
                                        : List.of();
                        LoadSummary summary =
                                new LoadSummary(
                                        begin,
                                        context.time.milliseconds(),
                                        0,
                                        table.records().size(),
                                        bytes);
                        Collection<Producer> pending =
                                CoordinatorRecordConverter.pendingProducers(table);
                        ifLatest(
                                thisLoad,
                                () -> {
                                    activate(
                                            loadLeadership,
                                            table.end(),
                                            mirrorBatches,
                                            () -> thisLoad.complete(summary));
                                    pending.forEach(onPending);
                                });
                    } catch (RuntimeException e) {
                        ifLatest(thisLoad, () -> thisLoad.completeExceptionally(e));
                    }
                });
    }

    @SuppressWarnings("ReferenceEquality") // The future instance identifies its load.
    private void ifLatest(CompletableFuture<LoadSummary> thisLoad, Runnable then) {
        context.events.execute(
                () -> {
                    if (load == thisLoad) {
                        then.run();
                    }
                });
    }

    private void activate(
            Leadership loadLeadership,
            long end,
            List<MemoryRecords> mirrorBatches,
            Runnable complete) {
        CoordinatorWriteQueue queue =
                new CoordinatorWriteQueue(
                        loadLeadership.group,
                        loadLeadership.term,
                        loadLeadership.table,
                        end,
                        loadLeadership.mirrorPartition,
                        context.events,
                        context.afterBackoff,
                        this);
        writes = queue;
        complete.run();
        if (!isDiskFull()) {
            queue.backfill(mirrorBatches);
        }
    }

    private boolean isDiskFull() {
        return diskFull && context.time.hiResClockMs() - diskFullAtMs < DISK_FULL_BACKOFF_MS;
    }

    /// Called by the runtime, which reverts the batch if this throws.
    long append(MemoryRecords records) {
        if (writes == null) {
            throw new NotLeaderOrFollowerException("This node does not coordinate " + partition);
        }
        boolean usesReserve = diskFull && reserveUsers.get() > 0;
        if (isDiskFull() && !usesReserve && !records.firstBatch().isControlBatch()) {
            throw new NotLeaderOrFollowerException(
                    "Write rejected: free disk space is below disk.watermark-bytes");
        }
        return writes.append(records, usesReserve);
    }

    /// Lets a write use the disk's reserve once the disk is known to be full. Other writes that
    /// arrive meanwhile may share its batch, so they can use it too. Any thread.
    <T> CompletableFuture<T> withDiskReserve(Supplier<CompletableFuture<T>> write) {
        reserveUsers.incrementAndGet();
        return CompletableFuture.completedFuture(write)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> reserveUsers.decrementAndGet());
    }

    @Override
    public void onCommitted(long end) {
        if (diskFull && !isDiskFull()) {
            diskFull = false;
        }
        if (listener != null) {
            listener.onHighWatermarkUpdated(partition, end);
        }
    }

    @Override
    public void onFailure(String reason, boolean full) {
        if (!full || !diskFull) {
            LOG.info(
                    "Reloading the consumer groups of {} after a failed write: {}",
                    partition,
                    reason);
        }
        if (full) {
            diskFull = true;
            diskFullAtMs = context.time.hiResClockMs();
        }
        reload(leadership);
    }

    /// Completes on the event thread once the coordinator is known to have every write that was
    /// acknowledged, on any node, before this call. A deposed leader fails here.
    CompletableFuture<Void> awaitCurrent() {
        CompletableFuture<Void> current = new CompletableFuture<>();
        Leadership loadLeadership = leadership;
        if (loadLeadership == null) {
            current.completeExceptionally(notCoordinator());
            return current;
        }
        loadLeadership.group.awaitReadable(
                () -> {
                    long end = loadLeadership.machine.end(loadLeadership.table);
                    context.events.execute(() -> checkCurrent(end, current));
                },
                failed -> current.completeExceptionally(notCoordinator()));
        return current;
    }

    private void checkCurrent(long tableEnd, CompletableFuture<Void> current) {
        if (leadership == null) {
            current.completeExceptionally(notCoordinator());
        } else if (writes == null) {
            current.completeExceptionally(
                    new CoordinatorLoadInProgressException("Loading " + partition));
        } else if (writes.stored() < tableEnd) {
            onFailure("another coordinator has written to the partition", false);
            current.completeExceptionally(notCoordinator());
        } else {
            current.complete(null);
        }
    }

    NotCoordinatorException notCoordinator() {
        return new NotCoordinatorException("This node does not coordinate " + partition);
    }

    boolean isLeader() {
        return leadership != null;
    }
}
