package io.mainstay.head.base;

import java.io.IOException;
import java.net.BindException;
import java.util.Map;

/// Thrown when a head cannot listen on its configured address. The message is user-facing.
public final class PortUnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    private static final Map<Integer, String> WELL_KNOWN_OWNERS =
            Map.of(
                    8761,
                    "a Eureka server",
                    8700,
                    "another Mainstay node",
                    8080,
                    "a web application",
                    8848,
                    "a Nacos server",
                    9848,
                    "a Nacos server",
                    8500,
                    "a Consul agent",
                    15672,
                    "a RabbitMQ broker",
                    9092,
                    "a Kafka broker",
                    6379,
                    "a Redis server",
                    2181,
                    "a ZooKeeper server");

    PortUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }

    /// @param head the head's name, as in the key `<head>.port`
    /// @param host the address to bind
    /// @param port 0 for any free port
    public static PortUnavailableException of(String head, String host, int port, Throwable cause) {
        String address = host + ":" + port;
        if (!isAddressInUse(cause)) {
            return new PortUnavailableException(
                    "The %s listener cannot bind to %s: %s."
                            .formatted(head, address, cause.getMessage()),
                    cause);
        }
        String owner = WELL_KNOWN_OWNERS.getOrDefault(port, "another process");
        return new PortUnavailableException(
                "The %s listener cannot bind to %s: the port is in use (probably by %s). Stop that process, or set %s.port to another port (0 picks a free one)."
                        .formatted(head, address, owner, head),
                cause);
    }

    /// Netty's native transport throws its own exception type instead of `BindException`.
    private static boolean isAddressInUse(Throwable cause) {
        return cause instanceof BindException
                || (cause instanceof IOException
                        && String.valueOf(cause.getMessage()).contains("already in use"));
    }
}
