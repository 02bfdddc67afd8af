package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.gateway.plan.GatewayLimits;

/// Bounds the memory used to read one route file. The limits shrink with the heap, since a node
/// exits when its heap is exhausted.
final class RouteFileLimits {

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    static final long MAX_BYTES = Math.min(GatewayLimits.MAX_FILE_BYTES, HEAP_BYTES / 32);

    /// The maximum number of properties after aliases are expanded; a simple route has four.
    static final long MAX_VALUES = Math.min(2_000_000, HEAP_BYTES / 3_500);

    /// The maximum total length of keys and values after aliases are expanded.
    static final long MAX_CHARS = Math.min(64 << 20, HEAP_BYTES / 20);

    static final String ADVICE = "; if the heap is small, a larger heap raises this limit";

    static final PropertyLimits PROPERTIES = new PropertyLimits(MAX_VALUES, MAX_CHARS, ADVICE);

    private RouteFileLimits() {}
}
