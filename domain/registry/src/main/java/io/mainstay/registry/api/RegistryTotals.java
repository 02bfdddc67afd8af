package io.mainstay.registry.api;

/// Monotonic counters of this process. They start at 0 after a restart.
///
/// @param heartbeats heartbeats that renewed a lease
/// @param changes instances added, changed or removed, counted when they become visible on this
///     node; includes changes replayed from the raft log at startup
public record RegistryTotals(long heartbeats, long changes) {}
