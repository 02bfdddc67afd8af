package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession.GetOutcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/// The `basic.get` requests of a queue that have no response yet. Apply thread only.
///
/// The queue is reported as empty only after all earlier publishes are applied. A client that
/// publishes without confirms and gets on another channel therefore finds its message.
final class PendingGets {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ArrayDeque<Get> waiting = new ArrayDeque<>();
    private long lastRemoved = ReadyMessages.NONE;

    /// One `basic.get` request.
    static final class Get {
        final BasicGetOwner owner;
        final boolean autoAck;
        private final int maxBodyBytes;
        private final Consumer<GetOutcome> done;

        /// The queue was empty, and earlier publishes are not applied yet.
        private boolean awaitingPublishes;

        /// All earlier publishes are applied.
        private boolean publishesApplied;

        private Get(
                BasicGetOwner owner, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
            this.owner = owner;
            this.autoAck = autoAck;
            this.maxBodyBytes = maxBodyBytes;
            this.done = done;
        }

        /// Sends the response together with the session's other events.
        void respond(GetOutcome outcome) {
            owner.outbox.add(() -> done.accept(outcome));
        }
    }

    PendingGets(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    void onRemoved(long sequence) {
        lastRemoved = sequence;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(BasicGetOwner owner, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        waiting.add(new Get(owner, autoAck, maxBodyBytes, done));
        dispatcher.markForFlush(owner.outbox);
    }

    /// Responds to the next requests for as long as the queue's head is too large for them.
    void rejectSmallerThan(int bodyBytes) {
        while (!waiting.isEmpty() && waiting.getFirst().maxBodyBytes < bodyBytes) {
            respondAndFlush(waiting.removeFirst(), new GetOutcome.TooLarge(bodyBytes));
        }
    }

    /// Removes and returns the next request. The caller must respond to it.
    @Nullable Get poll() {
        return waiting.poll();
    }

    /// Responds with "empty" to the requests that no longer wait for earlier publishes.
    ///
    /// @param onEmptyResponse runs for each of them
    void onQueueEmpty(Runnable onEmptyResponse) {
        if (!waiting.isEmpty()
                && lastRemoved != ReadyMessages.NONE
                && queue.contains(lastRemoved)
                && queue.state().overflowed().parkedCount() > 0) {
            // A parked message enters the queue when that settlement is applied.
            return;
        }
        waiting.removeIf(
                get -> {
                    if (!get.awaitingPublishes && !get.publishesApplied) {
                        get.awaitingPublishes =
                                dispatcher.awaitPendingPublishes(() -> onPublishesApplied(get));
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
        // The request may date from an earlier iteration, so mark its outbox again.
        dispatcher.markForFlush(get.owner.outbox);
    }

    /// Drops the requests of a closed session.
    void removeSession(SessionOutbox outbox) {
        waiting.removeIf(get -> get.owner.outbox == outbox);
    }

    void failAll(Result.Rejected<?> rejection) {
        waiting.forEach(
                get ->
                        respondAndFlush(
                                get,
                                new GetOutcome.Failed(
                                        MessagingError.of(rejection.reason()),
                                        rejection.message())));
        waiting.clear();
    }
}
