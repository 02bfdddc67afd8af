package io.mainstay.kernel.group.log;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// The index of a raft log's batches, in offset order. One thread writes; any thread may read
/// concurrently.
///
/// An applied batch is stored as four longs instead of an object. A log of single messages has tens
/// of thousands of batches between two snapshots, and each garbage collection would have to copy
/// all that were added since the previous one.
final class BatchTable {

    /// Number of batches in one page.
    private static final int PAGE_SIZE = 256;

    /// Consecutive pages, all full except the last. Copy-on-write.
    private static final class PageList {

        final Page[] all;

        /// Number of batches in the first page that were deleted from the log.
        final int deleted;

        PageList(Page[] all, int deleted) {
            this.all = all;
            this.deleted = deleted;
        }

        int firstIndex(int page) {
            return page == 0 ? deleted : 0;
        }

        Page last() {
            return all[all.length - 1];
        }
    }

    private static final PageList NONE = new PageList(new Page[0], 0);

    private volatile PageList pages = NONE;

    boolean isEmpty() {
        return pages.all.length == 0;
    }

    /// Appends a batch.
    void add(BatchRef batch) {
        PageList current = pages;
        if (current.all.length > 0 && current.last().size < PAGE_SIZE) {
            current.last().add(batch);
            return;
        }
        Page newPage = new Page();
        newPage.add(batch);
        Page[] more = Arrays.copyOf(current.all, current.all.length + 1);
        more[current.all.length] = newPage;
        pages = new PageList(more, current.deleted);
    }

    /// Returns the first batch that ends at or after `offset`, or `null`.
    @Nullable BatchRef ceiling(long offset) {
        PageList current = pages;
        int in = pageIndexOf(current, offset);
        if (in < 0) {
            return null;
        }
        Page page = current.all[in];
        return page.batch(page.ceiling(offset, current.firstIndex(in)));
    }

    /// Returns the number of batches that end at or after `offset`.
    long countFrom(long offset) {
        PageList current = pages;
        int in = pageIndexOf(current, offset);
        return in < 0
                ? 0
                : (long) (current.all.length - 1 - in) * PAGE_SIZE
                        + current.last().size
                        - current.all[in].ceiling(offset, current.firstIndex(in));
    }

    @Nullable BatchRef first() {
        return ceiling(Long.MIN_VALUE);
    }

    /// Returns the first control batch that ends at or after `offset`, or `null`.
    @Nullable BatchRef nextControlBatch(long offset) {
        PageList current = pages;
        int in = pageIndexOf(current, offset);
        if (in < 0) {
            return null;
        }
        int at = current.all[in].ceiling(offset, current.firstIndex(in));
        for (; in < current.all.length; in++, at = 0) {
            Page page = current.all[in];
            for (int size = page.size; at < size; at++) {
                if (page.isControl(at)) {
                    return page.batch(at);
                }
            }
        }
        return null;
    }

    /// Evicts an applied batch from memory; later reads go to the journal. Called by the apply
    /// thread, in offset order.
    void onApplied(BatchRef batch) {
        batch.evictBytes();
        PageList current = pages;
        int in = pageIndexOf(current, batch.lastOffset);
        if (in >= 0) {
            current.all[in].onApplied(batch.lastOffset, current.firstIndex(in));
        }
    }

    /// Removes the batches that end at or after `offset`.
    void truncateFrom(long offset) {
        PageList current = pages;
        int in = pageIndexOf(current, offset);
        if (in < 0) {
            return;
        }
        int at = current.all[in].ceiling(offset, current.firstIndex(in));
        boolean whole = at == current.firstIndex(in);
        Page[] left = Arrays.copyOf(current.all, whole ? in : in + 1);
        if (!whole) {
            // Copy the page, so that concurrent readers still see its old content.
            left[in] = current.all[in].prefix(at);
        }
        pages = left.length == 0 ? NONE : new PageList(left, current.deleted);
    }

    /// Removes the batches that end before `offset`.
    void deleteBefore(long offset) {
        PageList current = pages;
        int in = pageIndexOf(current, offset);
        pages =
                in < 0
                        ? NONE
                        : new PageList(
                                Arrays.copyOfRange(current.all, in, current.all.length),
                                current.all[in].ceiling(offset, current.firstIndex(in)));
    }

    void clear() {
        pages = NONE;
    }

    /// Returns the index of the first page with a batch that ends at or after `offset`, or -1.
    private static int pageIndexOf(PageList pages, long offset) {
        int low = 0;
        int high = pages.all.length - 1;
        if (high < 0 || pages.last().lastOffset() < offset) {
            return -1;
        }
        if (high > 0 && pages.all[high - 1].lastOffset() < offset) {
            // Fast path: appends and applies use the last page.
            return high;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pages.all[middle].lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// The fields of up to [#PAGE_SIZE] batches. They are written before `size`, which publishes
    /// them.
    private static final class Page {

        private final long[] baseOffsets = new long[PAGE_SIZE];
        private final long[] lastOffsets = new long[PAGE_SIZE];
        private final long[] recordEnds = new long[PAGE_SIZE];

        /// Epoch (32 bits), control flag (1 bit), size in bytes (31 bits).
        private final long[] attributes = new long[PAGE_SIZE];

        /// The batches whose bytes are in memory; `null` once the whole page is applied.
        private volatile BatchRef @Nullable [] inMemory = new BatchRef[PAGE_SIZE];

        private volatile int size;

        void add(BatchRef batch) {
            int at = size;
            baseOffsets[at] = batch.baseOffset;
            lastOffsets[at] = batch.lastOffset;
            recordEnds[at] = batch.recordEnd;
            attributes[at] =
                    (long) batch.epoch << 32 | (batch.control ? 1L << 31 : 0) | batch.bytes;
            BatchRef[] cachedBatches = inMemory;
            if (cachedBatches != null && batch.isInMemory()) {
                cachedBatches[at] = batch;
            }
            size = at + 1;
        }

        long lastOffset() {
            return lastOffsets[size - 1];
        }

        boolean isControl(int at) {
            return (attributes[at] & 1L << 31) != 0;
        }

        /// Returns the first index, starting at `from`, whose batch ends at or after `offset`. Such
        /// a batch must exist.
        int ceiling(long offset, int from) {
            int low = from;
            int high = size - 1;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (lastOffsets[middle] < offset) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        BatchRef batch(int at) {
            BatchRef[] cachedBatches = inMemory;
            BatchRef batch = cachedBatches == null ? null : cachedBatches[at];
            return batch != null
                    ? batch
                    : new BatchRef(
                            baseOffsets[at],
                            lastOffsets[at],
                            (int) (attributes[at] >> 32),
                            isControl(at),
                            recordEnds[at],
                            (int) attributes[at] & Integer.MAX_VALUE,
                            null);
        }

        /// @param from see [#ceiling]
        void onApplied(long lastOffset, int from) {
            int at = ceiling(lastOffset, from);
            BatchRef[] cachedBatches = inMemory;
            // The log may have been reset to a snapshot meanwhile.
            if (cachedBatches != null && lastOffsets[at] == lastOffset) {
                cachedBatches[at] = null;
                if (at == PAGE_SIZE - 1) {
                    inMemory = null;
                }
            }
        }

        /// Returns a copy with only the batches before index `end`.
        Page prefix(int end) {
            Page part = new Page();
            for (int at = 0; at < end; at++) {
                part.add(batch(at));
            }
            return part;
        }
    }
}
