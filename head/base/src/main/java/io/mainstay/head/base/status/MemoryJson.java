package io.mainstay.head.base.status;

import java.util.Map;

/// The memory use of a node.
///
/// @param neededBytes the memory in use, excluding garbage
/// @param state all stores together
/// @param stores each store, by name
public record MemoryJson(
        long neededBytes,
        long heapUsedBytes,
        long heapMaxBytes,
        MemoryUseJson state,
        Map<String, MemoryUseJson> stores) {}
