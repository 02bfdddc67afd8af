package io.mainstay.bench.amqp;

import io.mainstay.bench.kernel.RawDiskBaseline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Measures the throughput limit of any broker that confirms only synced messages. One thread
/// repeatedly appends a full window of bodies to one file and syncs it.
record RawAppendBaseline(Path file) {

    private static final long DURATION_NANOS = 2_000_000_000L;

    /// Returns the number of bodies appended and synced per second.
    double perSecond(int bytes, int window) throws IOException {
        try (RawDiskBaseline disk = new RawDiskBaseline(file)) {
            disk.run(bytes * window, bytes, DURATION_NANOS / 4);
            return disk.run(bytes * window, bytes, DURATION_NANOS).perSecond();
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
