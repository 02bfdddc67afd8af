package io.mainstay.registry.session;

import io.mainstay.registry.api.LeaseTerms;

/// The timeouts that this node negotiated with a streaming client: a registry client that keeps a
/// connection open.
///
/// @param lease the lease of the client process: it sends a frame every interval, and expires after
///     the duration without one
/// @param graceMs time that a client has to reconnect after its connection breaks; 0 to 60,000, by
///     default 2,000
public record RegistrySessionTerms(LeaseTerms lease, int graceMs) {

    public static final int MAX_GRACE_MS = 60_000;

    public static final RegistrySessionTerms DEFAULT =
            new RegistrySessionTerms(new LeaseTerms(1_000, 5_000), 2_000);
}
