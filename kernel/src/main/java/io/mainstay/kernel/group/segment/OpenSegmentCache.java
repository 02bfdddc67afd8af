package io.mainstay.kernel.group.segment;

import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps the recently read segments of a node open, with their indexes. LRU eviction. Thread-safe.
final class OpenSegmentCache {
    private static final Logger LOG = LoggerFactory.getLogger(OpenSegmentCache.class);
    private static final int MAX_FILES = 256;
    private static final long MAX_INDEX_BYTES = 16 << 20;

    private record Key(SegmentStore store, SealedSegment segment) {
        long indexBytes() {
            return (long) segment.count()
                    * (SegmentIndex.ENTRY_BYTES + (segment.isLinked() ? Integer.BYTES : 0));
        }
    }

    /// An open file, which is closed when the cache and every reader have released it.
    record OpenSegment(Disk.File file, SegmentIndex index, AtomicInteger references)
            implements AutoCloseable {
        @Override
        public void close() {
            if (references.decrementAndGet() == 0) {
                try {
                    file.close();
                } catch (IOException e) {
                    LOG.debug("Cannot close a sealed segment", e);
                }
            }
        }
    }

    // Guarded by this object.
    private final LinkedHashMap<Key, OpenSegment> open = new LinkedHashMap<>(16, 0.75f, true);
    private long indexBytes;

    /// Returns the open segment, which the caller closes. May block.
    OpenSegment acquire(SegmentStore store, SealedSegment segment) throws IOException {
        Key key = new Key(store, segment);
        synchronized (this) {
            OpenSegment cached = open.get(key);
            if (cached != null) {
                cached.references.incrementAndGet();
                return cached;
            }
        }
        OpenSegment loaded = load(store.directory(), segment);
        add(key, loaded);
        return loaded;
    }

    private static OpenSegment load(SegmentDirectory directory, SealedSegment segment)
            throws IOException {
        Disk.File file = directory.disk().open(directory.file(segment), false);
        try {
            return new OpenSegment(file, directory.loadIndex(segment, file), new AtomicInteger(1));
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private synchronized void add(Key key, OpenSegment loaded) {
        // A file that was deleted meanwhile would keep its space while it is open.
        if (key.store.has(key.segment) && open.putIfAbsent(key, loaded) == null) {
            loaded.references.incrementAndGet();
            indexBytes += key.indexBytes();
            while (open.size() > MAX_FILES || indexBytes > MAX_INDEX_BYTES) {
                Key oldest = open.firstEntry().getKey();
                evict(oldest.store, oldest.segment);
            }
        }
    }

    synchronized void evict(SegmentStore store, SealedSegment segment) {
        Key key = new Key(store, segment);
        OpenSegment evicted = open.remove(key);
        if (evicted != null) {
            indexBytes -= key.indexBytes();
            evicted.close();
        }
    }
}
