package io.mainstay.common.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;

/// Counts the heap of a state machine by namespace. One thread writes, and any may read.
public final class NamespaceBytes {
    private final Map<String, Long> bytes = new ConcurrentHashMap<>();
    private final AtomicLong total = new AtomicLong();

    /// @param change negative for a release
    public void add(String namespace, long change) {
        if (change != 0) {
            total.addAndGet(change);
            bytes.merge(
                    namespace,
                    change,
                    (before, _) -> before + change == 0 ? null : before + change);
        }
    }

    public long total() {
        return total.get();
    }

    public void clear() {
        total.set(0);
        bytes.clear();
    }

    public void forEach(ObjLongConsumer<String> action) {
        bytes.forEach(action::accept);
    }
}
