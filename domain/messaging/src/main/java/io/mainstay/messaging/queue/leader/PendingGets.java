package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.TopologyOutcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Those who want one message of a queue and have no answer yet. Apply thread only.
///
/// Who publishes without a confirm and looks with another channel finds it: the queue is empty only when it has what was published before.
final class PendingGets {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ArrayDeque<Get> waiting = new ArrayDeque<>();

    /// Somebody who wants one message.
    static final class Get {
        final BasicGetOwner owner;
        final boolean autoAck;
        private final Consumer<GetOutcome> done;

        /// Since it found nothing, and what was published before is not in the queue yet.
        private boolean awaitingPublishes;

        /// What was published before is in the queue.
        private boolean publishesApplied;

        private Get(BasicGetOwner owner, boolean autoAck, Consumer<GetOutcome> done) {
            this.owner = owner;
            this.autoAck = autoAck;
            this.done = done;
        }

        /// It is told with the other events of its session.
        void respond(GetOutcome outcome) {
            owner.outbox.add(() -> done.accept(outcome));
        }
    }

    PendingGets(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(BasicGetOwner owner, boolean autoAck, Consumer<GetOutcome> done) {
        waiting.add(new Get(owner, autoAck, done));
        dispatcher.markForFlush(owner.outbox);
    }

    /// The next one, who is to be answered.
    @Nullable Get poll() {
        return waiting.poll();
    }

    /// The queue has nothing: tells those who waited for what was published before them.
    ///
    /// @param onEmptyResponse runs for each of them
    void onQueueEmpty(Runnable onEmptyResponse) {
        waiting.removeIf(
                get -> {
                    if (!get.awaitingPublishes && !get.publishesApplied) {
                        get.awaitingPublishes = dispatcher.awaitPendingPublishes(() -> onPublishesApplied(get));
                    }
                    if (!get.awaitingPublishes) {
                        onEmptyResponse.run();
                        respondAndFlush(get, new GetOutcome.Empty());
                    }
                    return !get.awaitingPublishes;
                });
    }

    private void onPublishesApplied(Get get) {
        get.awaitingPublishes = false;
        get.publishesApplied = true;
        if (dispatcher.isActive(queue)) {
            dispatcher.markDirty(queue);
        }
    }

    private void respondAndFlush(Get get, GetOutcome outcome) {
        get.respond(outcome);
        // It may have waited since turns ago.
        dispatcher.markForFlush(get.owner.outbox);
    }

    /// The session is gone.
    void removeSession(SessionOutbox outbox) {
        waiting.removeIf(get -> get.owner.outbox == outbox);
    }

    void failAll(TopologyOutcome.Rejected rejection) {
        waiting.forEach(get -> respondAndFlush(get, new GetOutcome.Failed(rejection.reason(), rejection.message())));
        waiting.clear();
    }
}
