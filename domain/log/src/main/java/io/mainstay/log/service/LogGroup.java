package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.AppendOutcome.Reason;
import io.mainstay.log.api.AppendOutcome.Refused;
import io.mainstay.log.api.AppendOutcome.Unknown;
import io.mainstay.log.api.Logs;
import io.mainstay.log.command.LogCommand.SequenceCheck;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.command.LogCommandCodec;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.service.ProducerAppends.Checks;
import io.mainstay.log.state.LogMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// The partitions of one raft group with a member on this node: the way to its log and to its bytes. Thread-safe.
final class LogGroup implements RaftGroup.LeadershipListener {

    /// Of batches that wait for the log, in the heap.
    private static final long MAX_PENDING_BYTES = Logs.MAX_QUEUED_BYTES;

    private static final int NOT_LED = -1;

    private final RaftGroup group;
    private final LogMachine machine;
    private final CommandBatcher<AppendOutcome> commands;
    private final Runnable gained;
    private volatile int term = NOT_LED;

    /// @param gained is told that the group is led here from now on, on the apply thread
    LogGroup(RaftGroup group, LogMachine machine, Runnable gained) {
        this.group = group;
        this.machine = machine;
        this.gained = gained;
        this.commands =
                new CommandBatcher<>(group, MachineId.LOGS, MAX_PENDING_BYTES, new NoReply());
    }

    RaftGroup group() {
        return group;
    }

    LogMachine machine() {
        return machine;
    }

    boolean isLed() {
        return term != NOT_LED;
    }

    /// Of the partitions here: the term of their leader, if that is this node.
    int leaderEpoch() {
        return term;
    }

    /// Of any node, as this one knows it; `null` if nobody leads.
    Logs.@Nullable Leadership leadership() {
        RaftGroup.GroupStatus now = group.status();
        boolean follows =
                now.role() == RaftGroup.Role.FOLLOWER || now.role() == RaftGroup.Role.OBSERVER;
        // Who was elected and has not applied everything yet serves nobody.
        return isLed() || follows
                ? new Logs.Leadership(now.leader(), now.term(), now.voters())
                : null;
    }

    @Override
    public void onLeadershipGained(int newTerm) {
        term = newTerm;
        gained.run();
    }

    @Override
    public void onLeadershipLost(int oldTerm) {
        term = NOT_LED;
    }

    /// What clients ask for.
    void submit(ByteBuffer command, boolean freeing, Consumer<AppendOutcome> done) {
        commands.submit(LogCommandCodec.LEVEL, command, freeing, done);
    }

    /// Appends a transaction marker, also when the disk is full.
    ///
    /// @param transaction its number, or 0 if it has none
    void appendMarker(ByteBuffer append, long transaction, Consumer<AppendOutcome> done) {
        if (transaction == 0) {
            submit(append, true, done);
        } else {
            commands.submit(
                    FormatLevel.V0_3,
                    LogCommandCodec.checked(append, transaction, SequenceCheck.NONE),
                    true,
                    done);
        }
    }

    /// A batch of records: copied once, to where the log takes it from.
    ///
    /// @param stamped whether its records get the time at which they came
    void append(
            long partition,
            int leaderEpoch,
            ByteBuffer batch,
            boolean stamped,
            @Nullable Checks checks,
            Consumer<AppendOutcome> done) {
        long now = group.timeMs();
        if (batch.remaining() > BatchRules.MAX_SMALL_BYTES) {
            appendLarge(partition, leaderEpoch, batch, stamped, checks, done);
            return;
        }
        commands.submit(
                checks == null ? LogCommandCodec.LEVEL : FormatLevel.V0_3,
                LogCommandCodec.APPEND_BYTES + batch.remaining(),
                to -> {
                    LogCommandCodec.append(to, partition, leaderEpoch, TransactionEnd.NONE, batch);
                    if (checks != null) {
                        LogCommandCodec.checked(to, checks.transaction(), checks.sequence());
                    }
                    if (stamped) {
                        BatchRules.stamp(to.position(LogCommandCodec.APPEND_BYTES), now);
                    }
                },
                done);
    }

    private void appendLarge(
            long partition,
            int leaderEpoch,
            ByteBuffer batch,
            boolean stamped,
            @Nullable Checks checks,
            Consumer<AppendOutcome> done) {
        if (!group.acceptsLargeCommands()) {
            done.accept(
                    new Refused(
                            Reason.TOO_LARGE,
                            "a batch of %d bytes, allowed until 'mainstay cluster finalize' ends the upgrade: %d"
                                    .formatted(batch.remaining(), BatchRules.MAX_SMALL_BYTES)));
            return;
        }
        long now = group.timeMs();
        ByteBuffer header = LogCommandCodec.headerOf(batch);
        if (stamped) {
            BatchRules.stamp(header, now);
        }
        ByteBuffer head =
                LogCommandCodec.append(partition, leaderEpoch, TransactionEnd.NONE, header);
        if (checks != null) {
            LogCommandCodec.checked(head, checks.transaction(), checks.sequence());
        }
        commands.submitWithPayload(
                FormatLevel.V0_3,
                head,
                batch.remaining(),
                () -> {
                    ByteBuffer copy =
                            ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
                    if (stamped) {
                        BatchRules.stamp(copy, now);
                    }
                    return copy;
                },
                done);
    }

    /// As [#propose], for a batch above [BatchRules#MAX_SMALL_BYTES], which is not copied.
    void proposeLarge(ByteBuffer head, ByteBuffer batch, Consumer<AppendOutcome> done) {
        commands.proposeWithPayload(LogCommandCodec.LEVEL, head, batch, done);
    }

    /// What this node decides by itself, because it leads.
    void decide(ByteBuffer command, Consumer<AppendOutcome> done) {
        commands.proposeFreeing(LogCommandCodec.LEVEL, command, done);
    }

    /// What this node writes by itself, because it leads.
    void propose(ByteBuffer command, Consumer<AppendOutcome> done) {
        commands.propose(LogCommandCodec.LEVEL, command, done);
    }

    private static final class NoReply implements FailureReplyFactory<AppendOutcome> {

        @Override
        public AppendOutcome rejected(ProposalOutcome.Rejected refused) {
            return new Refused(
                    refused.reason() == ProposalOutcome.Reason.NOT_LEADER ? Reason.NOT_LEADER : Reason.BUSY,
                    refused.message());
        }

        @Override
        public AppendOutcome unknown(String message) {
            return new Unknown(message);
        }
    }
}
