package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/// Reads the payloads that a [JournalPayloadStore] indexes: from the cache, the journal or a
/// sealed segment, or from another replica if they are corrupt locally.
///
/// Any thread. A read that fails while the apply thread releases its record is retried in the sealed
/// segment.
final class PayloadReader {

    private final int group;
    private final Journal journal;
    private final NavigableMap<Long, PayloadSpan> byStart;
    private final CorruptPayloads corruptPayloads;

    private final SegmentStore segments;
    private volatile @Nullable PayloadRepair repair;

    /// Payloads below this address are read from sealed segments.
    private volatile long sealedBelow;

    /// The record that this thread read last. A reader of a backlog reads adjacent payloads next,
    /// and several readers are at different addresses. Static, so that the heap does not grow
    /// with the number of groups.
    private static final ThreadLocal<@Nullable LoadedRecord> LAST_LOADED = new ThreadLocal<>();

    /// Marks this reader's records without retaining its index.
    private final Object identity = new Object();

    /// @param local whether the record was read from this replica's disk
    private record LoadedRecord(
            Object reader, long start, long end, PayloadRecord.Content content, boolean local) {
        boolean covers(long address) {
            return address >= start && address < end;
        }
    }

    /// @param byStart the store's concurrent index, by start address; never modified here
    PayloadReader(
            int group,
            Journal journal,
            NavigableMap<Long, PayloadSpan> byStart,
            CorruptPayloads corruptPayloads,
            SegmentStore segments) {
        this.segments = segments;
        this.group = group;
        this.journal = journal;
        this.byStart = byStart;
        this.corruptPayloads = corruptPayloads;
    }

    private @Nullable PayloadSpan spanOf(long address) {
        PayloadSpan span = PayloadSpan.covering(byStart, address);
        if (span != null || address < sealedBelow) {
            return span;
        }
        // Sealing omits a payload that is reported as released, so a miss must be certain.
        synchronized (byStart) {
            return PayloadSpan.covering(byStart, address);
        }
    }

    PayloadLocator newLocator() {
        return new PayloadLocator(journal, address -> recordOf(spanOf(address), address));
    }

    long sealedBelow() {
        return sealedBelow;
    }

    /// Call before the records below that address leave the index.
    void setSealedBelow(long address) {
        sealedBelow = address;
    }

    @Nullable ByteBuffer cached(long address, int bytes) {
        return switch (spanOf(address)) {
            case PayloadRecord journalRecord -> journalRecord.cached(address, bytes);
            case PackedExtents run -> null;
            case null -> null;
        };
    }

    @Nullable UncheckedRange unchecked(long address, int bytes) {
        if (address < sealedBelow) {
            return segments.unchecked(address, bytes);
        }
        PayloadRecord journalRecord = recordOf(spanOf(address), address);
        return journalRecord == null ? null : journalRecord.unchecked(journal, address, bytes);
    }

    /// See [JournalPayloadStore#remainsOf].
    ByteBuffer remainsOf(long address, int bytes) {
        PayloadRecord journalRecord =
                address < sealedBelow ? null : recordOf(spanOf(address), address);
        ByteBuffer remains =
                journalRecord instanceof PayloadExtent extent
                        ? extent.sliceUnchecked(journal, address, bytes)
                        : segments.remainsOf(address, bytes);
        return remains != null ? remains : ByteBuffer.allocate(bytes);
    }

    private static @Nullable PayloadRecord recordOf(@Nullable PayloadSpan span, long address) {
        return switch (span) {
            case PayloadRecord one -> one;
            case PackedExtents run -> run.extentAt(address);
            case null -> null;
        };
    }

    void setRepair(PayloadRepair peerRepair) {
        repair = peerRepair;
    }

    /// Loads a record's content, from another replica if it is corrupt locally.
    PayloadRecord.Content load(PayloadRecord journalRecord) throws IOException {
        try {
            return journalRecord.load(journal);
        } catch (IOException e) {
            return readFromPeers(journalRecord.end(), e);
        }
    }

    /// @param end the end of the corrupt address range
    private PayloadRecord.Content readFromPeers(long end, IOException cause) throws IOException {
        PayloadRepair peerRepair = repair;
        if (peerRepair == null) {
            throw cause;
        }
        return peerRepair.remoteContent(end, cause);
    }

    /// @param allowRepair whether a locally corrupt payload may be read from another replica
    ByteBuffer read(long address, int bytes, boolean allowRepair) throws IOException {
        if (address >= sealedBelow) {
            try {
                return readJournal(address, bytes, allowRepair);
            } catch (PayloadReleasedException mayBeSealedNow) {
                return readSealed(address, bytes, allowRepair);
            }
        }
        return readSealed(address, bytes, allowRepair);
    }

    private ByteBuffer readSealed(long address, int bytes, boolean allowRepair) throws IOException {
        ByteBuffer found;
        try {
            found = segments.read(address, bytes);
        } catch (IOException e) {
            if (!allowRepair) {
                throw e;
            }
            return readFromPeers(address + 1, e).slice(address, bytes);
        }
        if (found == null) {
            throw new PayloadReleasedException(
                    "raft group "
                            + group
                            + " has no payload at address "
                            + address
                            + ": it was released");
        }
        return found;
    }

    CompletableFuture<PayloadRecord.Content> fetchFromPeers(
            long address, int bytes, IOException cause) {
        PayloadRepair peerRepair = repair;
        return peerRepair == null
                ? CompletableFuture.failedFuture(cause)
                : peerRepair.fetch(address, bytes, cause);
    }

    private ByteBuffer readJournal(long address, int bytes, boolean allowRepair)
            throws IOException {
        LoadedRecord last = LAST_LOADED.get();
        if (last != null
                && last.reader.equals(identity)
                && last.covers(address)
                && (allowRepair || last.local)) {
            return last.content.slice(address, bytes);
        }
        while (true) {
            PayloadSpan span = spanOf(address);
            PayloadRecord journalRecord = recordOf(span, address);
            if (journalRecord == null) {
                String what = "raft group " + group + " has no payload at address " + address;
                Map.Entry<Long, Long> corrupt = corruptPayloads.blockAt(address);
                if (corrupt != null) {
                    IOException cause =
                            new Journal.CorruptJournalException(
                                    what + ": its journal record is corrupt");
                    if (!allowRepair) {
                        throw cause;
                    }
                    PayloadRecord.Content found = readFromPeers(corrupt.getValue(), cause);
                    LAST_LOADED.set(
                            new LoadedRecord(
                                    identity, corrupt.getKey(), corrupt.getValue(), found, false));
                    return found.slice(address, bytes);
                }
                throw new PayloadReleasedException(what + ": it was released");
            }
            PayloadRecord.Content content;
            boolean local = true;
            try {
                content = journalRecord.load(journal);
            } catch (IOException e) {
                if (spanOf(address) != span) {
                    // The record was sealed meanwhile.
                    continue;
                }
                if (!allowRepair) {
                    throw e;
                }
                content = readFromPeers(journalRecord.end(), e);
                local = false;
            }
            try {
                ByteBuffer found = content.slice(address, bytes);
                LAST_LOADED.set(
                        new LoadedRecord(
                                identity,
                                journalRecord.start(),
                                journalRecord.end(),
                                content,
                                local));
                return found;
            } catch (IOException e) {
                // Retry if the record was sealed meanwhile.
                if (spanOf(address) == span) {
                    throw e;
                }
            }
        }
    }
}
