package io.mainstay.messaging.service;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.ingress.CommandLog;

import java.util.ArrayList;
import java.util.List;

/// Whoever leads a raft group with queues from now on reads the topology before it serves them: its own view may be older than the group, and a queue that it does not know
/// would be deleted with its messages, or what is published to it would be in no queue.
///
/// ```
/// the group is led here → a linearizable read of `meta` → the dispatcher is told → messages are taken
/// ```
/// Apply thread, but for what says otherwise.
final class TopologyFirst implements RaftGroup.LeadershipListener, CommandLog {

    private static final int NOT_LED = -1;

    private final RaftGroup meta;
    private final RaftGroup group;
    private final RaftGroup.LeadershipListener served;
    private final List<Runnable> waiting = new ArrayList<>();
    private int term = NOT_LED;

    /// Whether the one behind knows that the group is led here.
    private boolean told;

    private volatile boolean serves;

    /// A read failed, as `meta` has no leader.
    private volatile boolean again;

    /// @param served told of leadership when the topology is known
    TopologyFirst(RaftGroup meta, RaftGroup group, RaftGroup.LeadershipListener served) {
        this.meta = meta;
        this.group = group;
        this.served = served;
    }

    @Override
    public void onLeadershipGained(int newTerm) {
        term = newTerm;
        read();
    }

    private void read() {
        int reads = term;
        meta.awaitReadable(() -> known(reads), why -> again = true);
    }

    private void known(int read) {
        if (read == term && !told) {
            told = true;
            served.onLeadershipGained(term);
            // Behind what it wrote into the log: queues that are new there.
            serves = true;
            settled();
        }
    }

    @Override
    public void onLeadershipLost(int oldTerm) {
        serves = false;
        term = NOT_LED;
        if (told) {
            told = false;
            served.onLeadershipLost(oldTerm);
        }
        settled();
    }

    private void settled() {
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    /// Runs `then` once the queues of the group are served here, or it is known that another node leads it.
    void whenSettled(Runnable then) {
        if (told || term == NOT_LED) {
            then.run();
        } else {
            waiting.add(then);
        }
    }

    /// Now and then; any thread.
    void tick() {
        if (again) {
            again = false;
            group.execute(
                    () -> {
                        if (term != NOT_LED && !told) {
                            read();
                        }
                    },
                    () -> {});
        }
    }

    /// Takes messages for queues that the log knows. Any thread.
    @Override
    public void propose(Proposal proposal) {
        if (serves) {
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
