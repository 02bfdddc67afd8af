package io.mainstay.common.memory;

/// A limit that grows with the memory: its bytes divided by `divisor`, between `min` and `max`.
public record Share(long divisor, long min, long max) {

    static Share of(long divisor) {
        return new Share(divisor, 0, Long.MAX_VALUE);
    }

    public long applyTo(long bytes) {
        return Math.clamp(bytes / divisor, min, max);
    }
}
