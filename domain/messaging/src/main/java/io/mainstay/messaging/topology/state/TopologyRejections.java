package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;

/// Builds the rejections that several kinds of topology change share.
public final class TopologyRejections {

    private TopologyRejections() {}

    public static Rejected vhostNotFound(String name) {
        return new Rejected(Reason.NOT_FOUND, "vhost '" + name + "' not found");
    }

    /// @param resource in RabbitMQ's format: `queue 'q' in vhost '/'`
    static Rejected notFound(String resource) {
        return new Rejected(Reason.NOT_FOUND, "no " + resource);
    }

    /// Rejects a queue that exceeds the limit configured for its virtual host.
    static Rejected vhostQueueLimitReached(String vhost, String queue, long max) {
        return new Rejected(
                Reason.PRECONDITION_FAILED,
                "cannot declare queue '%s': queue limit in vhost '%s' (%s) is reached"
                        .formatted(queue, vhost, max));
    }

    static Rejected limitReached(String resource, String kind, int limit) {
        return new Rejected(
                Reason.UNAVAILABLE,
                "cannot declare %s: the limit of %,d %s is reached"
                        .formatted(resource, limit, kind));
    }
}
