package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/// Deduplicates idempotent publishes, with one [SequenceWindow] per queue and publisher. Replicated
/// state, so the windows are always consistent with the queues' contents.
///
/// A window is evicted after [#IDLE_TIMEOUT_MS] of log time without a publish. If there are too
/// many windows, the least recently used one is evicted. After an eviction, a retried message is
/// stored again.
final class PublishDeduplicator {

    static final int MAX_PUBLISHERS_PER_QUEUE = 1_024;

    /// The limit for all queues together. Each window takes up to 800 bytes of heap.
    static final int MAX_PUBLISHERS = 16_384;

    static final long IDLE_TIMEOUT_MS = 7L * 24 * 60 * 60 * 1_000;

    /// The limit for all windows together. Each gap takes up to 48 bytes of heap.
    static final int MAX_GAPS = 32_768;

    /// The least recently used window first.
    private final LinkedHashSet<SequenceWindow> all = new LinkedHashSet<>();

    /// The windows by queue and publisher, the least recently used first.
    private final Map<Long, LinkedHashMap<String, SequenceWindow>> byQueue = new HashMap<>();

    private int gapCount;

    /// Returns whether the queue has already stored the message.
    boolean has(long queue, PublishId id) {
        SequenceWindow window = window(queue, id.publisher());
        return window != null
                && window.has(id.number())
                && !(id.tracksGaps() && window.isForgotten(id.number()));
    }

    /// Returns whether the message is too old to know if it is a duplicate.
    boolean isForgotten(long queue, PublishId id) {
        return id.tracksGaps()
                && window(queue, id.publisher()) instanceof SequenceWindow window
                && window.isForgotten(id.number());
    }

    /// Records that the queue has stored the message.
    void add(long queue, PublishId id, long timeMs) {
        String publisher = id.publisher();
        SequenceWindow window = window(queue, publisher);
        if (window == null) {
            evict(queue, timeMs);
            window = new SequenceWindow(queue, publisher);
            insert(window);
        } else {
            all.addLast(window);
            windowsOf(queue).putLast(publisher, window);
        }
        window.usedMs = timeMs;
        if (id.tracksGaps()) {
            window.trackGaps();
        }
        gapCount -= window.gapCount();
        window.add(id.number());
        gapCount += window.gapCount();
        if (gapCount > MAX_GAPS) {
            trimGaps();
        }
    }

    /// Frees a quarter of the gaps, from the windows that have the most.
    private void trimGaps() {
        for (int max = MAX_GAPS / 2; gapCount > MAX_GAPS / 4 * 3; max /= 2) {
            gapCount = 0;
            for (SequenceWindow window : all) {
                if (window.gaps != null) {
                    window.gaps.trimTo(max);
                }
                gapCount += window.gapCount();
            }
        }
    }

    private @Nullable SequenceWindow window(long queue, String publisher) {
        LinkedHashMap<String, SequenceWindow> queueWindows = byQueue.get(queue);
        return queueWindows == null ? null : queueWindows.get(publisher);
    }

    private LinkedHashMap<String, SequenceWindow> windowsOf(long queue) {
        return byQueue.computeIfAbsent(queue, id -> new LinkedHashMap<>());
    }

    private void insert(SequenceWindow window) {
        all.add(window);
        windowsOf(window.queue).put(window.publisher, window);
    }

    private void evict(long queue, long timeMs) {
        while (!all.isEmpty()
                && (all.size() >= MAX_PUBLISHERS
                        || timeMs - all.getFirst().usedMs >= IDLE_TIMEOUT_MS)) {
            remove(all.getFirst());
        }
        LinkedHashMap<String, SequenceWindow> queueWindows = byQueue.get(queue);
        if (queueWindows != null && queueWindows.size() >= MAX_PUBLISHERS_PER_QUEUE) {
            remove(queueWindows.firstEntry().getValue());
        }
    }

    private void remove(SequenceWindow window) {
        all.remove(window);
        gapCount -= window.gapCount();
        LinkedHashMap<String, SequenceWindow> queueWindows = windowsOf(window.queue);
        queueWindows.remove(window.publisher);
        if (queueWindows.isEmpty()) {
            byQueue.remove(window.queue);
        }
    }

    /// Removes the windows of a deleted queue.
    void removeQueue(long queue) {
        LinkedHashMap<String, SequenceWindow> queueWindows = byQueue.remove(queue);
        if (queueWindows != null) {
            queueWindows.values().forEach(all::remove);
            gapCount -= queueWindows.values().stream().mapToInt(SequenceWindow::gapCount).sum();
        }
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void clear() {
        gapCount = 0;
        all.clear();
        byQueue.clear();
    }

    /// ```
    /// count | for each window, least recently used first: queue, name length, name (padded to longs), usedMs, highest, bits
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(all.size());
        for (SequenceWindow window : all) {
            out.put(window.queue);
            out.putBytes(window.publisher.getBytes(StandardCharsets.UTF_8));
            window.write(out);
        }
    }

    boolean tracksGaps() {
        return all.stream().anyMatch(window -> window.gaps != null);
    }

    /// ```
    /// for each window, in the same order: whether it tracks gaps, and if so its SequenceGaps
    /// ```
    void writeGaps(QueueSnapshot.Writer out) {
        for (SequenceWindow window : all) {
            out.put(window.gaps == null ? 0 : 1);
            if (window.gaps != null) {
                window.gaps.write(out);
            }
        }
    }

    void readGaps(StoredInput in) {
        for (SequenceWindow window : all) {
            window.gaps = in.getLong() == 0 ? null : SequenceGaps.read(in);
            gapCount += window.gapCount();
        }
    }

    void read(StoredInput in) {
        for (long left = in.getLong(); left > 0; left--) {
            long queue = in.getLong();
            byte[] name = QueueSnapshot.readBytes(in);
            SequenceWindow window =
                    new SequenceWindow(queue, new String(name, StandardCharsets.UTF_8));
            window.read(in);
            insert(window);
        }
    }
}
