package io.mainstay.messaging.queue.ingress;

import java.util.concurrent.atomic.AtomicLong;

/// Generates ids for messages and transactions that span several log entries. An id consists of a
/// process id and a counter. Thread-safe.
public final class UploadIdGenerator {

    private final long process;
    private final AtomicLong last = new AtomicLong();

    /// @param process a random id of the process
    public UploadIdGenerator(long process) {
        this.process = process;
    }

    public long process() {
        return process;
    }

    /// Returns a number that is unique within this process.
    public long next() {
        return last.incrementAndGet();
    }
}
