package io.mainstay.keyspace.rules;

/// Bounds the work of one command, script or transaction. A step is about one Lua operation.
///
/// Replicas must agree on whether a command fits, so the costs are part of the log's format. They
/// may depend on the data, but not on the shape of a tree, which a restore changes.
public final class Budget {

    public static final long MAX_STEPS = 50_000_000;

    private static final int STEPS_PER_READ = 20;
    private static final int STEPS_PER_WRITE = 80;
    private static final int BYTES_COPIED_PER_STEP = 2;
    private static final int BYTES_SCANNED_PER_STEP = 16;

    private static final int MAX_SCRIPT_MEMORY_MIB = 64;
    private static final int MAX_SHARES = 8;

    /// A little below 64 MiB, because the JVM reports less than its `-Xmx`.
    private static final long HEAP_BYTES_PER_SHARE = 60L << 20;

    private final long maxSteps;
    private final int scriptMemoryMib;
    private long remaining;

    public Budget(long steps) {
        this(steps, MAX_SCRIPT_MEMORY_MIB);
    }

    private Budget(long steps, int scriptMemoryMib) {
        this.maxSteps = steps;
        this.scriptMemoryMib = scriptMemoryMib;
        remaining = steps;
    }

    /// Returns the budget of a request, which is smaller below 512 MiB of heap. Steps also bound
    /// allocations, and a log entry that exhausts the heap would stop every replica at every start.
    public static Budget forHeap(long heapBytes) {
        int shares = Math.clamp(heapBytes / HEAP_BYTES_PER_SHARE, 1, MAX_SHARES);
        return new Budget(
                MAX_STEPS / MAX_SHARES * shares, MAX_SCRIPT_MEMORY_MIB / MAX_SHARES * shares);
    }

    public int scriptMemoryMib() {
        return scriptMemoryMib;
    }

    public long used() {
        return maxSteps - remaining;
    }

    public long remaining() {
        return remaining;
    }

    public boolean isExhausted() {
        return remaining < 0;
    }

    /// Takes steps from the budget, and aborts the execution if too few are left.
    public void charge(long steps) {
        if (steps > remaining) {
            remaining = -1;
            throw new ExecutionAbortedException(
                    "ERR command exceeded the work limit of "
                            + maxSteps
                            + " steps and had no effect; process fewer elements at a time");
        }
        remaining -= steps;
    }

    public void chargeReads(long elements) {
        charge(Math.min(elements, Integer.MAX_VALUE) * STEPS_PER_READ);
    }

    public void chargeWrites(long elements) {
        charge(Math.min(elements, Integer.MAX_VALUE) * STEPS_PER_WRITE);
    }

    /// Charges for finding a stored name in another collection.
    public void chargeLookup(byte[] name) {
        charge(STEPS_PER_READ + name.length / BYTES_SCANNED_PER_STEP);
    }

    public void chargeCopy(long bytes) {
        charge(bytes / BYTES_COPIED_PER_STEP);
    }

    public void chargeScan(long bytes) {
        charge(bytes / BYTES_SCANNED_PER_STEP);
    }
}
