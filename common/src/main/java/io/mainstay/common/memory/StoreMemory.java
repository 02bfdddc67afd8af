package io.mainstay.common.memory;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/// The memory of one store in a [MemoryTree]. Thread-safe.
///
/// A store either reserves the growth of each write, or sends [#limitBytes] with its commands, so
/// that all replicas decide alike. Its size may exceed the limit, which falls when other stores
/// grow or a smaller node joins. Writes that add nothing must then still be accepted.
public final class StoreMemory {

    private final MemoryTree tree;
    private final StoreKind kind;

    /// The growth of writes that are admitted but not yet applied.
    private final AtomicLong reservedBytes = new AtomicLong();

    private volatile LongSupplier usedBytes = () -> 0;
    private volatile LongSupplier furtherBytes = () -> 0;
    private volatile long recentFurtherBytes;
    private volatile Consumer<ObjLongConsumer<String>> namespaceBytes = _ -> {};
    private volatile long configuredBytes;
    private volatile long reachableBytes;
    private volatile boolean wasFull;

    StoreMemory(MemoryTree tree, StoreKind kind) {
        this.tree = tree;
        this.kind = kind;
    }

    public StoreKind kind() {
        return kind;
    }

    /// Sets the source of the store's estimated heap. The writes of all stores call it on any
    /// thread, so it must only read published counters.
    public void measureWith(LongSupplier source) {
        usedBytes = source;
    }

    /// Adds a source that may be too slow for [#measureWith]. The limits of the other stores follow it
    /// only with each [MemoryTree#maintain].
    public void alsoMeasureWith(LongSupplier source) {
        LongSupplier others = furtherBytes;
        furtherBytes = () -> others.getAsLong() + source.getAsLong();
    }

    /// Sets the source of [#usedBytesByNamespace], which may report a namespace several times. It runs on
    /// any thread that may block, and may scan the store.
    public void measureNamespacesWith(Consumer<ObjLongConsumer<String>> source) {
        namespaceBytes = source;
    }

    /// Adds a source to those of [#measureNamespacesWith].
    public void alsoMeasureNamespacesWith(Consumer<ObjLongConsumer<String>> source) {
        namespaceBytes = namespaceBytes.andThen(source);
    }

    /// Adds the counters of state machines to the sources of the total and of the namespaces.
    ///
    /// @param machines a live view
    public <M> void alsoMeasure(Collection<M> machines, Function<M, NamespaceBytes> counter) {
        alsoMeasureWith(
                () -> {
                    long bytes = 0;
                    for (M machine : machines) {
                        bytes += counter.apply(machine).total();
                    }
                    return bytes;
                });
        alsoMeasureNamespacesWith(
                sink -> machines.forEach(machine -> counter.apply(machine).forEach(sink)));
    }

    /// Returns the estimated heap of each namespace on this node. It may take as long as a scan of the store.
    public SortedMap<String, Long> usedBytesByNamespace() {
        SortedMap<String, Long> bytes = new TreeMap<>();
        namespaceBytes.accept((namespace, more) -> bytes.merge(namespace, more, Long::sum));
        bytes.values().removeIf(each -> each == 0);
        return bytes;
    }

    /// Sets the operator's max size, which is also [reachable][#allow]; 0 for the default.
    public void configure(long maxBytes) {
        configuredBytes = maxBytes;
        allow(maxBytes);
    }

    /// Lets the store reach this size while the others are empty, even if that exceeds the memory
    /// for stored state. For a size that the operator has asked for.
    public void allow(long bytes) {
        reachableBytes = bytes;
    }

    public long usedBytes() {
        return usedBytes.getAsLong() + furtherBytes.getAsLong();
    }

    /// Returns the sources of [#alsoMeasureWith] at the last [MemoryTree#maintain].
    public long recentFurtherBytes() {
        return recentFurtherBytes;
    }

    long recentUsedBytes() {
        return usedBytes.getAsLong() + recentFurtherBytes;
    }

    public long reservedBytes() {
        return reservedBytes.get();
    }

    /// Returns the size that the store may have now. It does not depend on the store's own size.
    public long limitBytes() {
        return Math.min(maxBytes(), shareBytes());
    }

    /// Returns the size that every store is guaranteed.
    public long minimumBytes() {
        return tree.minimumBytes();
    }

    /// Whether the store was at its limit in the last [MemoryTree#maintain]. Cheap enough for every message.
    public boolean wasFull() {
        return wasFull;
    }

    void maintain() {
        recentFurtherBytes = furtherBytes.getAsLong();
        long used = recentUsedBytes();
        // A share is never below the minimum, and depends on every other store.
        wasFull = used >= maxBytes() || (used >= tree.minimumBytes() && used >= shareBytes());
    }

    /// Whether the limit comes from the memory for stored state, and not from the store's own max.
    public boolean isLimitShared() {
        return shareBytes() < maxBytes();
    }

    /// Returns the store's own max size, which other stores can only lower.
    public long maxBytes() {
        long configured = configuredBytes;
        return configured > 0 ? configured : tree.smallestHeapBytes() / kind.heapDivisor();
    }

    private long shareBytes() {
        return tree.shareBytes(this) + Math.max(0, reachableBytes - tree.maxShareBytes());
    }

    /// Reserves memory for a write. Call [#release] when the write is applied or has failed.
    ///
    /// @param growthBytes not negative; 0 always succeeds
    /// @return null on success, or else the message of [#describeExcess]
    public @Nullable String reserve(long growthBytes) {
        if (growthBytes == 0) {
            return null;
        }
        // A rejected write must not count even briefly: Redis would evict keys for it.
        while (true) {
            long reserved = reservedBytes.get();
            long bytes = usedBytes() + reserved + growthBytes;
            if (bytes > limitBytes()) {
                return describeExcess(bytes);
            }
            if (reservedBytes.compareAndSet(reserved, reserved + growthBytes)) {
                return null;
            }
        }
    }

    /// Like [#reserve], but reserves nothing. For small writes, whose overshoot does not matter.
    public @Nullable String excessWith(long growthBytes) {
        long bytes = usedBytes() + reservedBytes() + growthBytes;
        return growthBytes > 0 && bytes > limitBytes() ? describeExcess(bytes) : null;
    }

    public void release(long growthBytes) {
        if (growthBytes != 0) {
            reservedBytes.addAndGet(-growthBytes);
        }
    }

    /// Explains why the store cannot grow to this size. The text has no final period.
    public String describeExcess(long bytes) {
        String limit =
                isLimitShared()
                        ? "their share of memory.state-bytes"
                        : kind.setting().isEmpty() ? "their share of the heap" : kind.setting();
        return "%s would take %,d bytes, above %s (%,d): delete data, or give every node a larger heap"
                .formatted(kind.contents(), bytes, limit, limitBytes());
    }
}
