package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;

/// Builds the rejections for requests to a missing or unavailable queue.
public final class QueueRejections {

    private QueueRejections() {}

    public static Rejected<?> notFound(QueueView queue) {
        return new Rejected<>(MessagingError.NOT_FOUND, "no " + displayName(queue));
    }

    /// Uses RabbitMQ's wording for a durable queue whose node is down, because operators search for
    /// it.
    ///
    /// @param group the name of the queue's raft group
    static Rejected<?> inaccessible(QueueView queue, String group) {
        return new Rejected<>(
                MessagingError.INACCESSIBLE,
                displayName(queue)
                        + " is down or inaccessible: its raft group "
                        + group
                        + " is out of service");
    }

    /// The same wording, for a queue without a reachable leader.
    public static Rejected<?> unreachable(QueueView queue) {
        return new Rejected<>(
                MessagingError.INACCESSIBLE,
                displayName(queue) + " is down or inaccessible: it has no reachable leader");
    }

    private static String displayName(QueueView queue) {
        return "queue '%s' in vhost '%s'".formatted(queue.name(), queue.vhost());
    }
}
