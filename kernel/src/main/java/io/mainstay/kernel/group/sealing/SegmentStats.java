package io.mainstay.kernel.group.sealing;

import java.util.List;

/// The state of a node's sealed segments. The totals count from the start of the process.
///
/// @param garbageBytes the released payloads that are known to remain in files
/// @param sealedBytes total payload bytes moved out of the journal
/// @param rewrittenBytes total payload bytes copied by compaction and repair
/// @param corrupt the error of each corrupt segment that is not repaired yet
/// @param sealingErrors the error of each replica that cannot seal, and so retains the journal
/// @param cleaningErrors the errors of replicas that cannot delete or compact their segments
public record SegmentStats(
        int files,
        long bytes,
        long garbageBytes,
        long sealedBytes,
        long rewrittenBytes,
        long scrubbedBytes,
        long repairs,
        List<String> corrupt,
        List<String> sealingErrors,
        List<String> cleaningErrors) {}
