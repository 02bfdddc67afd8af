package io.mainstay.kernel.archive;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The restore points of an archive, as one listing has shown them. Immutable.
public final class RestoreWindow {

    /// A run of restore points that no gap interrupts.
    public record Range(Instant from, Instant to, int points) {
        @Override
        public String toString() {
            return from + " to " + to;
        }
    }

    private final LogArchive archive;
    private final List<PointName> points;
    private final Set<PointId> ids;

    public RestoreWindow(LogArchive archive) throws IOException {
        this.archive = archive;
        this.points = archive.pointsAfter(PointId.NONE);
        this.ids = points.stream().map(PointName::id).collect(Collectors.toSet());
    }

    /// Pruning deletes the point before a base first.
    private boolean isRestorable(PointName point) {
        return ids.contains(point.base());
    }

    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (int first = 0, next = 0; next <= points.size(); next++) {
            if (next == points.size() || !isRestorable(points.get(next))) {
                if (next > first) {
                    ranges.add(new Range(timeOf(first), timeOf(next - 1), next - first));
                }
                first = next + 1;
            }
        }
        return ranges;
    }

    private Instant timeOf(int index) {
        return Instant.ofEpochMilli(points.get(index).timeMs());
    }

    /// Returns the newest restore point.
    public ArchivePoint latest() throws IOException {
        PointName newest = lastUpTo(Long.MAX_VALUE);
        if (newest == null) {
            throw new IOException(
                    "The archive of cluster %s has no restore point yet: see 'mainstay status' at that cluster"
                            .formatted(archive.cluster()));
        }
        return archive.read(newest);
    }

    /// Returns the last restore point at or before `time`.
    ///
    /// @throws IOException with a user-facing message if the time is in no [Range]
    public ArchivePoint at(Instant time) throws IOException {
        List<Range> ranges = ranges();
        if (ranges.stream().noneMatch(each -> !time.isBefore(each.from) && !time.isAfter(each.to))
                || !(lastUpTo(time.toEpochMilli()) instanceof PointName chosen)) {
            throw new IOException(
                    "%s is outside the restore window of cluster %s (available: %s)"
                            .formatted(
                                    time,
                                    archive.cluster(),
                                    ranges.isEmpty()
                                            ? "no restore point yet"
                                            : ranges.stream()
                                                    .map(Range::toString)
                                                    .collect(Collectors.joining(", "))));
        }
        int next = points.indexOf(chosen) + 1;
        if (next < points.size() && chosen.timeMs() < time.toEpochMilli()) {
            PointId previous = archive.read(points.get(next)).previous();
            if (previous.isAfter(chosen.id())) {
                throw new LogArchive.DamagedException(
                        "The archive has a gap: point %s is missing. The last restore point before it is %s"
                                .formatted(previous, timeOf(next - 1)));
            }
        }
        return archive.read(chosen);
    }

    private @Nullable PointName lastUpTo(long timeMs) {
        return points.reversed().stream()
                .filter(point -> point.timeMs() <= timeMs && isRestorable(point))
                .findFirst()
                .orElse(null);
    }

    /// Deletes what no restore to `fromMs` or later needs.
    void pruneBefore(long fromMs) throws IOException {
        PointId base = PointId.NONE;
        // Stops at the first later point, in case a clock has stepped back.
        for (PointName point : points) {
            if (point.timeMs() > fromMs) {
                break;
            }
            base = isRestorable(point) ? point.base() : base;
        }
        PointId reached = base;
        // A new leader may continue with an older base than a late point of its predecessor.
        PointId kept =
                points.stream()
                        .filter(point -> point.timeMs() > fromMs && isRestorable(point))
                        .map(PointName::base)
                        .filter(reached::isAfter)
                        .min(PointId::compareTo)
                        .orElse(reached);
        if (kept.isAfter(PointId.NONE)) {
            archive.deleteBefore(kept);
        }
    }

    /// Returns the time of the oldest point, or 0.
    long oldestMs() {
        return points.stream().mapToLong(PointName::timeMs).min().orElse(0);
    }
}
