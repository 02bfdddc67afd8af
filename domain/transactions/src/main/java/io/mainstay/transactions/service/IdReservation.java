package io.mainstay.transactions.service;

import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The time up to which a node may have issued [SnowflakeIds], in the file `ids` of its data
/// directory. The next process starts above it, whatever its clock says. Thread-safe.
final class IdReservation {
    private static final Logger LOG = LoggerFactory.getLogger(IdReservation.class);
    private static final String FILE = "ids";

    /// The generator follows the clock to half of this before the end. The other half has 245
    /// million ids, for the time until the next extension.
    private static final long AHEAD_MS = 60_000;

    private final Disk disk;
    private final long firstMs;
    private volatile long endMs;

    /// Blocks.
    IdReservation(Disk disk, long nowMs) {
        this.disk = disk;
        this.firstMs = read();
        extend(Math.max(firstMs, nowMs));
    }

    /// Returns the first millisecond that no earlier process has used.
    long firstMs() {
        return firstMs;
    }

    /// Returns the time up to which the generator may follow the clock.
    long limitMs() {
        return endMs - AHEAD_MS / 2;
    }

    /// Keeps the reservation ahead of a time. Blocks if it writes.
    synchronized void extend(long timeMs) {
        if (timeMs < limitMs()) {
            return;
        }
        long nextMs = timeMs + AHEAD_MS;
        try {
            // In place and within one sector, so that it is atomic and needs no free space.
            boolean isNew = !disk.exists(FILE);
            try (Disk.File file = disk.open(FILE, true)) {
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, nextMs), 0);
                file.sync();
            }
            if (isNew) {
                disk.syncDirectory("");
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot reserve transaction ids, which may repeat if the clock is set back before a restart: {}",
                    e.toString());
        }
        endMs = nextMs;
    }

    private long read() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
        try {
            if (disk.exists(FILE)) {
                try (Disk.File file = disk.open(FILE, false)) {
                    file.read(bytes, 0);
                }
            }
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}", disk.describe(FILE), e.toString());
        }
        long storedMs = bytes.getLong(0);
        return storedMs >>> SnowflakeIds.TIME_BITS == 0 ? storedMs : 0;
    }
}
