package io.mainstay.messaging.service;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;

import java.util.ArrayList;
import java.util.List;

/// Whoever leads a raft group with queues from now on reads the topology before it serves them: its own view may be older than the group, and a queue that it does not know
/// would be deleted with its messages, or what is published to it would be in no queue.
///
/// ```
/// the group is led here → a linearizable read of `meta` → the dispatcher is told → messages are taken
/// ```
/// Apply thread, but for what says otherwise.
final class TopologyReadBarrier implements RaftGroup.LeadershipListener, QueueCommandLog {

    private static final int NOT_LEADER_TERM = -1;

    private final RaftGroup meta;
    private final RaftGroup group;
    private final RaftGroup.LeadershipListener delegate;
    private final List<Runnable> waiters = new ArrayList<>();
    private int term = NOT_LEADER_TERM;

    /// Whether the one behind knows that the group is led here.
    private boolean delegateNotified;

    private volatile boolean serving;

    /// A read failed, as `meta` has no leader.
    private volatile boolean retryRead;

    /// @param delegate told of leadership when the topology is known
    TopologyReadBarrier(RaftGroup meta, RaftGroup group, RaftGroup.LeadershipListener delegate) {
        this.meta = meta;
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
        meta.awaitReadable(() -> onTopologyRead(readTerm), reason -> retryRead = true);
    }

    private void onTopologyRead(int readTerm) {
        if (readTerm == term && !delegateNotified) {
            delegateNotified = true;
            delegate.onLeadershipGained(term);
            // Behind what it wrote into the log: queues that are new there.
            serving = true;
            runWaiters();
        }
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

    /// Runs `then` once the queues of the group are served here, or it is known that another node leads it.
    void whenReadyOrNotLeader(Runnable then) {
        if (delegateNotified || term == NOT_LEADER_TERM) {
            then.run();
        } else {
            waiters.add(then);
        }
    }

    /// Now and then; any thread.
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

    /// Takes messages for queues that the log knows. Any thread.
    @Override
    public void propose(Proposal proposal) {
        if (serving) {
            group.propose(proposal);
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
    public void proposeFreeing(Proposal proposal) {
        group.proposeFreeing(proposal);
    }
}
