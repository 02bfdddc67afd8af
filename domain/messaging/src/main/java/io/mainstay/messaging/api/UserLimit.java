package io.mainstay.messaging.api;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;

import org.jspecify.annotations.Nullable;

/// The per-user limits, with RabbitMQ's names. A negative value means no limit.
@CodedBy(UserLimit.class)
public enum UserLimit {
    /// Connections in all virtual hosts.
    MAX_CONNECTIONS("max-connections"),

    /// Channels of all connections together.
    MAX_CHANNELS("max-channels");

    private final String key;

    UserLimit(String key) {
        this.key = key;
    }

    /// The limit's name in RabbitMQ.
    public String key() {
        return key;
    }

    /// Returns the limit with this name, or `null` if RabbitMQ has no such limit.
    public static @Nullable UserLimit of(String key) {
        for (UserLimit limit : values()) {
            if (limit.key.equals(key)) {
                return limit;
            }
        }
        return null;
    }

    public static void write(FieldWriter out, UserLimit limit) {
        out.text(limit.key());
    }

    public static UserLimit read(FieldReader in) {
        String key = in.text();
        return Check.present(of(key), "Unknown user limit '%s'", key);
    }
}
