package io.mainstay.registry.session;

import io.mainstay.registry.api.ClientOrigin;

/// The client connection of a registry session.
public interface RegistrySessionConnection {

    /// Called when the client has resumed its session on another connection, which makes this one
    /// obsolete. Called from any thread.
    void onReplaced();

    /// Returns the client's origin.
    default ClientOrigin origin() {
        return ClientOrigin.UNKNOWN;
    }
}
