package io.mainstay.transactions.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup.LeadershipListener;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.timer.TimerTrigger;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Archive;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Runs the transactions of one raft group on this node: makes their branch calls and fires their
/// timers while the node is the group's leader.
final class TransactionGroup {

    private static final Duration TICK = Duration.ofMillis(100);

    /// An idle group expires archived outcomes this many times per retention time.
    private static final int EXPIRY_STEPS = 100;

    /// Covers the preparation of a leader transfer, and one second for the transfer itself.
    private static final int PAUSE_TICKS =
            (int) ((LeadershipListener.TRANSFER_WAIT_MS + 1_000) / TICK.toMillis());

    private final Replica<TransactionMachine, TransactionReply> replica;
    private final TransactionMachine machine;
    private final InFlightBranchCalls calls;
    private final long instanceId;
    private final AtomicInteger pauseTicksLeft = new AtomicInteger();

    TransactionGroup(
            Replica<TransactionMachine, TransactionReply> replica,
            BranchCallerRegistry callers,
            LongSupplier randomIds) {
        this.instanceId = randomIds.getAsLong();
        this.replica = replica;
        this.machine = replica.machine();
        this.calls = new InFlightBranchCalls(callers::call, this::submitEnding, randomIds);
        calls.attach(machine);
        machine.sendCallsTo(calls::dispatch);
    }

    /// Defines the service of transactions in the selected raft groups.
    ///
    /// @param onChange called on the apply thread for each new version of a transaction
    /// @param scans runs the queries that visit all transactions
    static ReplicatedService<TransactionMachine, TransactionReply> newService(
            Predicate<GroupInfo> isIn,
            Consumer<GlobalTransaction> onChange,
            Executor scans,
            Function<GroupInfo, BlockStore> archiveStores,
            ExpiringMap.Sizing archiveSizing) {
        return ReplicatedService.builder(
                        MachineId.TRANSACTIONS,
                        isIn,
                        group -> {
                            GlobalTransactionView view = new GlobalTransactionView();
                            view.onChange(onChange);
                            return new TransactionMachine(
                                    view, _ -> {}, archiveStores.apply(group), archiveSizing);
                        })
                .freeingMayOvertake()
                .replies(TransactionReply.CODEC)
                .query(TransactionQueries.FIND)
                .query(TransactionQueries.HISTORY)
                .query(TransactionQueries.NEEDING_LOCKS)
                .query(TransactionQueries.EXISTING)
                .query(TransactionQueries.OPEN_COUNT)
                .query(TransactionQueries.SIZE)
                .query(TransactionQueries.HAS_ARCHIVED)
                .scan(TransactionQueries.LIST, scans)
                .scan(TransactionQueries.OLDEST_OPEN, scans)
                .build();
    }

    static String archiveDirectory(int group) {
        return "outcomes/" + group;
    }

    /// See [GroupUsage#source].
    long instanceId() {
        return instanceId;
    }

    GlobalTransactionView view() {
        return machine.view();
    }

    InFlightBranchCalls calls() {
        return calls;
    }

    /// Resumes the pending branch calls. Call once the branch callers are registered.
    void resumeCalls() {
        replica.onLeader(
                leader -> {
                    calls.onLeadershipGained(leader.term());
                    leader.beforeTransfer(this::pausePublishes);
                    return () -> calls.onLeadershipLost(leader.term());
                });
    }

    private CompletableFuture<?> pausePublishes() {
        pauseTicksLeft.set(PAUSE_TICKS);
        return calls.pausePublishes();
    }

    /// Ends the pause of a transfer that has failed. A leader that has resigned learns of it only
    /// after the election, which a read waits for.
    private void expirePause() {
        if (pauseTicksLeft.get() > 0 && pauseTicksLeft.decrementAndGet() == 0 && isLeader()) {
            replica.group()
                    .awaitReadable(
                            () -> {
                                if (pauseTicksLeft.get() == 0) {
                                    calls.resumePublishes();
                                }
                            },
                            _ -> pauseTicksLeft.compareAndSet(0, 1));
        }
    }

    /// Starts firing due timers, and retrying the results of calls that could not be proposed.
    void startTimers(Clock clock) {
        TimerTrigger due =
                new TimerTrigger(
                        replica.group(),
                        clock,
                        Duration.ZERO,
                        machine::nextDueMs,
                        fired ->
                                submitEnding(
                                        new GlobalTransactionCommand.FireTimers(),
                                        _ -> fired.run()));
        replica.every(
                TICK,
                () -> {
                    due.tick();
                    calls.tick();
                    expirePause();
                });
    }

    /// Submits a command that helps to finish a transaction, even when the disk is full.
    void submitEnding(GlobalTransactionCommand command, Consumer<Result<GlobalTransaction>> done) {
        replica.write(
                EncodedCommand.of(GlobalTransactionCommand.CODEC, command, true),
                result -> done.accept(result.flatMap(TransactionReply::toResult)));
    }

    boolean isLeader() {
        return replica.isLeader();
    }

    /// See [io.mainstay.transactions.api.GlobalTransactionCoordinator#enableEventLoopBatching].
    void enableEventLoopBatching(Executor endOfIteration) {
        replica.group().enableInlineCommit(endOfIteration);
    }

    /// Returns the number of transactions that have ended and are not purged yet.
    int retainedCount() {
        return machine.retainedCount();
    }

    long retainedBytes() {
        return machine.retainedBytes();
    }

    /// Purges ended transactions that exceed the count limit or the retention time.
    void purgeEnded(int maxRetained, long retentionMs) {
        long oldestKeptMs = replica.group().retentionTimeMs() - retentionMs;
        if (isLeader()
                && (retainedCount() > maxRetained
                        || machine.oldestEndMs() < oldestKeptMs
                        || machine.oldestArchivedMs()
                                < oldestKeptMs - retentionMs / EXPIRY_STEPS)) {
            submitEnding(new Archive(maxRetained, oldestKeptMs), _ -> {});
        }
    }
}
