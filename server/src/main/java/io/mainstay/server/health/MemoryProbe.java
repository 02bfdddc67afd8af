package io.mainstay.server.health;

/// Measures the memory use of the process.
interface MemoryProbe {

    Reading read();

    /// Runs a garbage collection, so that the next reading shows the live size.
    void collect();

    /// @param usedBytes the usage of the heap's old generation, including garbage
    /// @param liveBytes the usage of the old generation after its last full collection; 0 before
    ///     the first one
    /// @param liveMaxBytes see [io.mainstay.common.memory.JvmMemory#tenuredBytes]
    /// @param directBytes the usage of off-heap buffers
    /// @param directMaxBytes the limit of off-heap buffers
    record Reading(
            long usedBytes,
            long liveBytes,
            long liveMaxBytes,
            long directBytes,
            long directMaxBytes) {

        boolean directReaches(double fraction) {
            return directBytes >= fraction * directMaxBytes;
        }

        boolean usedReaches(double fraction) {
            return usedBytes >= fraction * liveMaxBytes;
        }

        boolean heapReaches(double fraction) {
            return liveBytes >= fraction * liveMaxBytes;
        }
    }
}
