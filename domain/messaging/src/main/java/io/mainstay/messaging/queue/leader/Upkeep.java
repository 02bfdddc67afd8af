package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueMachine;

import java.util.List;

/// Commands that the leader of a data group sends for no client: they open and delete queues in the log, and let time pass there. Apply thread only.
final class Upkeep {

    /// Settles nothing of no queue.
    private static final QueueCommand NOTHING = new QueueCommand.Settle(0, new long[0]);

    private final Dispatcher dispatcher;
    private final QueueMachine machine;

    /// When a command goes to the log for no other end than that time passes there.
    private long passesMs = Long.MAX_VALUE;

    Upkeep(Dispatcher dispatcher, QueueMachine machine) {
        this.dispatcher = dispatcher;
        this.machine = machine;
    }

    /// Before anybody can publish to it: the log keeps the order.
    void open(QueueView view) {
        RejectLimits limits = RejectLimits.of(view.settings());
        dispatcher.control(
                List.of(new QueueCommand.Open(view.id(), limits.length(), limits.bytes())),
                view.durable() ? Durability.QUORUM_FSYNC : Durability.LEADER_MEMORY,
                outcome -> {
                    if (!(outcome instanceof ProposalOutcome.Applied)) {
                        dispatcher.submit(() -> openAgain(view.id()));
                    }
                });
    }

    /// What publishers send to a queue that the log does not know is in no queue. Whoever leads next opens it as well.
    private void openAgain(long id) {
        dispatcher.at(
                dispatcher.nowMs() + Dispatcher.AGAIN_MS,
                () -> {
                    LedQueue queue = dispatcher.queue(id);
                    if (dispatcher.leading() && queue != null) {
                        open(queue.view);
                    }
                });
    }

    /// What is lost of this is found out when the group is led again.
    void delete(long id) {
        send(new QueueCommand.Delete(id));
    }

    /// What its publisher began and never ended takes space until a command comes after its time: if nobody sends one, this node does.
    void letTimePass() {
        long dueMs = machine.expiresMs();
        if (dueMs < passesMs) {
            passesMs = Math.max(dueMs, dispatcher.nowMs() + Dispatcher.AGAIN_MS);
            dispatcher.at(passesMs, this::timeIsOver);
        }
    }

    private void timeIsOver() {
        passesMs = Long.MAX_VALUE;
        if (machine.expiresMs() <= dispatcher.nowMs()) {
            send(NOTHING);
        }
    }

    private void send(QueueCommand command) {
        dispatcher.control(List.of(command), Durability.LEADER_MEMORY, outcome -> {});
    }

    /// This node leads no more, and its timers are gone.
    void lost() {
        passesMs = Long.MAX_VALUE;
    }
}
