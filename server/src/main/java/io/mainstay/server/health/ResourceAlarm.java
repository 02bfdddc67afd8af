package io.mainstay.server.health;

import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/// Blocks all publishers of this node while their messages would be rejected for lack of disk
/// space, or while memory use is above its watermark. Thread-safe.
public final class ResourceAlarm implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ResourceAlarm.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final BooleanSupplier diskFull;
    private final BooleanSupplier rejectsMessages;
    private final MemoryAlarm memory;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Threads.Handle task;
    private volatile boolean diskLow;
    private volatile boolean memoryLow;
    private volatile boolean areMessagesRejected;

    /// @param diskFull polled ten times per second
    /// @param rejectsMessages whether messages are rejected although this disk may not be full;
    ///     polled as often
    public ResourceAlarm(
            BooleanSupplier diskFull,
            BooleanSupplier rejectsMessages,
            MemoryAlarm memory,
            Threads threads) {
        this.rejectsMessages = rejectsMessages;
        this.diskFull = diskFull;
        this.memory = memory;
        this.diskLow = diskFull.getAsBoolean();
        this.areMessagesRejected = rejectsMessages.getAsBoolean();
        this.memoryLow = memory.isLow();
        this.task = threads.every("mainstay-alarms", CHECK_INTERVAL, this::check);
    }

    private void check() {
        boolean wasBlocked = isBlocked();
        boolean disk = diskFull.getAsBoolean();
        if (disk != diskLow) {
            LOG.warn(disk ? "Disk space is low" : "Disk space is no longer low");
            diskLow = disk;
        }
        areMessagesRejected = rejectsMessages.getAsBoolean();
        boolean low = memory.check();
        if (low != memoryLow) {
            LOG.warn("Memory is {}low: {}", low ? "" : "no longer ", memory.describe());
            memoryLow = low;
        }
        if (isBlocked() != wasBlocked) {
            LOG.warn(
                    wasBlocked ? "Publishers are unblocked" : "Publishers are blocked: {}",
                    reason());
            listeners.forEach(Runnable::run);
        }
    }

    public boolean isDiskLow() {
        return diskLow;
    }

    public MemoryAlarm memory() {
        return memory;
    }

    public boolean isBlockedByDisk() {
        return diskLow || areMessagesRejected;
    }

    public boolean isBlocked() {
        return isBlockedByDisk() || memoryLow;
    }

    /// Returns the reason if publishers are blocked, otherwise an empty string.
    public String activeReason() {
        return isBlocked() ? reason() : "";
    }

    /// Uses RabbitMQ's wording.
    public String reason() {
        if (isBlockedByDisk() && memoryLow) {
            return "low on memory & disk";
        }
        return memoryLow ? "low on memory" : "low on disk";
    }

    /// Registers a listener that runs on the polling thread after each change.
    public void addListener(Runnable changed) {
        listeners.add(changed);
    }

    @Override
    public void close() {
        task.close();
    }
}
