package io.mainstay.keyspace.placement;

import io.mainstay.common.FieldWriter;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.ImportCodec;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.collection.HashTrie;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;

/// Encodes the keys of some hash slots as chunks of [ImportCodec] records. Each pass covers the
/// changes since the view of the previous one. Not thread-safe.
final class KeyExporter {
    static final int CHUNK_BYTES = 256 << 10;

    record Chunk(byte[] bytes, boolean endsRecord) {}

    private record Change(int database, KeyEntry entry, boolean isDeletion) {}

    private final SlotSet slots;
    private final long clockOffsetMs;
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private final FieldWriter out = new FieldWriter(FieldWriter.TYPICAL_BYTES);
    private NamespaceData exported = NamespaceData.EMPTY;
    private long largestKeyBytes;

    /// @param clockOffsetMs how far the target's time is ahead of the source's
    KeyExporter(SlotSet slots, long clockOffsetMs) {
        this.slots = slots;
        this.clockOffsetMs = clockOffsetMs;
    }

    /// Starts a pass, and returns the estimated heap of its keys.
    long startPass(NamespaceData data) {
        List<Change> found = new ArrayList<>();
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            compare(number, data.database(number).entries(), found);
        }
        // The target assigns versions in this order, and evicts by them.
        found.sort(Comparator.comparingLong(change -> change.entry.version()));
        changes.addAll(found);
        if (data.scripts() != exported.scripts() || data.libraries() != exported.libraries()) {
            ImportCodec.writeScripts(data, out, _ -> cutIfFull());
        }
        exported = data;
        LongSummaryStatistics sizes =
                found.stream().mapToLong(change -> change.entry.usedBytes()).summaryStatistics();
        largestKeyBytes = Math.max(largestKeyBytes, sizes.getMax());
        return sizes.getSum();
    }

    private void compare(int number, HashTrie<KeyEntry> present, List<Change> found) {
        HashTrie<KeyEntry> earlier = exported.database(number).entries();
        present.forEachNotIn(
                earlier,
                entry -> {
                    if (isMoving(entry)) {
                        found.add(new Change(number, entry, false));
                    }
                });
        earlier.forEachNotIn(
                present,
                entry -> {
                    if (isMoving(entry) && present.get(entry.key(), entry.hash()) == null) {
                        found.add(new Change(number, entry, true));
                    }
                });
    }

    private boolean isMoving(KeyEntry entry) {
        return slots.contains(HashSlots.of(entry.key()));
    }

    /// Ends the pass by deleting the expired keys, which a target with a slower clock would return.
    void deleteExpired(long timeMs) {
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            Database database = exported.database(number);
            for (int i = 0;
                    i < database.expiringCount() && database.expiringAt(i).isExpired(timeMs);
                    i++) {
                changes.add(new Change(number, database.expiringAt(i), true));
            }
        }
    }

    long largestKeyBytes() {
        return largestKeyBytes;
    }

    /// Returns null at the end of the pass.
    @Nullable Chunk nextChunk() {
        while (chunks.isEmpty()
                && out.bytesWritten() < CHUNK_BYTES
                && changes.poll() instanceof Change change) {
            if (change.isDeletion) {
                ImportCodec.writeDelete(change.database, change.entry.key(), out);
            } else {
                ImportCodec.writePut(
                        change.database,
                        change.entry,
                        deadlineOf(change.entry),
                        out,
                        _ -> cutIfFull());
            }
        }
        if (out.bytesWritten() > 0) {
            cut();
        }
        if (!chunks.isEmpty()) {
            chunks.add(new Chunk(chunks.removeLast().bytes, true));
        }
        return chunks.poll();
    }

    private long deadlineOf(KeyEntry entry) {
        return entry.hasDeadline()
                ? Math.max(
                        1,
                        Math.min(entry.deadlineMs(), Long.MAX_VALUE - Math.abs(clockOffsetMs))
                                + clockOffsetMs)
                : KeyEntry.NO_DEADLINE;
    }

    private void cutIfFull() {
        if (out.bytesWritten() >= CHUNK_BYTES) {
            cut();
        }
    }

    private void cut() {
        ByteBuffer written = out.take();
        while (written.hasRemaining()) {
            byte[] bytes = new byte[Math.min(written.remaining(), 2 * CHUNK_BYTES)];
            written.get(bytes);
            chunks.add(new Chunk(bytes, false));
        }
    }
}
