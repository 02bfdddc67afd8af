package io.mainstay.registry.api;

/// The outcome of a heartbeat.
public enum RenewOutcome {
    RENEWED,
    /// The instance does not exist or is being evicted. The client must register again.
    NOT_FOUND,
    /// The heartbeat has a newer owner timestamp than the stored registration. The client must
    /// register again.
    STALE_REGISTRATION
}
