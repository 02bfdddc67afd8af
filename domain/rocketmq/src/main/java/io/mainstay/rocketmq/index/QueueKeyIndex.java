package io.mainstay.rocketmq.index;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/// The index files of one queue. They do not overlap, and may leave gaps. One thread adds files, and any may search.
final class QueueKeyIndex {
    /// The size at which a file is no longer extended: 1 MiB.
    static final int FULL_ENTRIES = 1 << 17;

    private static final Logger LOG = LoggerFactory.getLogger(QueueKeyIndex.class);

    /// The limits of one search.
    private static final int MAX_SPANS = 128;

    private static final int MAX_FILES = 256;

    private final Disk disk;
    private final long partition;

    /// By first offset.
    private final NavigableMap<Long, KeyIndexFile> files = new ConcurrentSkipListMap<>();

    QueueKeyIndex(Disk disk, long partition) {
        this.disk = disk;
        this.partition = partition;
    }

    /// Adds a file that is on the disk, and deletes those that it overlaps.
    void adopt(KeyIndexFile file) {
        List<KeyIndexFile> replaced =
                files.headMap(file.to(), false).reversed().values().stream()
                        .takeWhile(old -> old.to() > file.from())
                        .toList();
        files.put(file.from(), file);
        replaced.stream().filter(old -> !old.equals(file)).forEach(this::delete);
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /// Returns the first span from an offset on that no file covers. The last one has no end.
    OffsetSpan gapFrom(long offset) {
        long from = offset;
        for (KeyIndexFile file :
                files.tailMap(Objects.requireNonNullElse(files.floorKey(offset), offset))
                        .values()) {
            if (file.from() > from) {
                return new OffsetSpan(from, file.from());
            }
            from = Math.max(from, file.to());
        }
        return new OffsetSpan(from, Long.MAX_VALUE);
    }

    /// Stores the entries of a span within a gap, together with the preceding file if that is small.
    void add(OffsetSpan span, LongStream entries) throws IOException {
        long from = span.from();
        LongStream all = entries;
        var preceding = files.lowerEntry(from);
        if (preceding != null) {
            KeyIndexFile last = preceding.getValue();
            if (last.to() == from
                    && last.entries() < FULL_ENTRIES
                    && span.to() - last.from() <= KeyIndexFile.MAX_OFFSETS
                    && read(last, Long.MIN_VALUE, Long.MAX_VALUE) instanceof long[] earlier) {
                from = last.from();
                all =
                        LongStream.concat(
                                LongStream.of(earlier),
                                entries.map(entry -> entry + (span.from() - last.from())));
            }
        }
        long[] sorted = all.sorted().toArray();
        KeyIndexFile file = new KeyIndexFile(partition, from, span.to(), sorted.length);
        try {
            file.write(disk, sorted);
        } catch (IOException e) {
            delete(file);
            throw e;
        }
        adopt(file);
    }

    KeyIndex.Candidates search(long hash, OffsetSpan within) {
        List<OffsetSpan> spans = new ArrayList<>();
        long next = within.to();
        int opened = 0;
        for (KeyIndexFile file : files.headMap(next, false).reversed().values()) {
            long from = Math.max(file.from(), within.from());
            long to = Math.min(file.to(), next);
            if (from >= to) {
                break;
            }
            long[] hits = read(file, hash | (from - file.from()), hash | (to - 1 - file.from()));
            if (hits == null) {
                continue;
            }
            if (to < next) {
                spans.add(new OffsetSpan(to, next));
            }
            for (int i = hits.length - 1; i >= 0; i--) {
                long offset = file.from() + (hits[i] - hash);
                // A message may repeat a key.
                if (offset < next) {
                    spans.add(new OffsetSpan(offset, offset + 1));
                    next = offset;
                }
                if (spans.size() >= MAX_SPANS) {
                    return new KeyIndex.Candidates(spans, next);
                }
            }
            next = from;
            if (++opened == MAX_FILES) {
                return new KeyIndex.Candidates(spans, next);
            }
        }
        if (within.from() < next) {
            spans.add(new OffsetSpan(within.from(), next));
        }
        return new KeyIndex.Candidates(spans, within.from());
    }

    /// Returns `null` if the file was just replaced, or is unreadable and now a gap.
    private long @Nullable [] read(KeyIndexFile file, long min, long max) {
        try {
            return file.read(disk, min, max);
        } catch (IOException e) {
            if (file.equals(files.get(file.from()))) {
                LOG.info(
                        "Rebuilding the key index file {}: {}",
                        disk.describe(file.path()),
                        e.toString());
                delete(file);
            }
            return null;
        }
    }

    void deleteBefore(long offset) {
        files.values().stream().takeWhile(file -> file.to() <= offset).forEach(this::delete);
    }

    private void delete(KeyIndexFile file) {
        files.remove(file.from(), file);
        try {
            disk.delete(file.path());
        } catch (IOException e) {
            LOG.debug("Failed to delete {}", disk.describe(file.path()), e);
        }
    }
}
