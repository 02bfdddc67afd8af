package io.mainstay.messaging.queue.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingPublish;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.queue.command.DelayStart;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.LeaderSession;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tests a transaction across several raft groups below the format level of two-phase commits.
class MultiGroupCommitTest {

    private final List<String> requests = new ArrayList<>();
    private final List<Consumer<CommitResult>> pendingCallbacks = new ArrayList<>();
    private final List<Boolean> results = new ArrayList<>();

    /// Records the number of messages and settlements sent to each raft group.
    private LeaderSession leader(int group) {
        return (LeaderSession)
                Proxy.newProxyInstance(
                        LeaderSession.class.getClassLoader(),
                        new Class<?>[] {LeaderSession.class},
                        (proxy, method, arguments) -> {
                            assertThat(method.getName()).isEqualTo("commit");
                            requests.add(
                                    "%d: %d stored, %d settled"
                                            .formatted(
                                                    group,
                                                    ((List<?>) arguments[0]).size(),
                                                    ((List<?>) arguments[1]).size()));
                            @SuppressWarnings("unchecked")
                            Consumer<CommitResult> done = (Consumer<CommitResult>) arguments[4];
                            pendingCallbacks.add(done);
                            return null;
                        });
    }

    private static QueueView queue(int group) {
        return new QueueView(
                group,
                group,
                "/",
                "q" + group,
                QueueView.Type.CLASSIC,
                true,
                false,
                "",
                FieldTable.EMPTY,
                QueueSettings.DEFAULT,
                "",
                "");
    }

    private static PendingPublish message(int group) {
        return new PendingPublish(
                new ComposedMessage(
                        "",
                        "q" + group,
                        MessageProperties.NONE.withDeliveryMode(2),
                        new byte[8],
                        -1,
                        null),
                List.of(queue(group)));
    }

    private static PendingSettlement consumed(int group) {
        return new PendingSettlement(queue(group), null, 1, Settlement.ACK);
    }

    private void commit(List<PendingPublish> messages, List<PendingSettlement> settles) {
        new MultiGroupCommit(
                        this::leader,
                        new Transaction(messages, settles),
                        () -> DelayStart.NONE,
                        Runnable::run,
                        results::add)
                .start(null);
    }

    private void complete(CommitResult result) {
        List<Consumer<CommitResult>> now = List.copyOf(pendingCallbacks);
        pendingCallbacks.clear();
        now.forEach(done -> done.accept(result));
    }

    @Test
    void consumedMessageIsSettledAfterPublishesAreStored() {
        commit(List.of(message(2)), List.of(consumed(1)));
        assertThat(requests).containsExactly("2: 1 stored, 0 settled");
        complete(CommitResult.DONE);
        assertThat(requests).containsExactly("2: 1 stored, 0 settled", "1: 0 stored, 1 settled");
        assertThat(results).isEmpty();
        complete(CommitResult.DONE);
        assertThat(results).containsExactly(true);
    }

    @Test
    void nothingIsSettledIfAMessageIsNotStored() {
        commit(List.of(message(2), message(3)), List.of(consumed(1)));
        complete(CommitResult.FAILED);
        assertThat(requests).containsExactly("2: 1 stored, 0 settled", "3: 1 stored, 0 settled");
        assertThat(results).containsExactly(false);
    }

    @Test
    void singleSettlingGroupCommitsItsPartAtomically() {
        commit(List.of(message(1), message(2)), List.of(consumed(1)));
        complete(CommitResult.DONE);
        assertThat(requests).containsExactly("2: 1 stored, 0 settled", "1: 1 stored, 1 settled");
    }

    @Test
    void multipleSettlingGroupsWaitForAllPublishes() {
        commit(List.of(message(1), message(2)), List.of(consumed(1), consumed(2)));
        complete(CommitResult.DONE);
        complete(CommitResult.DONE);
        assertThat(requests)
                .containsExactly(
                        "1: 1 stored, 0 settled",
                        "2: 1 stored, 0 settled",
                        "1: 0 stored, 1 settled",
                        "2: 0 stored, 1 settled");
        assertThat(results).containsExactly(true);
    }

    /// A full queue rejects its message and everything else is applied, as with a single raft
    /// group.
    @Test
    void fullQueueDoesNotBlockSettlement() {
        commit(List.of(message(2)), List.of(consumed(1)));
        complete(CommitResult.REJECTED);
        complete(CommitResult.DONE);
        assertThat(requests).hasSize(2);
        assertThat(results).containsExactly(false);
    }
}
