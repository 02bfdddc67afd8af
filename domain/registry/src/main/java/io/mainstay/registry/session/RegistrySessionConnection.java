package io.mainstay.registry.session;

import io.mainstay.registry.api.ClientOrigin;

/// What a session has of its client's connection.
public interface RegistrySessionConnection {

    /// The client came back over another connection; this one is of no use any more. Any thread.
    void onReplaced();

    /// Where the client is.
    default ClientOrigin origin() {
        return ClientOrigin.UNKNOWN;
    }
}
