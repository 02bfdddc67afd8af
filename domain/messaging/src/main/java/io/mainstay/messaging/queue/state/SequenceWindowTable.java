package io.mainstay.messaging.queue.state;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;

/// [SequenceWindow]s by queue and publisher, in the order of their last use.
final class SequenceWindowTable {
    private final LinkedHashSet<SequenceWindow> all = new LinkedHashSet<>();

    /// No inner map is empty.
    private final Map<Long, LinkedHashMap<String, SequenceWindow>> byQueue = new HashMap<>();

    @Nullable SequenceWindow find(long queue, String publisher) {
        LinkedHashMap<String, SequenceWindow> windows = byQueue.get(queue);
        return windows == null ? null : windows.get(publisher);
    }

    /// Returns a view, the least recently used first.
    SequencedCollection<SequenceWindow> all() {
        return all;
    }

    /// Returns a view, the least recently used first.
    SequencedCollection<SequenceWindow> of(long queue) {
        LinkedHashMap<String, SequenceWindow> windows = byQueue.get(queue);
        return windows == null ? List.of() : windows.sequencedValues();
    }

    int queueCount() {
        return byQueue.size();
    }

    /// Adds the window, or makes it the most recently used.
    void addLast(SequenceWindow window) {
        all.addLast(window);
        byQueue.computeIfAbsent(window.queue, _ -> new LinkedHashMap<>())
                .putLast(window.publisher, window);
    }

    void remove(SequenceWindow window) {
        all.remove(window);
        byQueue.computeIfPresent(
                window.queue,
                (_, windows) -> {
                    windows.remove(window.publisher);
                    return windows.isEmpty() ? null : windows;
                });
    }

    void clear() {
        all.clear();
        byQueue.clear();
    }
}
