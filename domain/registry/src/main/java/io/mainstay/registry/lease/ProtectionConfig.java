package io.mainstay.registry.lease;

/// The thresholds of eviction protection, which treats many missing instances as a network fault
/// and suspends their eviction.
///
/// @param enabled if false, evictions are never suspended
/// @param serviceRatio a service trips above this share of missing instances, if it has at least
///     `serviceMin` instances
/// @param serviceMin 4 by default
/// @param smallServiceMin a smaller service with at least this many instances trips if all are
///     missing and another service also has missing instances
/// @param globalRatio the global rule trips above this share of missing instances, if at least
///     `globalMin` are missing. Also the share of all hosts that may fail at once and be considered
///     dead; see [HostFailureDetector]
/// @param globalMin 10 by default
/// @param clearRatio protection ends when the missing share stays below this for `clearAfterMs`
/// @param clearAfterMs 10,000 by default; also how long an evicted instance still counts as missing
/// @param maxSuspendMs the longest suspension of one instance's eviction, 300,000 by default
/// @param probeConcurrency maximum number of concurrent probes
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

    /// Returns a copy with the thresholds that an operator can configure.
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
