package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.state.PublishReply;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tests who has an acked message between the attempts of a commit.
class RetriedCommitTest {

    private static final ProposalOutcome OVERLOADED =
            new ProposalOutcome.Rejected(Reason.OVERLOADED, "too many pending writes");

    private final FakeQueueGroup group = new FakeQueueGroup();
    private final List<Consumer<ProposalOutcome>> proposals = new ArrayList<>();
    private final List<CommitResult> results = new ArrayList<>();
    private final LocalQueueSession session =
            LocalQueueSession.resumable(group.ingress(1), group.dispatcher, Runnable::run);

    @BeforeEach
    void publishOneMessage() {
        long queue = group.queue.id();
        group.fence();
        for (QueueCommand command :
                List.of(
                        new Open(queue, -1, -1),
                        new Publish(100, 9, 1, -1, new long[] {queue, 0}),
                        new QueueCommand.Reserve(queue, 1))) {
            group.machine.apply(1, group.nowMs(), command);
        }
        group.machine.publish(1);
        group.recover();
        group.completer = proposals::add;
    }

    static List<ProposalOutcome> retriedOutcomes() {
        return List.of(
                new ProposalOutcome.Rejected(Reason.NOT_LEADER, "no leader"),
                new ProposalOutcome.Unknown("leadership was lost"),
                OVERLOADED,
                new ProposalOutcome.Applied(2, List.of(PublishReply.MISSING)));
    }

    @ParameterizedTest
    @MethodSource("retriedOutcomes")
    void messageStaysWithItsClientUntilTheRetry(ProposalOutcome outcome) {
        long sequence = fetch(session);
        commitAck(session, sequence, null).accept(outcome);
        assertReadyAndUnacked(0, 1);

        commitAck(session, sequence, null).accept(new ProposalOutcome.Applied(3, List.of()));
        assertThat(results.getLast()).isEqualTo(CommitResult.DONE);
        assertReadyAndUnacked(0, 0);
    }

    @ParameterizedTest
    @MethodSource("retriedOutcomes")
    void messageStaysWithItsClientUntilTheRetryOfAPrepare(ProposalOutcome outcome) {
        CommitRole participant = new CommitRole(new CommitId(7, 1), 2, List.of());
        commitAck(session, fetch(session), participant).accept(outcome);
        assertReadyAndUnacked(0, 1);
    }

    @Test
    void messageOfASessionThatClosedMeanwhileIsRequeued() {
        Consumer<ProposalOutcome> proposal = commitAck(session, fetch(session), null);
        session.close(() -> {});
        proposal.accept(OVERLOADED);
        assertReadyAndUnacked(1, 0);
    }

    /// A new leader restores deliveries before it closes sessions.
    @Test
    void messageIsRestoredFromAnEvictedSessionThatIsNotClosedYet() {
        long sequence = fetch(session);
        LocalQueueSession next =
                LocalQueueSession.resumable(group.ingress(1), group.dispatcher, Runnable::run);
        group.dispatcher.submit(
                () -> {
                    next.restoreUnacked(group.queue, new long[] {sequence, sequence}, null);
                    session.abandon(true);
                });
        group.advanceMs(100);
        assertReadyAndUnacked(0, 1);

        commitAck(next, sequence, null).accept(new ProposalOutcome.Applied(3, List.of()));
        assertReadyAndUnacked(0, 0);
    }

    @Test
    void overloadFailsTheCommitOfASessionThatCannotResume() {
        LocalQueueSession local =
                new LocalQueueSession(group.ingress(1), group.dispatcher, Runnable::run);
        commitAck(local, fetch(local), null).accept(OVERLOADED);
        assertThat(results).containsExactly(CommitResult.FAILED);
        assertReadyAndUnacked(1, 0);
    }

    private long fetch(LocalQueueSession from) {
        List<GetOutcome> outcomes = new ArrayList<>();
        from.get(group.queue, false, Integer.MAX_VALUE, outcomes::add);
        group.advanceMs(100);
        return ((GetOutcome.Fetched) outcomes.getFirst()).delivery().sequence();
    }

    /// Returns the completion of the commit's proposal.
    private Consumer<ProposalOutcome> commitAck(
            LocalQueueSession from, long sequence, @Nullable CommitRole role) {
        proposals.clear();
        from.commit(
                List.of(),
                List.of(new PendingSettlement(group.queue, null, sequence, Settlement.ACK)),
                Durability.QUORUM_FSYNC,
                role,
                new Numbered(5, 2),
                results::add);
        return proposals.getFirst();
    }

    private void assertReadyAndUnacked(long ready, long unacked) {
        var stats = group.dispatcher.stats(group.queue.id());
        assertThat(stats.ready()).as("ready").isEqualTo(ready);
        assertThat(stats.unacked()).as("unacked").isEqualTo(unacked);
    }
}
