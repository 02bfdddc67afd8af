package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;

/// Why nothing can be asked of a queue.
public final class QueueRejections {

    private QueueRejections() {}

    public static Rejected notFound(QueueView queue) {
        return new Rejected(Reason.NOT_FOUND, "no " + displayName(queue));
    }

    /// Words of RabbitMQ's answer for a durable queue whose node is down, as operators look for them.
    ///
    /// @param group the name of its raft group
    static Rejected inaccessible(QueueView queue, String group) {
        return new Rejected(
                Reason.INACCESSIBLE,
                displayName(queue)
                        + " is down or inaccessible: its raft group "
                        + group
                        + " is out of service");
    }

    /// Likewise, where no node leads it.
    public static Rejected unreachable(QueueView queue) {
        return new Rejected(
                Reason.INACCESSIBLE,
                displayName(queue) + " is down or inaccessible: it has no reachable leader");
    }

    private static String displayName(QueueView queue) {
        return "queue '%s' in vhost '%s'".formatted(queue.name(), queue.vhost());
    }
}
