package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueMachine;

import java.util.List;

/// Commands that the leader of a data group sends for no client: they open and delete queues in the log, and let time pass there. Apply thread only.
final class QueueHousekeeper {

    /// Settles nothing of no queue.
    private static final QueueCommand NO_OP = new QueueCommand.Settle(0, new long[0]);

    private final QueueDispatcher dispatcher;
    private final QueueMachine machine;

    /// When a command goes to the log for no other end than that time passes there.
    private long noOpAtMs = Long.MAX_VALUE;

    QueueHousekeeper(QueueDispatcher dispatcher, QueueMachine machine) {
        this.dispatcher = dispatcher;
        this.machine = machine;
    }

    /// Before anybody can publish to it: the log keeps the order.
    void open(QueueView view) {
        RejectLimits limits = RejectLimits.of(view.settings());
        dispatcher.proposeControl(
                List.of(new QueueCommand.Open(view.id(), limits.length(), limits.bytes())),
                view.durable() ? Durability.QUORUM_FSYNC : Durability.LEADER_MEMORY,
                outcome -> {
                    if (!(outcome instanceof ProposalOutcome.Applied)) {
                        dispatcher.submit(() -> retryOpen(view.id()));
                    }
                });
    }

    /// What publishers send to a queue that the log does not know is in no queue. Whoever leads next opens it as well.
    private void retryOpen(long id) {
        dispatcher.runAt(
                dispatcher.nowMs() + QueueDispatcher.RETRY_BACKOFF_MS,
                () -> {
                    AbstractLeaderQueue queue = dispatcher.queue(id);
                    if (dispatcher.isLeader() && queue != null) {
                        open(queue.view);
                    }
                });
    }

    /// What is lost of this is found out when the group is led again.
    void delete(long id) {
        propose(new QueueCommand.Delete(id));
    }

    /// What its publisher began and never ended takes space until a command comes after its time: if nobody sends one, this node does.
    void scheduleExpiry() {
        long dueMs = machine.expiresMs();
        if (dueMs < noOpAtMs) {
            noOpAtMs = Math.max(dueMs, dispatcher.nowMs() + QueueDispatcher.RETRY_BACKOFF_MS);
            dispatcher.runAt(noOpAtMs, this::onExpiryDue);
        }
    }

    private void onExpiryDue() {
        noOpAtMs = Long.MAX_VALUE;
        if (machine.expiresMs() <= dispatcher.nowMs()) {
            propose(NO_OP);
        }
    }

    private void propose(QueueCommand command) {
        dispatcher.proposeControl(List.of(command), Durability.LEADER_MEMORY, outcome -> {});
    }

    /// This node leads no more, and its timers are gone.
    void onLeadershipLost() {
        noOpAtMs = Long.MAX_VALUE;
    }
}
