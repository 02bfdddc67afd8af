package io.mainstay.head.base.traffic;

/// A count since the start of a node or a connection, and its recent rate.
///
/// @param perKilosecond the rate in thousandths per second, so that sums are exact
public record CountAndRate(long total, long perKilosecond) {

    public static final CountAndRate ZERO = new CountAndRate(0, 0);

    public CountAndRate plus(CountAndRate other) {
        return new CountAndRate(total + other.total, perKilosecond + other.perKilosecond);
    }

    public double perSecond() {
        return perKilosecond / 1e3;
    }
}
