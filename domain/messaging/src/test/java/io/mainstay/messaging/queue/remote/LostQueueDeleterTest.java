package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Tests publishes to the non-durable queues of an unreachable node, in virtual time.
class LostQueueDeleterTest implements SessionLink, QueueClusterView {
    private static final int GROUP = GroupKind.SCRATCH.id(2);

    private final Set<Long> queues = new TreeSet<>(Set.of(1L, 2L));
    private final Map<Long, Consumer<Boolean>> deletions = new TreeMap<>();
    private final List<ProposalOutcome> outcomes = new ArrayList<>();
    private final List<SessionRequest> sent = new ArrayList<>();
    private long nowMs;
    private boolean isReachable;
    private boolean isIsolated;
    private long nodeLostAtMs;
    private final RemoteSessionManager manager =
            new RemoteSessionManager(this, this, 1, () -> nowMs, 60_000);
    private final RemoteCommandLog log = new RemoteCommandLog(manager, GROUP);
    private final TargetedMessage message =
            new TargetedMessage(
                    new ComposedMessage(
                            "",
                            "q",
                            MessageProperties.NONE,
                            new byte[1],
                            -1,
                            new PublishId("p", 1)),
                    new long[] {1, 0});

    @Test
    void messageIsConfirmedOnlyAfterItsQueueIsDeleted() {
        publish();
        advanceSeconds(5);
        assertThat(outcomes).isEmpty();
        assertThat(deletions).containsOnlyKeys(1L);

        queues.remove(1L);
        deletions.remove(1L).accept(true);
        advanceSeconds(1);
        assertThat(outcomes).singleElement().isInstanceOf(ProposalOutcome.Applied.class);
    }

    @Test
    void requestForAnExclusiveQueueWaitsUntilItsLostNodeReleasesIt() {
        List<String> resumed = new ArrayList<>();
        isIsolated = true;
        manager.releaseIfOwnerIsLost(1, GROUP, () -> resumed.add("lost"));
        advanceSeconds(5);
        assertThat(deletions).isEmpty();
        isIsolated = false;
        advanceSeconds(4);
        assertThat(resumed).isEmpty();

        completeDeletion(true);
        advanceSeconds(1);
        isReachable = true;
        manager.releaseIfOwnerIsLost(2, GROUP, () -> resumed.add("alive"));

        assertThat(resumed).containsExactly("lost", "alive");
        assertThat(queues).containsExactly(2L);
    }

    @Test
    void messageWaitsForANodeThatMayBeAlive() {
        nodeLostAtMs = 60_000;
        publish();
        advanceSeconds(59);
        assertThat(deletions).isEmpty();
        assertThat(outcomes).isEmpty();
        advanceSeconds(2);
        assertThat(deletions).containsOnlyKeys(1L);
    }

    @Test
    void isolatedNodeDeletesNothingAndResendsAfterThePartition() {
        isIsolated = true;
        publish();
        advanceSeconds(20);
        isIsolated = false;
        advanceSeconds(1);
        isReachable = true;
        advanceSeconds(5);
        assertThat(deletions).isEmpty();
        assertThat(outcomes).isEmpty();
        assertThat(sent).filteredOn(SessionRequest.Propose.class::isInstance).hasSize(1);
    }

    @Test
    void messageFailsIfItsQueueCannotBeDeleted() {
        publish();
        advanceSeconds(60);
        deletions.remove(1L).accept(false);
        advanceSeconds(1);
        assertThat(outcomes).singleElement().isInstanceOf(ProposalOutcome.Unknown.class);
    }

    @Test
    void failedTransactionDeletesItsQueues() {
        List<CommitResult> results = new ArrayList<>();
        manager.session(GROUP, Runnable::run)
                .commit(List.of(message), List.of(), Durability.LEADER_MEMORY, null, results::add);
        advanceSeconds(5);
        assertThat(results).containsExactly(CommitResult.FAILED);
        assertThat(deletions).containsOnlyKeys(1L);
    }

    /// The queue's node never responds here, so every confirm is one for a dropped message.
    @Test
    void randomPartitionsNeverLeaveAGapInASurvivingQueue() {
        int deleted = 0;
        for (long seed = 0; seed < 200; seed++) {
            deleted += new LostQueueDeleterTest().simulate(seed) ? 1 : 0;
        }
        assertThat(deleted).as("runs that deleted the queue").isBetween(20, 180);
    }

    /// Returns whether the queue was deleted.
    private boolean simulate(long seed) {
        Random random = new Random(seed);
        long gracePeriodEndMs = LostQueueDeleter.NODE_LOST_TIMEOUT_MS;
        publish();
        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(50)) {
                case 0 -> isIsolated = !isIsolated;
                case 1 -> {
                    isReachable = !isReachable;
                    manager.onDisconnected(2);
                }
                case 2, 3 -> publish();
                case 4, 5, 6 -> completeDeletion(random.nextBoolean());
                default -> {}
            }
            boolean wasDeleting = !deletions.isEmpty();
            nowMs += 100;
            manager.tick();
            if (!wasDeleting && !deletions.isEmpty()) {
                assertThat(isIsolated || isReachable).as("seed %d", seed).isFalse();
                assertThat(nowMs).as("seed %d", seed).isGreaterThanOrEqualTo(gracePeriodEndMs);
                assertThat(deletions).containsOnlyKeys(1L);
            }
            if (isIsolated || isReachable) {
                gracePeriodEndMs = nowMs + LostQueueDeleter.NODE_LOST_TIMEOUT_MS;
            }
            if (hasQueue(1)) {
                assertThat(outcomes).as("seed %d", seed).isEmpty();
            }
        }
        return !hasQueue(1);
    }

    private void completeDeletion(boolean succeeds) {
        if (deletions.remove(1L) instanceof Consumer<Boolean> done) {
            if (succeeds) {
                queues.remove(1L);
            }
            done.accept(succeeds);
        }
    }

    private void publish() {
        Proposal proposal = new Proposal(Durability.LEADER_MEMORY, outcomes::add);
        for (int i = 0; i < 2; i++) {
            message.write(
                    proposal.addInPlace(
                            MachineId.QUEUES, message.version(), message.commandBytes()));
        }
        log.propose(proposal);
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            nowMs += 100;
            manager.tick();
        }
    }

    @Override
    public void sendRequest(int node, ByteBuffer frame) {
        sent.add(SessionRequest.CODEC.decode(new FrameSplitter().reassemble(frame).bytes()));
    }

    @Override
    public void sendResponse(int node, ByteBuffer frame) {
        throw new AssertionError("this node serves no session");
    }

    @Override
    public Leader leader(int group) {
        return new Leader(2, 0);
    }

    @Override
    public boolean isReachable(int node) {
        return isReachable;
    }

    @Override
    public long revision() {
        return 1;
    }

    @Override
    public boolean hasQueue(long id) {
        return queues.contains(id);
    }

    @Override
    public boolean canChangeTopology() {
        return !isIsolated;
    }

    @Override
    public boolean mayDeleteLostQueue(long id) {
        return nowMs >= nodeLostAtMs;
    }

    @Override
    public void deleteLostQueue(long id, Consumer<Boolean> done) {
        assertThat(deletions.put(id, done)).isNull();
    }
}
