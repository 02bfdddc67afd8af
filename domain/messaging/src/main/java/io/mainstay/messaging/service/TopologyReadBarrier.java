package io.mainstay.messaging.service;

import io.mainstay.kernel.group.GroupCommit;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Makes the new leader of a raft group read the latest topology before it serves the group's
/// queues. Its local view may be older than the group's state. Without the read, it would delete a
/// queue that it does not know yet, with its messages, or lose messages published to that queue.
///
/// ```
/// leadership gained → linearizable read of `meta` → dispatcher notified → messages accepted
/// ```
/// Confined to the group's apply thread, unless a method says otherwise.
final class TopologyReadBarrier implements RaftGroup.LeadershipListener, QueueCommandLog {

    private static final int NOT_LEADER_TERM = -1;

    private final RaftGroup meta;
    private final Executor whenVisible;
    private final RaftGroup group;
    private final RaftGroup.LeadershipListener delegate;
    private final List<Runnable> waiters = new ArrayList<>();
    private int term = NOT_LEADER_TERM;

    /// Whether the delegate has been notified that this node leads the group.
    private boolean delegateNotified;

    private volatile boolean serving;

    /// Set when a read failed because `meta` has no leader.
    private volatile boolean retryRead;

    /// @param whenVisible see [io.mainstay.messaging.api.Topology#whenVisible]
    /// @param delegate notified of leadership once the topology is up to date
    TopologyReadBarrier(
            RaftGroup meta,
            Executor whenVisible,
            RaftGroup group,
            RaftGroup.LeadershipListener delegate) {
        this.meta = meta;
        this.whenVisible = whenVisible;
        this.group = group;
        this.delegate = delegate;
    }

    @Override
    public void onLeadershipGained(int newTerm) {
        term = newTerm;
        readTopology();
    }

    private void readTopology() {
        int readTerm = term;
        meta.awaitReadable(
                () ->
                        whenVisible.execute(
                                () -> group.execute(() -> onTopologyRead(readTerm), () -> {})),
                reason -> retryRead = true);
    }

    private void onTopologyRead(int readTerm) {
        if (readTerm == term && !delegateNotified) {
            delegateNotified = true;
            delegate.onLeadershipGained(term);
            // Accept proposals only now, so that they follow the delegate's log entries that open
            // new queues.
            serving = true;
            runWaiters();
        }
    }

    @Override
    public CompletableFuture<?> prepareTransfer() {
        return delegate.prepareTransfer();
    }

    @Override
    public void onLeadershipLost(int oldTerm) {
        serving = false;
        term = NOT_LEADER_TERM;
        if (delegateNotified) {
            delegateNotified = false;
            delegate.onLeadershipLost(oldTerm);
        }
        runWaiters();
    }

    private void runWaiters() {
        waiters.forEach(Runnable::run);
        waiters.clear();
    }

    /// Runs `then` once this node serves the group's queues, or is known not to be its leader.
    void whenReadyOrNotLeader(Runnable then) {
        if (delegateNotified || term == NOT_LEADER_TERM) {
            then.run();
        } else {
            waiters.add(then);
        }
    }

    /// Retries a failed read. Called periodically from any thread.
    void tick() {
        if (retryRead) {
            retryRead = false;
            group.execute(
                    () -> {
                        if (term != NOT_LEADER_TERM && !delegateNotified) {
                            readTopology();
                        }
                    },
                    () -> {});
        }
    }

    /// Accepts a proposal only once the group's log contains its queues. May be called from any
    /// thread.
    @Override
    public void propose(Proposal proposal) {
        if (serving) {
            QueueCommandLog.proposeTo(group, proposal);
        } else {
            proposal.completion()
                    .onComplete(
                            new ProposalOutcome.Rejected(
                                    ProposalOutcome.Reason.NOT_LEADER,
                                    "the queues of raft group "
                                            + group.name()
                                            + " are not served by this node"));
        }
    }

    @Override
    public GroupCommit groupCommit() {
        return group.groupCommit();
    }

    @Override
    public void proposeFreeing(Proposal proposal) {
        group.proposeFreeing(proposal);
    }
}
