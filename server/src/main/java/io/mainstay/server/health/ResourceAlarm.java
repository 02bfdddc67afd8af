package io.mainstay.server.health;

import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/// Blocks publishers while free disk space is below its watermark, where the journal would reject
/// their messages, or while memory use is above its watermark. Thread-safe.
public final class ResourceAlarm implements PublishAlarm, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ResourceAlarm.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final BooleanSupplier diskFull;
    private final BooleanSupplier quorumDiskFull;
    private final MemoryAlarm memory;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Threads.Handle task;
    private volatile boolean diskLow;
    private volatile boolean memoryLow;
    private volatile boolean quorumDiskLow;

    /// @param diskFull polled ten times per second
    /// @param quorumDiskFull whether a majority of replicas is low on disk, so that writes are
    ///     rejected
    public ResourceAlarm(
            BooleanSupplier diskFull,
            BooleanSupplier quorumDiskFull,
            MemoryAlarm memory,
            Threads threads) {
        this.quorumDiskFull = quorumDiskFull;
        this.diskFull = diskFull;
        this.memory = memory;
        this.diskLow = diskFull.getAsBoolean();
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
        quorumDiskLow = quorumDiskFull.getAsBoolean();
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

    @Override
    public boolean isBlocked() {
        return diskLow || quorumDiskLow || memoryLow;
    }

    /// Uses RabbitMQ's wording.
    @Override
    public String reason() {
        if ((diskLow || quorumDiskLow) && memoryLow) {
            return "low on memory & disk";
        }
        return memoryLow ? "low on memory" : "low on disk";
    }

    @Override
    public void addListener(Runnable changed) {
        listeners.add(changed);
    }

    @Override
    public void close() {
        task.close();
    }
}
