package io.mainstay.registry.api;

/// The timing of a lease. The holder sends a heartbeat every `intervalMs`. The lease expires
/// exactly `durationMs` after the last heartbeat (never twice that).
///
/// @param intervalMs 100 to 3,600,000
/// @param durationMs `intervalMs` to 86,400,000
public record LeaseTerms(int intervalMs, int durationMs) {

    /// The terms of a persistent instance, which has no lease and stays until it is cancelled.
    public static final LeaseTerms PERSISTENT = new LeaseTerms(0, 0);

    public boolean isPersistent() {
        return intervalMs == 0 && durationMs == 0;
    }
}
