package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// A non-messaging port on which authentication can be turned on (closed) or off (open).
///
/// Creating messaging users leaves these ports open until they are closed by name or together with
/// the whole node. Messaging is not listed: its ports and its part of the admin API require
/// credentials as soon as users exist. The numbers are stored on disk as bits and must never be
/// reused.
public enum AuthPort {
    /// Eureka's REST protocol.
    EUREKA(1),
    /// The streaming protocol.
    GRPC(2),
    /// The admin API, console and metrics, except the parts for users and messaging.
    HTTP(4),
    /// ZooKeeper's protocol.
    ZOOKEEPER(8);

    private final int bit;

    AuthPort(int bit) {
        this.bit = bit;
    }

    /// Returns this port's bit in the stored bit mask (one byte).
    public int bit() {
        return bit;
    }

    /// Returns the name used in configuration, commands and responses.
    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the port with that [#externalName], or `null`.
    public static @Nullable AuthPort of(String externalName) {
        for (AuthPort port : values()) {
            if (port.externalName().equals(externalName)) {
                return port;
            }
        }
        return null;
    }
}
