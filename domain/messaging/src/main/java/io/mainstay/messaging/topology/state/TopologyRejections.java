package io.mainstay.messaging.topology.state;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyUpdate;

/// Builds the rejections that several kinds of topology change share.
public final class TopologyRejections {

    private TopologyRejections() {}

    public static Rejected<TopologyUpdate> vhostNotFound(String name) {
        return new Rejected<>(MessagingError.NOT_FOUND, "vhost '" + name + "' not found");
    }

    /// @param resource in RabbitMQ's format: `queue 'q' in vhost '/'`
    static Rejected<TopologyUpdate> notFound(String resource) {
        return new Rejected<>(MessagingError.NOT_FOUND, "no " + resource);
    }

    /// Rejects a queue that exceeds the limit configured for its virtual host.
    static Rejected<TopologyUpdate> vhostQueueLimitReached(String vhost, String queue, long max) {
        return new Rejected<>(
                MessagingError.PRECONDITION_FAILED,
                "cannot declare queue '%s': queue limit in vhost '%s' (%s) is reached"
                        .formatted(queue, vhost, max));
    }

    static Rejected<TopologyUpdate> limitReached(String resource, String kind, int limit) {
        return new Rejected<>(
                MessagingError.UNAVAILABLE,
                "cannot declare %s: the limit of %,d %s is reached"
                        .formatted(resource, limit, kind));
    }
}
