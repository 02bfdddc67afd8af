package io.mainstay.head.base;

import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Objects;

/// Thrown when a head cannot listen on its configured address. The message is user-facing.
public final class PortUnavailableException extends IOException {

    private static final long serialVersionUID = 1L;

    static final String UNKNOWN_OWNER = "another process";

    private final String head;
    private final String host;
    private final int port;

    private PortUnavailableException(
            String head, String host, int port, String owner, Throwable cause) {
        super(message(head, host + ":" + port, owner, cause), cause);
        this.head = head;
        this.host = host;
        this.port = port;
    }

    /// @param head the head's name, as in the key `<head>.port`
    /// @param host the address to bind
    /// @param port 0 for any free port
    public static PortUnavailableException of(String head, String host, int port, Throwable cause) {
        return new PortUnavailableException(head, host, port, UNKNOWN_OWNER, cause);
    }

    /// Names the [likely owner][HeadFactory#likelyPortOwner] if the port is a default of one of the heads.
    public PortUnavailableException withLikelyOwner(List<HeadFactory> heads) {
        for (HeadFactory factory : heads) {
            if (factory.ports().stream().anyMatch(each -> each.defaultPort() == port)
                    || factory.derivedPorts().stream()
                            .anyMatch(each -> each.defaultPort() == port)) {
                return new PortUnavailableException(
                        head,
                        host,
                        port,
                        factory.likelyPortOwner(),
                        Objects.requireNonNull(getCause()));
            }
        }
        return this;
    }

    /// Returns the [Endpoint#id] of the listener.
    public String listener() {
        return head;
    }

    public int port() {
        return port;
    }

    private static String message(String head, String address, String owner, Throwable cause) {
        if (!isAddressInUse(cause)) {
            return "The %s listener cannot bind to %s: %s."
                    .formatted(head, address, cause.getMessage());
        }
        return "The %s listener cannot bind to %s: the port is in use (probably by %s). Stop that process, or set %s.port to another port (0 picks a free one)."
                .formatted(head, address, owner, head);
    }

    /// Netty's native transport throws its own exception type instead of `BindException`.
    private static boolean isAddressInUse(Throwable cause) {
        return cause instanceof BindException
                || (cause instanceof IOException
                        && String.valueOf(cause.getMessage()).contains("already in use"));
    }
}
