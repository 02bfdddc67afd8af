package io.mainstay.registry.api;

import java.util.List;

/// The state of eviction protection (Eureka's self-preservation): where evictions are suspended,
/// and the counts that caused it.
///
/// @param enabled false if turned off by configuration or by an operator
/// @param global the state of the rule over all instances
/// @param services the services whose own rule has tripped
public record ProtectionView(boolean enabled, Scope global, List<Scope> services) {

    /// @param name the service, or `*` for all services
    /// @param tripped whether evictions are suspended
    /// @param expected instances that should have sent a heartbeat within the window; `missing`
    ///     counts those that did not
    /// @param sinceMs the leader's Unix time when the rule tripped; 0 if it is not tripped
    /// @param explanation a message with the counts and the conditions for resuming evictions
    public record Scope(
            String namespace,
            String name,
            boolean tripped,
            int expected,
            int missing,
            long sinceMs,
            String explanation) {}
}
