package io.mainstay.registry.command;

import io.mainstay.registry.api.InstanceRegistration;

/// The last change of a streaming client to an instance that it has cancelled or drained. A node
/// that was paused may still read an earlier registration from its socket.
///
/// @param stampMs the client's timestamp of that change
public record InstanceTombstone(String holder, long stampMs) {

    public boolean supersedes(InstanceRegistration registration) {
        return registration.ownerStampMs() != 0
                && isAfter(registration.holder(), registration.ownerStampMs());
    }

    /// Timestamps order only the changes of one client.
    public boolean isAfter(String otherHolder, long otherStampMs) {
        return holder.equals(otherHolder) && stampMs > otherStampMs;
    }
}
