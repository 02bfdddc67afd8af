package io.mainstay.kernel.group.segment;

import io.mainstay.kernel.journal.JournalStats;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Tracks how much of each linked journal segment is in use. A file counts once the journal has released it.
///
/// This only decides what is compacted: the file system frees a file with its last link. Thread-safe.
public final class LinkedFileUsage {
    public record Link(SegmentStore store, SealedSegment segment) {}

    /// @param garbageShare the part of the file without live payloads
    public record SparseFile(double garbageShare, List<Link> links) {}

    private static final class Usage {
        final Map<Link, Long> liveBytesByLink = new LinkedHashMap<>();
        long listedBytes;
        long liveBytes;
    }

    private final TreeMap<Long, Usage> byJournalSegment = new TreeMap<>();

    /// The negative keys in `byJournalSegment` of files that had only one link when they were added.
    private final Map<Link, Long> unsharedKeys = new HashMap<>();

    private long lastUnsharedKey;
    private int linkCount;
    private long listedBytes;
    private long liveBytes;

    /// Adds a linked segment whose file has no other name, as in a directory that was copied file by file.
    synchronized void addUnshared(SegmentStore store, SealedSegment segment) {
        unsharedKeys.put(new Link(store, segment), --lastUnsharedKey);
        add(store, segment);
    }

    private long keyOf(SegmentStore store, SealedSegment segment) {
        return unsharedKeys.getOrDefault(new Link(store, segment), segment.journalSegment());
    }

    /// Ignores a segment that is not linked.
    synchronized void add(SegmentStore store, SealedSegment segment) {
        if (segment.isLinked()) {
            Usage file = byJournalSegment.computeIfAbsent(keyOf(store, segment), _ -> new Usage());
            file.liveBytesByLink.put(new Link(store, segment), segment.payloadBytes());
            count(file, segment.payloadBytes(), segment.payloadBytes());
            linkCount++;
        }
    }

    synchronized void remove(SegmentStore store, SealedSegment segment) {
        Usage file = byJournalSegment.get(keyOf(store, segment));
        if (file != null
                && file.liveBytesByLink.remove(new Link(store, segment)) instanceof Long live) {
            count(file, -segment.payloadBytes(), -live);
            linkCount--;
            if (file.liveBytesByLink.isEmpty()) {
                byJournalSegment.remove(keyOf(store, segment));
            }
            unsharedKeys.remove(new Link(store, segment));
        }
    }

    /// Records the size of the live payloads of a segment.
    public synchronized void onMeasured(SegmentStore store, SealedSegment segment, long bytes) {
        Usage file = byJournalSegment.get(keyOf(store, segment));
        if (file != null
                && file.liveBytesByLink.replace(new Link(store, segment), bytes)
                        instanceof Long before) {
            count(file, 0, bytes - before);
        }
    }

    private void count(Usage file, long listed, long live) {
        file.listedBytes += listed;
        file.liveBytes += live;
        listedBytes += listed;
        liveBytes += live;
    }

    public synchronized int linkCount() {
        return linkCount;
    }

    /// Returns the storage class of the segments that link a file, if there are any.
    public synchronized Optional<Long> linkedClass(long journalSegment) {
        return Stream.ofNullable(byJournalSegment.get(journalSegment))
                .flatMap(file -> file.liveBytesByLink.keySet().stream())
                .map(link -> link.segment().storageClass())
                .findFirst();
    }

    /// Returns the bytes of the files that belong to no sealed segment.
    public synchronized long unlistedBytes(JournalStats journal) {
        return bytesExcept(journal, listedBytes, file -> file.listedBytes);
    }

    /// Returns the bytes of the files that are known to belong to no live payload.
    public synchronized long garbageBytes(JournalStats journal) {
        return bytesExcept(journal, liveBytes, file -> file.liveBytes);
    }

    private long bytesExcept(JournalStats journal, long totalUsed, ToLongFunction<Usage> used) {
        long bytes = (long) byJournalSegment.size() * journal.segmentBytes() - totalUsed;
        for (Usage inJournal : byJournalSegment.tailMap(journal.oldestSegment()).values()) {
            bytes -= journal.segmentBytes() - used.applyAsLong(inJournal);
        }
        return bytes;
    }

    /// Returns the file with the most garbage among those whose links all match, or null.
    public synchronized @Nullable SparseFile sparsest(
            JournalStats journal, Predicate<Link> filter) {
        Usage found = null;
        for (Usage file : byJournalSegment.headMap(journal.oldestSegment()).values()) {
            if ((found == null || file.liveBytes < found.liveBytes)
                    && file.liveBytesByLink.keySet().stream().allMatch(filter)) {
                found = file;
            }
        }
        return found == null
                ? null
                : new SparseFile(
                        1 - (double) found.liveBytes / journal.segmentBytes(),
                        List.copyOf(found.liveBytesByLink.keySet()));
    }
}
