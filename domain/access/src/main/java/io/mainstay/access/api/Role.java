package io.mainstay.access.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Since;

import org.jspecify.annotations.Nullable;

/// The role of a user; [Authorizer] has its permissions. The numbers are stored on disk and must
/// never be reused.
public enum Role implements NumberedEnum {
    /// May do everything, including user management.
    ADMIN(1),
    /// May read and change everything except users.
    OPERATOR(2),
    /// May read stored data, but no users and no secrets.
    VIEWER(3),
    /// An application: may use the node's services, but not the admin API.
    SERVICE(4),
    /// May use only messaging, as far as virtual host permissions and tags allow. Corresponds to a
    /// RabbitMQ user without the tag `administrator` or `monitoring`.
    CLIENT(5),
    /// May read status, metrics and the lists of queues, topics and connections, but no stored data. Corresponds to RabbitMQ's tag `monitoring`.
    @Since(7)
    MONITOR(6);

    private final int number;

    Role(int number) {
        this.number = number;
    }

    /// Returns the number stored on disk (one byte).
    @Override
    public int number() {
        return number;
    }

    /// Returns the role with that number, or `null`.
    public static @Nullable Role ofNumber(int number) {
        for (Role role : values()) {
            if (role.number == number) {
                return role;
            }
        }
        return null;
    }
}
