package io.mainstay.messaging.api;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;

import org.jspecify.annotations.Nullable;

/// The limits of a virtual host, with RabbitMQ's names. A negative value means no limit.
@CodedBy(VhostLimit.class)
public enum VhostLimit {
    /// Connections to the virtual host, across the cluster.
    MAX_CONNECTIONS("max-connections"),

    /// Queues in the virtual host, including exclusive ones.
    MAX_QUEUES("max-queues");

    private final String key;

    VhostLimit(String key) {
        this.key = key;
    }

    /// The limit's name in RabbitMQ.
    public String key() {
        return key;
    }

    /// Returns the limit with this name, or `null` if RabbitMQ has no such limit.
    public static @Nullable VhostLimit of(String key) {
        for (VhostLimit limit : values()) {
            if (limit.key.equals(key)) {
                return limit;
            }
        }
        return null;
    }

    public static void write(FieldWriter out, VhostLimit limit) {
        out.text(limit.key());
    }

    public static VhostLimit read(FieldReader in) {
        String key = in.text();
        return Check.present(of(key), "Unknown vhost limit '%s'", key);
    }
}
