package io.mainstay.registry.lease;

/// When silence of many is taken for a fault of the network rather than death.
///
/// @param enabled false: nothing is ever held
/// @param serviceRatio a service trips above this share of silent instances, if it has at least
///     `serviceMin`
/// @param serviceMin 4 by default
/// @param smallServiceMin a smaller service of at least this many trips if all are silent and
///     another service misses some too
/// @param globalRatio all services trip above this share of silent instances, if at least
///     `globalMin` are silent; also the share of all hosts
///     that may fall silent at a time and be taken for dead machines, see [HostFailureDetector]
/// @param globalMin 10 by default
/// @param clearRatio protection ends when the share stays below this for `clearAfterMs`
/// @param clearAfterMs 10,000 by default; also how long an eviction still counts as a silent
///     instance
/// @param maxSuspendMs an instance is held no longer than this, 300,000 by default
/// @param probeConcurrency probes at one time
/// @param probeIntervalMs time between two probes of one instance
public record ProtectionConfig(
        boolean enabled,
        double serviceRatio,
        int serviceMin,
        int smallServiceMin,
        double globalRatio,
        int globalMin,
        double clearRatio,
        long clearAfterMs,
        long maxSuspendMs,
        int probeConcurrency,
        long probeIntervalMs) {

    public static final ProtectionConfig DEFAULT =
            new ProtectionConfig(true, 0.5, 4, 2, 0.15, 10, 0.05, 10_000, 300_000, 64, 10_000);

    public ProtectionConfig withEnabled(boolean on) {
        return with(on, serviceRatio, serviceMin, globalRatio, globalMin, maxSuspendMs);
    }

    /// With thresholds that an operator set; the rest stays.
    public ProtectionConfig with(
            boolean on,
            double newServiceRatio,
            int newServiceMin,
            double newGlobalRatio,
            int newGlobalMin,
            long newMaxSuspendMs) {
        return new ProtectionConfig(
                on,
                newServiceRatio,
                newServiceMin,
                smallServiceMin,
                newGlobalRatio,
                newGlobalMin,
                clearRatio,
                clearAfterMs,
                newMaxSuspendMs,
                probeConcurrency,
                probeIntervalMs);
    }
}
