package io.mainstay.registry.service;

import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.lease.ProtectionConfig;

import java.time.Duration;
import java.util.Set;

/// The registry's configuration.
///
/// @param recentWindowMs how long a change stays in `RegistryView.recent`; 180,000, as Eureka
///     clients expect
/// @param pushBytesPerSecond limit for all pushes to service subscribers together; 0 for none
/// @param maxPendingBytes limit on the queued commands of one raft group; further commands are
///     rejected
/// @param isolationTimeout time without a leader after which a node accepts registrations
///     provisionally
/// @param consistentNamespaces namespaces that accept no provisional registrations;
///     [IsolationDetector#ALL_NAMESPACES] for all
public record RegistryConfig(
        RegistryLimits limits,
        ProtectionConfig protection,
        long recentWindowMs,
        long pushBytesPerSecond,
        long maxPendingBytes,
        Duration isolationTimeout,
        Set<String> consistentNamespaces) {

    public RegistryConfig {
        consistentNamespaces = Set.copyOf(consistentNamespaces);
    }

    public static final RegistryConfig DEFAULT =
            new RegistryConfig(
                    RegistryLimits.DEFAULT,
                    ProtectionConfig.DEFAULT,
                    180_000,
                    0,
                    64L << 20,
                    Duration.ofSeconds(10),
                    Set.of());
}
