package io.mainstay.server.health;

import io.mainstay.platform.Clock;

import java.time.Duration;

/// Decides whether memory is so low that publishers must be blocked. A queue needs little heap
/// however long it is, but connections, unacked deliveries, open transactions and the queues
/// themselves need some. The watermark stops their growth before the process runs out of memory.
///
/// The alarm is raised at the watermark and cleared [#HYSTERESIS] below it, separately for the heap
/// and for direct memory. Only a collection reveals the live size, and the next one may come too
/// late. So this class forces a collection when old generation usage is halfway between the
/// watermark and full, at most once per [#MIN_GC_INTERVAL]. It also forces one before it raises the
/// alarm for the heap, because G1's mixed collections leave garbage.
///
/// While the heap is the cause of the alarm, it forces a collection every [#ALARM_GC_INTERVAL].
/// With publishers blocked little is allocated, so the memory that consumers free would otherwise
/// go unnoticed.
///
/// One thread calls [#check]; any thread may read the result.
public final class MemoryAlarm {

    /// A fraction of the maximum.
    static final double HYSTERESIS = 0.05;

    static final Duration ALARM_GC_INTERVAL = Duration.ofSeconds(10);

    static final Duration MIN_GC_INTERVAL = Duration.ofSeconds(1);

    private final MemoryProbe probe;
    private final double watermark;
    private final Clock clock;
    private long lastGcNanos;
    private boolean isHeapLow;
    private boolean isDirectLow;
    private volatile boolean low;
    private volatile MemoryProbe.Reading last;

    /// @param watermarkPercent applies separately to the heap's old generation and to direct buffer
    ///     memory
    public MemoryAlarm(MemoryProbe probe, int watermarkPercent, Clock clock) {
        this.probe = probe;
        this.watermark = watermarkPercent / 100.0;
        this.clock = clock;
        this.lastGcNanos = clock.nanoTime();
        this.last = probe.read();
        update(last, true);
    }

    /// @return whether memory is low now
    boolean check() {
        MemoryProbe.Reading now = probe.read();
        boolean isSuspect = now.usedReaches((1 + watermark) / 2) || now.heapReaches(watermark);
        boolean confirms = !isHeapLow && isSuspect && hasElapsed(MIN_GC_INTERVAL);
        update(confirms ? collect() : now, confirms);
        if (isHeapLow && hasElapsed(ALARM_GC_INTERVAL)) {
            collect();
        }
        return low;
    }

    /// @param isConfirmed whether the reading may raise the alarm for the heap
    private void update(MemoryProbe.Reading now, boolean isConfirmed) {
        last = now;
        isHeapLow =
                isHeapLow
                        ? now.heapReaches(watermark - HYSTERESIS)
                        : isConfirmed && now.heapReaches(watermark);
        isDirectLow = now.directReaches(isDirectLow ? watermark - HYSTERESIS : watermark);
        low = isHeapLow || isDirectLow;
    }

    private boolean hasElapsed(Duration sinceLastGc) {
        return clock.nanoTime() - lastGcNanos >= sinceLastGc.toNanos();
    }

    private MemoryProbe.Reading collect() {
        probe.collect();
        lastGcNanos = clock.nanoTime();
        return probe.read();
    }

    public boolean isLow() {
        return low;
    }

    /// Returns the live heap plus the direct buffers at the last check.
    public long usedBytes() {
        return last.liveBytes() + last.directBytes();
    }

    /// Returns the direct buffers at the last check.
    public long directBytes() {
        return last.directBytes();
    }

    /// Returns the combined watermark of heap and direct buffers.
    long limitBytes() {
        return (long) (watermark * (last.liveMaxBytes() + last.directMaxBytes()));
    }

    String describe() {
        MemoryProbe.Reading now = last;
        return "live heap %d of %d MiB, buffers %d of %d MiB, watermark %.0f %%"
                .formatted(
                        now.liveBytes() >> 20,
                        now.liveMaxBytes() >> 20,
                        now.directBytes() >> 20,
                        now.directMaxBytes() >> 20,
                        watermark * 100);
    }
}
