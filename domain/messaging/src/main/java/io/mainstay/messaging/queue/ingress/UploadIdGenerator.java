package io.mainstay.messaging.queue.ingress;

import java.util.concurrent.atomic.AtomicLong;

/// Names for what goes to the log in parts, different for each process and each thing. Thread-safe.
public final class UploadIdGenerator {

    private final long process;
    private final AtomicLong last = new AtomicLong();

    /// @param process random for each process
    public UploadIdGenerator(long process) {
        this.process = process;
    }

    public long process() {
        return process;
    }

    /// A number that nothing else of this process has.
    public long next() {
        return last.incrementAndGet();
    }
}
