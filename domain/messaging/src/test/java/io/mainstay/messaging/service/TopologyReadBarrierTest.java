package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/// Tests that a new leader serves its queues only once its topology is at least as recent as they
/// are.
class TopologyReadBarrierTest {

    /// A raft group whose reads complete under the test's control.
    private static final class SlowGroup implements RaftGroup {
        private final GroupInfo info;
        final Queue<Runnable> readable = new ArrayDeque<>();
        final Queue<Consumer<ProposalOutcome>> unreadable = new ArrayDeque<>();
        final List<Proposal> proposed = new ArrayList<>();

        SlowGroup(int id) {
            info = GroupInfo.of(id);
        }

        @Override
        public GroupInfo info() {
            return info;
        }

        @Override
        public void propose(Proposal proposal) {
            proposed.add(proposal);
        }

        @Override
        public void proposeFreeing(Proposal proposal) {
            proposed.add(proposal);
        }

        @Override
        public void awaitReadable(Runnable ready, Consumer<ProposalOutcome> failed) {
            readable.add(ready);
            unreadable.add(failed);
        }

        @Override
        public void execute(Runnable task, Runnable dropped) {
            task.run();
        }

        @Override
        public PayloadStore payloads() {
            throw new UnsupportedOperationException();
        }

        @Override
        public GroupStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long timeMs() {
            return 0;
        }

        @Override
        public boolean isPermanentlyFenced() {
            return false;
        }

        @Override
        public void addListener(LeadershipListener listener) {}
    }

    private final SlowGroup meta = new SlowGroup(GroupKind.META.id(1));
    private final SlowGroup queues = new SlowGroup(GroupKind.DATA.id(1));
    private final List<String> notifications = new ArrayList<>();
    private final List<ProposalOutcome> outcomes = new ArrayList<>();

    private final TopologyReadBarrier barrier =
            new TopologyReadBarrier(
                    meta,
                    Runnable::run,
                    queues,
                    new RaftGroup.LeadershipListener() {
                        @Override
                        public void onLeadershipGained(int term) {
                            notifications.add("gained " + term);
                        }

                        @Override
                        public void onLeadershipLost(int term) {
                            notifications.add("lost " + term);
                        }
                    });

    private Proposal message() {
        return new Proposal(Durability.QUORUM_FSYNC, outcomes::add);
    }

    @Test
    void queuesAreServedWhenTheTopologyIsRead() {
        barrier.onLeadershipGained(3);
        barrier.propose(message());
        assertThat(notifications).isEmpty();
        assertThat(queues.proposed).isEmpty();
        assertThat(outcomes).singleElement().isInstanceOf(ProposalOutcome.Rejected.class);
        List<String> settled = new ArrayList<>();
        barrier.whenReadyOrNotLeader(() -> settled.add("settled"));
        assertThat(settled).isEmpty();
        meta.readable.remove().run();
        assertThat(notifications).containsExactly("gained 3");
        assertThat(settled).hasSize(1);
        barrier.propose(message());
        assertThat(queues.proposed).hasSize(1);
        barrier.onLeadershipLost(3);
        barrier.propose(message());
        assertThat(notifications).containsExactly("gained 3", "lost 3");
        assertThat(queues.proposed).hasSize(1);
    }

    @Test
    void readFromAnEarlierTermIsIgnored() {
        barrier.onLeadershipGained(3);
        barrier.onLeadershipLost(3);
        barrier.onLeadershipGained(5);
        meta.readable.remove().run();
        assertThat(notifications).isEmpty();
        meta.readable.remove().run();
        assertThat(notifications).containsExactly("gained 5");
    }

    @Test
    void failedReadIsRetried() {
        barrier.onLeadershipGained(3);
        meta.readable.remove();
        meta.unreadable
                .remove()
                .accept(new ProposalOutcome.Rejected(ProposalOutcome.Reason.UNAVAILABLE, "away"));
        assertThat(meta.readable).isEmpty();
        barrier.tick();
        meta.readable.remove().run();
        assertThat(notifications).containsExactly("gained 3");
    }
}
