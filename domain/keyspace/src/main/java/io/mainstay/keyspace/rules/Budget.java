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

    /// Keeps the longest command well below the timeout of the writes that wait for it.
    private static final int MAX_BULK_SHARES = 24;

    /// A script that never ends blocks the keyspace for several seconds at this size.
    private static final int MAX_SCRIPT_STEP_SHARES = 56;

    private static final int MAX_SCRIPT_MEMORY_SHARES = 64;
    private static final int SCRIPT_MEMORY_MIB_PER_SHARE = 10;
    private static final int SCRIPT_REPLY_BYTES_PER_SHARE = 4 << 20;

    private static final int STEPS_PER_BULK_WRITE = 30;
    private static final int MIN_REQUEST_BYTES = 16 << 20;
    private static final int MAX_REQUEST_BYTES = 60 << 20;
    private static final int HEAP_PER_REQUEST_BYTE = 16;

    private final long heapBytes;
    private long maxSteps;
    private int stepsPerBulkWrite = STEPS_PER_WRITE;
    private int scriptMemoryMib;
    private int maxReplyBytes = Execution.MAX_REPLY_BYTES;
    private boolean isLargeScript;
    private long remaining;

    public Budget(long steps) {
        this(steps, MAX_SCRIPT_MEMORY_MIB, 0);
    }

    private Budget(long steps, int scriptMemoryMib, long heapBytes) {
        this.heapBytes = heapBytes;
        this.maxSteps = steps;
        this.scriptMemoryMib = scriptMemoryMib;
        remaining = steps;
    }

    /// Returns the budget of a request, which is smaller below 512 MiB of heap. Steps also bound
    /// allocations, and a log entry that exhausts the heap would stop every replica at every start.
    public static Budget forHeap(long heapBytes) {
        int shares = Math.clamp(heapBytes / HEAP_BYTES_PER_SHARE, 1, MAX_SHARES);
        return new Budget(
                MAX_STEPS / MAX_SHARES * shares,
                MAX_SCRIPT_MEMORY_MIB / MAX_SHARES * shares,
                heapBytes);
    }

    public static int maxRequestBytes(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_PER_REQUEST_BYTE, MIN_REQUEST_BYTES, MAX_REQUEST_BYTES);
    }

    int maxRequestBytes() {
        return maxRequestBytes(heapBytes);
    }

    /// Applies the limits of format level 6. Only a script can loop forever, so other requests get
    /// more steps on a larger heap.
    void allowBulkWork(boolean hasScript) {
        stepsPerBulkWrite = STEPS_PER_BULK_WRITE;
        long bulkSteps =
                MAX_STEPS
                        / MAX_SHARES
                        * Math.min(heapBytes / HEAP_BYTES_PER_SHARE, MAX_BULK_SHARES);
        if (!hasScript && bulkSteps > maxSteps) {
            remaining += bulkSteps - maxSteps;
            maxSteps = bulkSteps;
        }
    }

    /// Lets the limits of a request that is one script grow with a heap of 512 MiB or more. Call before any charge.
    public void allowLargeScript() {
        int shares = Math.clamp(heapBytes / HEAP_BYTES_PER_SHARE, 1, MAX_SCRIPT_MEMORY_SHARES);
        isLargeScript = true;
        if (shares >= MAX_SHARES) {
            maxSteps = MAX_STEPS / MAX_SHARES * Math.min(shares, MAX_SCRIPT_STEP_SHARES);
            remaining = maxSteps;
            scriptMemoryMib = SCRIPT_MEMORY_MIB_PER_SHARE * shares;
            maxReplyBytes = Math.max(maxReplyBytes, SCRIPT_REPLY_BYTES_PER_SHARE * shares);
        }
    }

    /// Whether each byte of a script's reply costs a step, which bounds the replies of a whole
    /// transaction. The limit on its memory bounds that of a single script.
    public boolean chargesReplyBytes() {
        return !isLargeScript;
    }

    int maxReplyBytes() {
        return maxReplyBytes;
    }

    /// Charges for the members of a new collection that shares their names with stored ones.
    public void chargeBulkWrites(int elements) {
        charge((long) elements * stepsPerBulkWrite);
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
