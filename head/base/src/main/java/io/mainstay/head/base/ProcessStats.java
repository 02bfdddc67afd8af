package io.mainstay.head.base;

/// Measurements of the node's process from the operating system and the JVM. A value is -1 if the
/// system does not report it.
///
/// @param openFiles the file descriptors in use; `maxFiles` is their limit
/// @param threads the threads of the process; `maxThreads` is their limit
/// @param loadAverage the machine's threads waiting for a CPU, over the last minute
/// @param gcCount the garbage collections since startup; `collectedBytes` is the memory they freed
/// @param journalBytes the bytes written to the journal; `syncs` and `syncNanos` are the count and
///     duration of its syncs
/// @param memory the memory use by kind
public record ProcessStats(
        long openFiles,
        long maxFiles,
        long threads,
        long maxThreads,
        long loadAverage,
        long gcCount,
        long collectedBytes,
        long journalBytes,
        long syncs,
        long syncNanos,
        Memory memory) {

    /// @param heap the heap in use, including garbage; `heapCommitted` is the heap that the JVM has
    ///     committed
    /// @param code the memory for classes and compiled code
    /// @param buffers the off-heap buffers for socket I/O
    /// @param resident the resident set size of the process
    public record Memory(long heap, long heapCommitted, long code, long buffers, long resident) {}
}
