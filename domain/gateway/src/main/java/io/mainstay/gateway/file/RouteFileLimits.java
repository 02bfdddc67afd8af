package io.mainstay.gateway.file;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.gateway.plan.GatewayLimits;

/// Bounds the memory used to read one route file. The limits shrink with the heap, since a node
/// exits when its heap is exhausted.
final class RouteFileLimits {

    static final long MAX_BYTES =
            Math.min(GatewayLimits.MAX_FILE_BYTES, HeapLimit.ROUTE_FILE.value());

    /// The maximum number of properties after aliases are expanded; a simple route has four.
    static final long MAX_VALUES = HeapLimit.ROUTE_FILE_VALUES.value();

    /// The maximum total length of keys and values after aliases are expanded.
    static final long MAX_CHARS = HeapLimit.ROUTE_FILE_CHARS.value();

    static final String ADVICE = "; if the heap is small, a larger heap raises this limit";

    static final PropertyLimits PROPERTIES = new PropertyLimits(MAX_VALUES, MAX_CHARS, ADVICE);

    private RouteFileLimits() {}
}
