package io.mainstay.kernel.archive;

import java.time.Duration;
import java.util.function.LongSupplier;

/// The intervals and limits of a [LogArchiver].
///
/// @param interval the time between two cuts
/// @param window the time for which restore points are kept
/// @param pruneInterval the time between two deletions of older ones
/// @param objectBytes the size of a full log object
/// @param minBytesPerBase a new base is due once the logs since the last exceed both this and that base
/// @param maxBaseAge it is also due at this age
/// @param maxHeldBytes the journal that a node keeps for entries that are not archived yet; must not block
/// @param maxHeldHeapBytes the heap for the index of those entries
public record ArchiveConfig(
        Duration interval,
        Duration window,
        Duration pruneInterval,
        int objectBytes,
        long minBytesPerBase,
        Duration maxBaseAge,
        LongSupplier maxHeldBytes,
        long maxHeldHeapBytes) {}
