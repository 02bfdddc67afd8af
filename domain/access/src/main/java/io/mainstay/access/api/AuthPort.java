package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// What stays open when somebody makes users of messaging, until it is closed by name or with the whole node. Messaging is no part of
/// this: its ports, and what the admin API says of it, ask for credentials as soon as there are users. Numbers are on disk, as bits, and are
/// never used again.
public enum AuthPort {
    /// Eureka's REST protocol.
    EUREKA(1),
    /// The streaming protocol.
    GRPC(2),
    /// Admin API, console and metrics, as far as they concern neither users nor messaging.
    HTTP(4),
    /// ZooKeeper's protocol.
    ZOOKEEPER(8);

    private final int bit;

    AuthPort(int bit) {
        this.bit = bit;
    }

    /// One bit of a byte on disk.
    public int bit() {
        return bit;
    }

    /// Its name in configuration, commands and answers.
    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The port of a [#externalName], or `null` if there is none.
    public static @Nullable AuthPort of(String externalName) {
        for (AuthPort port : values()) {
            if (port.externalName().equals(externalName)) {
                return port;
            }
        }
        return null;
    }
}
