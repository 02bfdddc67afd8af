package io.mainstay.head.base;

import java.util.List;

/// A running server for one wire protocol. Created by a [HeadFactory], and closed before the
/// domains that it uses.
public interface Head extends AutoCloseable {

    /// Returns the current endpoints. A head may open a port later, when it has something to serve;
    /// an open port stays open.
    List<Endpoint> endpoints();

    /// Returns the ids of the endpoints that are configured to admit every client, although the head
    /// has [logins][HeadFactory#login].
    default List<String> endpointsWithoutLogin() {
        return List.of();
    }

    /// Stops accepting clients and disconnects the existing ones. Idempotent; must not be called on
    /// an event loop.
    @Override
    void close();
}
