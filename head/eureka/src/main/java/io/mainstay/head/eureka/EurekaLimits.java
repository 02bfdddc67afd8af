package io.mainstay.head.eureka;

/// Size limits of one Eureka request, in addition to the listener's limits. The registry has its
/// own limits on what it stores.
///
/// A Eureka server sends at most 250 instances per batch, which is well below 1 MB with typical
/// metadata.
final class EurekaLimits {

    static final int MAX_REGISTRATION_BYTES = 1 << 20;
    static final int MAX_BATCH_BYTES = 8 << 20;
    static final int MAX_BATCH_ITEMS = 1_000;
    static final int MAX_METADATA_KEYS = 1_000;

    /// Max nesting depth. Eureka's own documents need four levels.
    static final int MAX_DEPTH = 32;

    /// Max characters in a service name or instance id.
    static final int MAX_NAME_LENGTH = 512;

    private EurekaLimits() {}
}
