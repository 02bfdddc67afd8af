package io.mainstay.head.base.status;

import java.util.Map;

/// The memory use of a node.
///
/// @param neededBytes the memory in use, excluding garbage
/// @param roomBytes the size that any store can still add, unless its own max is lower
/// @param state all stores together
/// @param stores each store, by name
/// @param buffers all pools on the heap together
/// @param direct all pools outside the heap together
/// @param pools each pool that holds memory, by name, and its parts as `pool/owner`
public record MemoryJson(
        long neededBytes,
        long heapUsedBytes,
        long heapMaxBytes,
        long roomBytes,
        MemoryUseJson state,
        Map<String, MemoryUseJson> stores,
        MemoryUseJson buffers,
        MemoryUseJson direct,
        Map<String, MemoryUseJson> pools) {}
