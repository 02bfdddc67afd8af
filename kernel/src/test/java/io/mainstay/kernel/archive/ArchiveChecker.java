package io.mainstay.kernel.archive;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.engine.LogMarker.Mark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/// Follows an archive with a standby that loses power, and compares its state at every restore point
/// with the source's history.
final class ArchiveChecker {

    /// @param cause the ticket whose acknowledgement preceded this one's write; 0 for none
    record Ticket(int group, long cause) {}

    final Map<Long, Ticket> tickets = new TreeMap<>();

    /// The tickets of each group's committed log, by offset. An entry has one.
    final Map<Integer, TreeMap<Long, Long>> applied = new TreeMap<>();

    /// Each group's committed batches by offset, from which bases are made.
    final Map<Integer, TreeMap<Long, ByteBuffer>> batches = new TreeMap<>();

    final Set<PointId> chains = new TreeSet<>();
    int checkedPoints;
    boolean hasTrimmedLog;
    ArchivePoint reached;

    private final LogArchive archive;
    private final SplittableRandom random = new SplittableRandom(1);
    private SimStandby standby;

    ArchiveChecker(LogArchive archive) {
        this.archive = archive;
    }

    void follow() {
        try {
            List<PointName> names =
                    archive.pointsAfter(reached == null ? PointId.NONE : reached.id());
            for (PointName name : names) {
                // The write of a point may have been corrupted, and is then repeated or abandoned.
                if (name.base().isAfter(PointId.NONE)
                        && tryRead(name) instanceof ArchivePoint point) {
                    advanceTo(point);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ArchivePoint tryRead(PointName name) throws IOException {
        try {
            return archive.read(name);
        } catch (LogArchive.DamagedException e) {
            return null;
        }
    }

    private void advanceTo(ArchivePoint point) throws IOException {
        if (reached == null || !reached.chain().equals(point.chain())) {
            restore(point);
            return;
        }
        if (random.nextInt(8) == 0) {
            appendUpTo(reached.id(), point);
            standby.powerCut();
            check(reached);
        }
        appendUpTo(reached.id(), point);
        check(point);
    }

    /// Restores a point from its base, on a new standby.
    void restore(ArchivePoint point) throws IOException {
        PointId base = point.base().after();
        PointName after =
                archive.pointsAfter(PointId.NONE).stream()
                        .filter(name -> name.id().equals(base))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("point " + base + " was pruned"));
        standby = new SimStandby(archive, random.nextLong());
        for (var end : archive.read(after).cut().ends().entrySet()) {
            var log = batches.getOrDefault(end.getKey(), new TreeMap<>());
            standby.load(
                    end.getKey(), List.copyOf(log.headMap(end.getValue().endOffset()).values()));
        }
        appendUpTo(base, point);
        chains.add(point.chain());
        check(point);
    }

    private void appendUpTo(PointId from, ArchivePoint last) throws IOException {
        for (PointName name : archive.pointsAfter(from)) {
            if (!name.id().isAfter(last.id())
                    && tryRead(name) instanceof ArchivePoint point
                    && point.chain().equals(last.chain())) {
                standby.replayer.append(archive.load(name));
            }
        }
    }

    private void check(ArchivePoint point) throws IOException {
        standby.replayer.sync();
        standby.replayer.commit(point);
        standby.replayer.awaitApplied();
        Map<Integer, Mark> current = new TreeMap<>(point.cut().ends());
        point.cut().stale().forEach(current::remove);
        Set<Long> restored = new HashSet<>();
        current.forEach(
                (group, end) -> {
                    List<Long> expected =
                            new ArrayList<>(
                                    applied.getOrDefault(group, new TreeMap<>())
                                            .headMap(end.endOffset())
                                            .values());
                    SimHost.require(
                            standby.tickets(group).equals(expected),
                            "point %s restores group %d as %s, not %s",
                            point.id(),
                            group,
                            standby.tickets(group),
                            expected);
                    restored.addAll(expected);
                });
        for (long ticket : restored) {
            long cause = tickets.get(ticket).cause;
            SimHost.require(
                    cause == 0
                            || restored.contains(cause)
                            || !current.containsKey(tickets.get(cause).group),
                    "point %s has ticket %d without its cause",
                    point.id(),
                    ticket);
        }
        reached = point;
        checkedPoints++;
        hasTrimmedLog |= standby.hasTrimmedLog();
    }
}
