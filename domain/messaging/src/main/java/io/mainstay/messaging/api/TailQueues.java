package io.mainstay.messaging.api;

import java.util.Collection;

/// The temporary queues of `mainstay tail`. They discard what they receive, so they do not count as a
/// route: a message that reaches only them must still go to the alternate exchange, or be returned.
public final class TailQueues {

    private static final String PREFIX = "mainstay.tail.";

    private TailQueues() {}

    public static boolean isTail(QueueView queue) {
        return !queue.durable() && queue.name().startsWith(PREFIX);
    }

    /// Returns the number of targets that are not tail queues.
    public static int countRoutes(Collection<QueueView> targets) {
        return (int) targets.stream().filter(queue -> !isTail(queue)).count();
    }

    /// Empties `targets` if all are tail queues. For a sender that keeps an unroutable message.
    public static void clearIfUnroutable(Collection<QueueView> targets) {
        for (QueueView queue : targets) {
            if (!isTail(queue)) {
                return;
            }
        }
        targets.clear();
    }
}
