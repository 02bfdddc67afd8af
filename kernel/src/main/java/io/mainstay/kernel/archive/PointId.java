package io.mainstay.kernel.archive;

import io.mainstay.common.codec.Encoded;

import java.util.Comparator;
import java.util.Locale;

/// Identifies an [ArchivePoint]. Ids and their keys sort in the order of the cuts.
///
/// @param term the term of `meta` in which the cut was taken. Its leader is the only writer
/// @param number counts the points of that term from 0
@Encoded
public record PointId(int term, long number) implements Comparable<PointId> {
    /// Sorts before every point.
    public static final PointId NONE = new PointId(0, 0);

    private static final Comparator<PointId> ORDER =
            Comparator.comparingInt(PointId::term).thenComparingLong(PointId::number);

    /// Returns the id as a path, on which no directory has more than 1,000 points.
    public String key() {
        return String.format(Locale.ROOT, "%010d/%07d/%03d", term, number / 1_000, number % 1_000);
    }

    static PointId ofKey(String key) {
        return new PointId(
                Integer.parseInt(key.substring(0, 10)),
                Long.parseLong(key.substring(11).replace("/", "")));
    }

    public boolean isAfter(PointId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(PointId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return term + "-" + number;
    }
}
