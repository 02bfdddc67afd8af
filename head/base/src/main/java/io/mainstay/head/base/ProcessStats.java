package io.mainstay.head.base;

/// What the operating system and the JVM tell of the node's process; all of it is measured. -1: the
/// system does not tell.
///
/// @param openFiles file descriptors in use, and how many there may be
/// @param threads in the process, and how many it may have
/// @param loadAverage threads of the machine that wait for a processor, of the last minute
/// @param gcCount of garbage, and `collectedBytes` what they freed, since the start
/// @param journalBytes written to the journal, with `syncs` and the time that they took
/// @param memory by kind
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

    /// @param heap in use, garbage among it, and `heapCommitted` what the JVM took for it
    /// @param code classes and what was compiled
    /// @param buffers beside the heap: messages on their way to and from sockets
    /// @param resident what the process has of the machine's memory
    public record Memory(long heap, long heapCommitted, long code, long buffers, long resident) {}
}
