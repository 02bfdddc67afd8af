package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.DeferredBatch;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.service.ProducerAppendHandler.Checks;
import io.mainstay.topics.state.PartitionsMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The local replica of one raft group that hosts partitions. Proposes their commands and gives
/// access to their state and stored batches. Thread-safe.
final class PartitionRaftGroup implements AutoCloseable {

    /// The heap limit for batches that are waiting to be written to the raft log.
    private static final long MAX_PENDING_BYTES = TopicStore.MAX_QUEUED_BYTES;

    private static final Duration GUARD_POLL_INTERVAL = Duration.ofSeconds(1);

    private final ServiceRuntime runtime;
    private final RaftGroup group;
    private final PartitionsMachine machine;
    private final CommandBatcher<Result<AppendedBatch>> commands;
    private final Replica<PartitionsMachine, Result<AppendedBatch>> replica;
    private final MinInSyncGuard inSyncGuard;
    private final Collection<MinInSyncGuard> stoppedGuards;

    /// Those of the term that this replica leads.
    private volatile @Nullable OffsetReservations reservations;

    PartitionRaftGroup(
            Replica<PartitionsMachine, Result<AppendedBatch>> replica,
            ServiceRuntime runtime,
            Clock clock,
            Collection<MinInSyncGuard> stoppedGuards) {
        this.stoppedGuards = stoppedGuards;
        this.runtime = runtime;
        this.replica = replica;
        this.group = replica.group();
        this.machine = replica.machine();
        this.inSyncGuard = new MinInSyncGuard(group, clock);
        group.followerAcks().listen(inSyncGuard::poll);
        replica.every(GUARD_POLL_INTERVAL, inSyncGuard::poll);
        this.commands =
                new CommandBatcher<>(group, MachineId.LOGS, MAX_PENDING_BYTES, new FailureMapper());
        replica.onLeader(this::startReservations);
    }

    private AutoCloseable startReservations(LeaderContext<?, ?> leader) {
        var started = new OffsetReservations(leader.term(), commands);
        leader.every(OffsetReservations.IDLE_INTERVAL, started::releaseIdle);
        leader.beforeTransfer(started::releaseAll);
        reservations = started;
        return () -> reservations = null;
    }

    /// See [OffsetReservations#releaseAll].
    CompletableFuture<?> releaseOffsets() {
        return reservations instanceof OffsetReservations current
                ? current.releaseAll()
                : CompletableFuture.allOf();
    }

    RaftGroup group() {
        return group;
    }

    PartitionsMachine machine() {
        return machine;
    }

    /// Whether this replica is neither catching up after it was added, nor about to be removed.
    boolean isServing() {
        return isLeader() || runtime.isServing(group);
    }

    boolean isLeader() {
        return replica.isLeader();
    }

    /// Returns the leader epoch of the group's partitions, which is the raft term; -1 if this node
    /// is not the leader.
    int leaderEpoch() {
        return replica.leaderTerm();
    }

    /// Returns the current leader, on any node, as known to this node; `null` if there is none.
    TopicStore.@Nullable Leadership leadership() {
        RaftGroup.GroupStatus status = group.status();
        boolean isFollower =
                status.role() == RaftGroup.Role.FOLLOWER
                        || status.role() == RaftGroup.Role.OBSERVER;
        // A newly elected leader serves no requests until it has applied the whole log.
        return isLeader() || isFollower
                ? new TopicStore.Leadership(status.leader(), status.term())
                : null;
    }

    /// Returns the epoch for a batch that is forwarded to the leader. During an election it is 0,
    /// which keeps the partition's last epoch: a candidate's term may never have a leader.
    int lastLeaderEpoch() {
        TopicStore.Leadership leadership = leadership();
        return leadership == null ? 0 : leadership.epoch();
    }

    MinInSyncGuard inSyncGuard() {
        return inSyncGuard;
    }

    @Override
    public void close() {
        stoppedGuards.add(inSyncGuard);
    }

    /// Submits a command on behalf of a client.
    void submit(ByteBuffer command, boolean freeing, Consumer<Result<AppendedBatch>> done) {
        commands.submit(PartitionCommandCodec.LEVEL, command, freeing, done);
    }

    /// Appends a transaction marker, also when the disk is full.
    ///
    /// @param transaction its number, or 0 if it has none
    void appendMarker(ByteBuffer append, long transaction, Consumer<Result<AppendedBatch>> done) {
        if (transaction == 0) {
            submit(append, true, done);
        } else {
            commands.submit(
                    FormatLevel.V0_3,
                    PartitionCommandCodec.checked(append, transaction, SequenceCheck.NONE),
                    true,
                    done);
        }
    }

    /// Appends a record batch. It is copied once, directly into the proposal's buffer.
    ///
    /// @param logAppendTime whether its records get their arrival time as timestamp
    /// @param isAsync whether it may be acknowledged before the sync
    void append(
            long partition,
            int leaderEpoch,
            ByteBuffer batch,
            boolean logAppendTime,
            boolean isAsync,
            @Nullable Checks checks,
            Consumer<Result<AppendedBatch>> done) {
        long status = group.timeMs();
        if (batch.remaining() > BatchRules.MAX_SMALL_BYTES) {
            appendLarge(partition, leaderEpoch, batch, logAppendTime, checks, done);
            return;
        }
        int level = checks == null ? PartitionCommandCodec.LEVEL : checks.sequence().level();
        int bytes = PartitionCommandCodec.APPEND_BYTES + batch.remaining();
        Consumer<ByteBuffer> writer =
                to -> {
                    PartitionCommandCodec.append(
                            to, partition, leaderEpoch, TransactionEnd.NONE, batch);
                    if (checks != null) {
                        PartitionCommandCodec.checked(to, checks.transaction(), checks.sequence());
                    }
                    if (logAppendTime) {
                        BatchRules.setLogAppendTime(
                                to.position(PartitionCommandCodec.APPEND_BYTES), status);
                    }
                };
        if (isAsync
                && !group.isReplicated()
                && reservations instanceof OffsetReservations current
                && current.tryAcquire(
                                partition, BatchHeader.read(batch).lastOffsetDelta() + 1, done)
                        instanceof Consumer<Result<AppendedBatch>> releasing) {
            commands.submitUnsynced(current.term(), level, bytes, writer, releasing);
        } else {
            commands.submit(level, bytes, writer, done);
        }
    }

    private void appendLarge(
            long partition,
            int leaderEpoch,
            ByteBuffer batch,
            boolean logAppendTime,
            @Nullable Checks checks,
            Consumer<Result<AppendedBatch>> done) {
        long status = group.timeMs();
        ByteBuffer header = PartitionCommandCodec.headerOf(batch);
        if (logAppendTime) {
            BatchRules.setLogAppendTime(header, status);
        }
        ByteBuffer commandHeader =
                PartitionCommandCodec.append(partition, leaderEpoch, TransactionEnd.NONE, header);
        if (checks != null) {
            PartitionCommandCodec.checked(commandHeader, checks.transaction(), checks.sequence());
        }
        commands.submitWithPayload(
                checks == null ? FormatLevel.V0_3 : checks.sequence().level(),
                commandHeader,
                batch.remaining(),
                () -> {
                    ByteBuffer copy =
                            ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
                    if (logAppendTime) {
                        BatchRules.setLogAppendTime(copy, status);
                    }
                    return copy;
                },
                done);
    }

    /// Stores a batch with held records. It must fit one log entry unless it is held as a whole.
    void defer(
            long partition,
            ByteBuffer original,
            DeferredBatch deferred,
            @Nullable Checks checks,
            Consumer<Result<AppendedBatch>> done) {
        SequenceCheck check = checks == null ? SequenceCheck.ANY_START : checks.sequence();
        if (HeldCommandCodec.deferBytes(deferred) <= CommandBatcher.MAX_SMALL_COMMAND_BYTES) {
            commands.submit(
                    check.level(),
                    HeldCommandCodec.defer(partition, lastLeaderEpoch(), check, original, deferred),
                    false,
                    done);
            return;
        }
        DeferredBatch empty =
                DeferredBatch.whole(deferred.parts().getFirst().hold(), ByteBuffer.allocate(0));
        commands.submitWithPayload(
                check.level(),
                HeldCommandCodec.defer(partition, 0, check, original, empty),
                original.remaining(),
                () -> ByteBuffer.wrap(PartitionRpcs.toArray(original)),
                done);
    }

    /// Appends the copy of a held batch, which must not be modified afterwards.
    void release(
            long partition, long number, ByteBuffer batch, Consumer<Result<AppendedBatch>> done) {
        boolean large = batch.remaining() > BatchRules.MAX_SMALL_BYTES;
        ByteBuffer append =
                PartitionCommandCodec.append(
                        partition,
                        lastLeaderEpoch(),
                        TransactionEnd.NONE,
                        large ? PartitionCommandCodec.headerOf(batch) : batch);
        ByteBuffer command = HeldCommandCodec.release(append, number);
        if (large) {
            commands.submitWithPayload(
                    FormatLevel.V0_3, command, batch.remaining(), () -> batch, done);
        } else {
            commands.submit(FormatLevel.V0_3, command, false, done);
        }
    }

    /// Like [#propose], for a batch above [BatchRules#MAX_SMALL_BYTES]. The batch is not copied.
    void proposeLarge(
            ByteBuffer commandHeader, ByteBuffer batch, Consumer<Result<AppendedBatch>> done) {
        commands.proposeWithPayload(PartitionCommandCodec.LEVEL, commandHeader, batch, done);
    }

    /// Like [#propose], but accepted even when the disk is full.
    void proposeFreeing(ByteBuffer command, Consumer<Result<AppendedBatch>> done) {
        commands.proposeFreeing(PartitionCommandCodec.LEVEL, command, done);
    }

    /// Deletes the state of idle producers, also when the disk is full. Not forwarded.
    void expireProducers(long idleMs) {
        commands.proposeFreeing(
                FormatLevel.V0_4, PartitionCommandCodec.expireProducers(idleMs), _ -> {});
    }

    /// Proposes a command that this node issues as leader. It is not forwarded.
    void propose(ByteBuffer command, Consumer<Result<AppendedBatch>> done) {
        commands.propose(PartitionCommandCodec.LEVEL, command, done);
    }

    private static final class FailureMapper implements FailureReplyFactory<Result<AppendedBatch>> {

        @Override
        public Result<AppendedBatch> rejected(ProposalOutcome.Rejected rejected) {
            return new Rejected<>(
                    switch (rejected.reason()) {
                        case NOT_LEADER -> AppendError.NOT_LEADER;
                        case DISK_FULL -> AppendError.DISK_FULL;
                        default -> AppendError.BUSY;
                    },
                    rejected.message());
        }

        @Override
        public Result<AppendedBatch> unknown(String message) {
            return new Result.Unknown<>(message);
        }
    }

    /// Returns the store of a partition's batches, local or remote.
    PayloadStore payloads(long partition) {
        return machine().tier().payloads(partition, group());
    }
}
