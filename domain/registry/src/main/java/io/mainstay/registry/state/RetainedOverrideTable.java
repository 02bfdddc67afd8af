package io.mainstay.registry.state;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.InstanceTombstone;
import io.mainstay.registry.command.MovedItem;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;

/// The overrides or tombstones of instances that are not registered, until they register or the
/// rows expire. Confined to the apply thread.
final class RetainedOverrideTable {

    /// The objects of a row, with its entries in both indexes.
    private static final int ROW_BYTES = 280;

    private static final int METADATA_ENTRY_BYTES = 40;
    private static final int TOMBSTONE_BYTES = 32;

    @Encoded
    record Row(
            InstanceKey key,
            InstanceOverrides overrides,
            long expiresMs,
            @Nullable InstanceTombstone tombstone) {
        static final FieldCodec<Row> CODEC = FieldCodec.of(Row.class);

        Row(InstanceKey key, InstanceOverrides overrides, long expiresMs) {
            this(key, overrides, expiresMs, null);
        }

        static Row of(MovedItem.Retained moved) {
            return new Row(moved.key(), moved.overrides(), moved.expiresMs(), moved.tombstone());
        }

        long heapBytes() {
            return RetainedOverrideTable.heapBytes(key, overrides)
                    + (tombstone == null ? 0 : TOMBSTONE_BYTES + HeapSize.of(tombstone.holder()));
        }
    }

    private final TreeMap<InstanceKey, Row> byKey = new TreeMap<>();
    private final TreeSet<Row> byExpiry =
            new TreeSet<>(Comparator.comparingLong(Row::expiresMs).thenComparing(Row::key));
    private final ObjLongConsumer<ServiceName> onHeapChange;

    RetainedOverrideTable(ObjLongConsumer<ServiceName> onHeapChange) {
        this.onHeapChange = onHeapChange;
    }

    @Nullable InstanceOverrides find(InstanceKey key, long timeMs) {
        Row row = byKey.get(key);
        return row == null || row.expiresMs <= timeMs || row.tombstone != null
                ? null
                : row.overrides;
    }

    @Nullable InstanceTombstone findTombstone(InstanceKey key, long timeMs) {
        Row row = byKey.get(key);
        return row == null || row.expiresMs <= timeMs ? null : row.tombstone;
    }

    /// Replaces neither overrides nor a later tombstone of the same client.
    void putTombstone(InstanceKey key, InstanceTombstone tombstone, long timeMs, int retentionMs) {
        InstanceTombstone present = findTombstone(key, timeMs);
        if (retentionMs > 0
                && find(key, timeMs) == null
                && (present == null || !present.isAfter(tombstone.holder(), tombstone.stampMs()))) {
            put(new Row(key, InstanceOverrides.NONE, timeMs + retentionMs, tombstone));
        }
    }

    /// Remembers a service whose last instance has left. Overrides can be set for it meanwhile.
    void retainService(ServiceName name, long expiresMs) {
        put(new Row(keyOf(name), InstanceOverrides.NONE, expiresMs));
    }

    boolean hasService(ServiceName name, long timeMs) {
        return find(keyOf(name), timeMs) != null;
    }

    /// No instance has an empty id.
    private static InstanceKey keyOf(ServiceName name) {
        return new InstanceKey(name.namespace(), name.service(), "");
    }

    void put(Row row) {
        remove(row.key);
        if (!row.overrides.equals(InstanceOverrides.NONE)
                || row.tombstone != null
                || row.key.instanceId().isEmpty()) {
            byKey.put(row.key, row);
            byExpiry.add(row);
            onHeapChange.accept(ServiceName.of(row.key), row.heapBytes());
        }
    }

    void remove(InstanceKey key) {
        Row row = byKey.remove(key);
        if (row != null) {
            byExpiry.remove(row);
            onHeapChange.accept(ServiceName.of(key), -row.heapBytes());
        }
    }

    void expire(long timeMs) {
        while (!byExpiry.isEmpty() && byExpiry.first().expiresMs <= timeMs) {
            remove(byExpiry.first().key);
        }
    }

    /// Returns [Long#MAX_VALUE] if the table is empty.
    long nextExpiryMs() {
        return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().expiresMs;
    }

    /// Returns a copy, sorted by key.
    List<Row> rows() {
        return List.copyOf(byKey.values());
    }

    static long heapBytes(InstanceKey key, InstanceOverrides overrides) {
        long bytes =
                ROW_BYTES
                        + HeapSize.of(key.namespace())
                        + HeapSize.of(key.service())
                        + HeapSize.of(key.instanceId())
                        + HeapSize.of(overrides.exactWeight());
        for (Map.Entry<String, String> entry : overrides.metadata().entrySet()) {
            bytes +=
                    METADATA_ENTRY_BYTES
                            + HeapSize.of(entry.getKey())
                            + HeapSize.of(entry.getValue());
        }
        return bytes;
    }
}
