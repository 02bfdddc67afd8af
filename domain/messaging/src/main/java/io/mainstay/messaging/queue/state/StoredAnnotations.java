package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The replicated headers that consumers have added to a queue's unsettled messages. The leader
/// bounds their size. Apply thread only.
public final class StoredAnnotations {
    /// The heap of one message's annotations, apart from their table.
    public static final int OVERHEAD_BYTES = 96;

    private final QueueMemory memory;

    /// Encoded field tables by sequence.
    private final TreeMap<Long, byte[]> tables = new TreeMap<>();

    StoredAnnotations(QueueMemory memory) {
        this.memory = memory;
    }

    public void forEach(BiConsumer<Long, byte[]> action) {
        tables.forEach(action);
    }

    void put(long sequence, byte[] table) {
        remove(sequence, sequence);
        if (table.length > 0) {
            tables.put(sequence, table);
            memory.add(table.length + OVERHEAD_BYTES);
        }
    }

    void remove(long first, long last) {
        if (!tables.isEmpty() && first <= last) {
            Map<Long, byte[]> removed = tables.subMap(first, true, last, true);
            removed.values().forEach(table -> memory.add(-(table.length + OVERHEAD_BYTES)));
            removed.clear();
        }
    }

    void clear() {
        remove(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /// ```
    /// count | for each message: sequence, length, table (padded to longs)
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(tables.size());
        tables.forEach(
                (sequence, table) -> {
                    out.put(sequence);
                    out.putBytes(table);
                });
    }

    void read(StoredInput in) {
        for (long left = in.getLong(); left > 0; left--) {
            put(in.getLong(), QueueSnapshot.readBytes(in));
        }
    }
}
