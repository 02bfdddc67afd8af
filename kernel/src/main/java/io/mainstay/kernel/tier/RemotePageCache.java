package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reads objects in pages, and keeps the most recently used ones. Thread-safe.
///
/// It is also a circuit breaker. After a timeout, reads of uncached pages fail at once until
/// a [#probe] succeeds, so that they do not each wait for one. Other failures may concern a single object.
final class RemotePageCache {

    private static final int PAGE_BYTES = 1 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /// The position under which a segment's index is cached.
    private static final long INDEX = -1;

    /// @param value a page's bytes or a [SegmentIndex]
    private record Cached(Object value, int bytes) {}

    private record Page(String key, long position) {}

    private record Outage(String key, IOException cause) {}

    private final ObjectStore store;
    private final long maxBytes;
    private final TierStats stats;

    /// In access order. Guarded by this object, like `bytes`.
    private final LinkedHashMap<Page, Cached> pages = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;
    private volatile @Nullable Outage outage;
    private final AtomicBoolean probing = new AtomicBoolean();

    RemotePageCache(ObjectStore store, long maxBytes, TierStats stats) {
        this.store = store;
        this.maxBytes = maxBytes;
        this.stats = stats;
    }

    /// Reads a payload and verifies its checksum. Blocks.
    ///
    /// @throws PayloadReleasedException if it was no longer live when the segment was written
    ByteBuffer read(RemoteSegment segment, PayloadStore.Chunk payload) throws IOException {
        SegmentIndex index = indexOf(segment);
        int entry = index.find(payload.address());
        if (entry < 0) {
            throw new PayloadReleasedException(
                    "object " + segment.key() + " has no payload at address " + payload.address());
        }
        try {
            return index.read((target, position) -> copy(segment, target, position), entry)
                    .slice((int) (payload.address() - index.address(entry)), payload.bytes());
        } catch (IOException e) {
            invalidate(segment);
            throw e;
        }
    }

    private SegmentIndex indexOf(RemoteSegment segment) throws IOException {
        Page page = new Page(segment.key(), INDEX);
        if (find(page) instanceof SegmentIndex cached) {
            return cached;
        }
        SegmentIndex index =
                SegmentIndex.load(
                        (target, position) -> {
                            int length = target.remaining();
                            target.put(get(segment.key(), position, length));
                            return length;
                        },
                        segment.bytes(),
                        segment.count());
        index.requireIntact();
        add(page, new Cached(index, segment.count() * SegmentIndex.ENTRY_BYTES));
        return index;
    }

    private int copy(RemoteSegment segment, ByteBuffer target, long position) throws IOException {
        int before = target.position();
        for (long next = position; target.hasRemaining() && next < segment.bytes(); ) {
            int within = (int) (next % PAGE_BYTES);
            byte[] page = load(segment, next - within);
            int length = Math.min(target.remaining(), page.length - within);
            target.put(page, within, length);
            next += length;
        }
        return target.position() - before;
    }

    private byte[] load(RemoteSegment segment, long position) throws IOException {
        Page page = new Page(segment.key(), position);
        if (find(page) instanceof byte[] cached) {
            return cached;
        }
        byte[] content =
                get(
                        segment.key(),
                        position,
                        (int) Math.min(PAGE_BYTES, segment.bytes() - position));
        add(page, new Cached(content, content.length));
        return content;
    }

    private byte[] get(String key, long position, int length) throws IOException {
        Outage current = outage;
        if (current != null) {
            throw new IOException(current.cause.getMessage(), current.cause);
        }
        try {
            byte[] content = store.get(key, position, length);
            stats.downloadedBytes.add(length);
            return content;
        } catch (InterruptedIOException e) {
            outage = new Outage(key, e);
            throw e;
        }
    }

    /// Checks in the background whether an outage has ended. A listing is used, so that one unreadable object cannot prolong it.
    void probe(Executor executor) {
        Outage current = outage;
        if (current != null && probing.compareAndSet(false, true)) {
            executor.execute(
                    () -> {
                        try {
                            store.list(current.key);
                            outage = null;
                        } catch (IOException e) {
                            stats.onFailure("a read", e);
                        } finally {
                            probing.set(false);
                        }
                    });
        }
    }

    private synchronized @Nullable Object find(Page page) {
        Cached cached = pages.get(page);
        return cached == null ? null : cached.value;
    }

    private synchronized void add(Page page, Cached content) {
        remove(page);
        pages.put(page, content);
        bytes += content.bytes + ENTRY_OVERHEAD_BYTES;
        while (bytes > maxBytes) {
            remove(pages.firstEntry().getKey());
        }
    }

    /// Drops a segment's pages, one of which may have been corrupted in transit.
    private synchronized void invalidate(RemoteSegment segment) {
        for (long position = 0; position < segment.bytes(); position += PAGE_BYTES) {
            remove(new Page(segment.key(), position));
        }
    }

    private void remove(Page page) {
        Cached removed = pages.remove(page);
        if (removed != null) {
            bytes -= removed.bytes + ENTRY_OVERHEAD_BYTES;
        }
    }

    synchronized long bytes() {
        return bytes;
    }
}
