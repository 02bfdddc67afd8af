package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.LeadershipListener;
import io.mainstay.messaging.queue.delay.DelayedExchangeManager;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Pauses dead-lettering and the routing of delayed messages before a planned transfer of the
/// leadership. Both publish a message and then settle it, so a new leader in between would publish
/// it again. Its earlier targets deduplicate it (see [HandoffPublisher]), but the new leader routes
/// it with the current bindings. The pause expires if the transfer fails. Apply thread only.
final class RepublishPause {

    /// The time that a transfer may take after its preparation.
    private static final long TRANSFER_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final RaftGroup group;
    private final DelayedExchangeManager delayedExchanges;
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private boolean active;
    private long untilMs;

    RepublishPause(
            QueueDispatcher dispatcher, RaftGroup group, DelayedExchangeManager delayedExchanges) {
        this.dispatcher = dispatcher;
        this.group = group;
        this.delayedExchanges = delayedExchanges;
    }

    boolean isActive() {
        return active;
    }

    /// @param drained is completed when all published messages are settled
    void begin(CompletableFuture<Boolean> drained) {
        waiting.add(drained);
        active = true;
        delayedExchanges.setPaused(true);
        expireIn(LeadershipListener.TRANSFER_WAIT_MS + TRANSFER_MS);
    }

    private void expireIn(long ms) {
        untilMs = dispatcher.nowMs() + ms;
        dispatcher.runAt(untilMs, this::confirmLeadership);
    }

    /// A leader that has resigned learns of it only after the election, which a read waits for.
    private void confirmLeadership() {
        if (isExpired()) {
            group.awaitReadable(
                    () -> dispatcher.submit(this::endIfExpired),
                    _ -> dispatcher.submit(() -> expireIn(TRANSFER_MS)));
        }
    }

    private boolean isExpired() {
        return active && dispatcher.nowMs() >= untilMs;
    }

    private void endIfExpired() {
        if (isExpired()) {

            end();
        }
    }

    void onIteration() {
        if (!waiting.isEmpty()
                && delayedExchanges.isDrained()
                && deadLetters().stream().allMatch(DeadLetterPublisher::isDrained)) {
            expireIn(TRANSFER_MS);
            notifyWaiting();
        }
    }

    void end() {
        active = false;
        notifyWaiting();
        delayedExchanges.setPaused(false);
        deadLetters().forEach(DeadLetterPublisher::drain);
    }

    private void notifyWaiting() {
        waiting.forEach(each -> each.complete(true));
        waiting.clear();
    }

    private List<DeadLetterPublisher> deadLetters() {
        return dispatcher.queues().all().stream()
                .filter(LeaderQueue.class::isInstance)
                .map(queue -> ((LeaderQueue) queue).deadLetters())
                .toList();
    }
}
