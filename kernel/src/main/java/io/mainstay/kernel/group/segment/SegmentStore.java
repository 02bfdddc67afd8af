package io.mainstay.kernel.group.segment;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.segment.OpenSegmentCache.OpenSegment;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/// The sealed segments of one replica.
///
/// Invariants:
/// 1. A segment holds only payloads of committed entries. An address has the same content on every
///    replica and forever, so it does not matter where a payload is read, or if it exists twice.
/// 2. Every live payload below [#sealedEnd] is in a segment of the durable manifest.
/// 3. Replacing the manifest is the only change. A file is durable before a manifest lists it, and
///    is deleted only after a manifest without it is durable, except in [#prepareManifest].
/// 4. A payload that cannot be read is reported as corrupt, never as absent.
///
/// Thread-safe. Reads and changes may block; reads never wait for a change.
public final class SegmentStore {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentStore.class);

    /// A new file also needs metadata blocks, so a full file system may report some free space.
    private static final long FILE_SYSTEM_OVERHEAD_BYTES = 1 << 20;

    private final SegmentStores node;
    private final SegmentDirectory directory;
    private final Set<SegmentBatch> batches = ConcurrentHashMap.newKeySet();

    /// The error of each segment that this process has found corrupt.
    private final Map<SealedSegment, String> corrupt =
            new ConcurrentSkipListMap<>(Comparator.comparingLong(SealedSegment::number));

    // Written under the lock of `node`.
    private volatile SegmentManifest manifest;
    private volatile boolean hasManifest;
    private volatile boolean closed;
    private long lastNumber;

    /// The segments that have left the manifest, and whose files are not deleted yet.
    private final Set<SealedSegment> unlisted =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(SealedSegment::number));

    private final Set<SealedSegment> beyondRepair = ConcurrentHashMap.newKeySet();
    private final TransferDamage transferDamage = new TransferDamage();

    SegmentStore(SegmentStores node, SegmentDirectory directory) throws IOException {
        this.node = node;
        this.directory = directory;
        SegmentManifest stored = directory.readManifest();
        hasManifest = stored != null;
        manifest = stored != null ? stored : SegmentManifest.EMPTY;
        if (hasManifest) {
            // The previous process may have been killed between a rename and its sync.
            directory.sync();
            // A restore may have combined these files with another node's identity.
            node.markFormat();
            directory.recordManifest();
        }
        directory.deleteUnlisted(manifest);
        lastNumber = segments().stream().mapToLong(SealedSegment::number).max().orElse(0);
        trackLinks();
    }

    public TransferDamage transferDamage() {
        return transferDamage;
    }

    boolean hasManifest() {
        return hasManifest;
    }

    public SegmentManifest manifest() {
        return manifest;
    }

    /// See [SegmentManifest#sealedEnd].
    public long sealedEnd() {
        return manifest.sealedEnd();
    }

    /// See [SegmentManifest#segments].
    public List<SealedSegment> segments() {
        return manifest.segments();
    }

    public boolean has(SealedSegment segment) {
        return !closed && manifest.contains(segment);
    }

    SegmentDirectory directory() {
        return directory;
    }

    // --- reads -----------------------------------------------------------------------------------

    /// Reads and verifies a payload or a part of one. Returns null if no segment has it.
    public @Nullable ByteBuffer read(long address, int bytes) throws IOException {
        while (true) {
            requireOpen();
            SegmentManifest searched = manifest;
            IOException failure = null;
            for (SealedSegment segment : searched.covering(address)) {
                try {
                    ByteBuffer found = read(segment, address, bytes);
                    if (found != null) {
                        return found;
                    }
                } catch (IOException e) {
                    failure = onCorrupt(segment, e);
                }
            }
            if (failure == null) {
                return null;
            }
            // Retry if the file may have been replaced meanwhile.
            if (manifest == searched) {
                throw failure;
            }
        }
    }

    private @Nullable ByteBuffer read(SealedSegment segment, long address, int bytes)
            throws IOException {
        try (OpenSegment open = node.cache.acquire(this, segment)) {
            SegmentIndex index = open.index();
            int entry = find(index, address, bytes);
            if (entry < 0) {
                index.requireIntact();
                return null;
            }
            return index.read(open.file()::read, entry)
                    .slice((int) (address - index.address(entry)), bytes);
        }
    }

    private static int find(SegmentIndex index, long address, int bytes) {
        int entry = index.find(address);
        return entry >= 0 && address + bytes <= index.address(entry) + index.bytes(entry)
                ? entry
                : -1;
    }

    /// Returns a segment's index, or null if it is corrupt.
    public @Nullable SegmentIndex intactIndex(SealedSegment segment) {
        try (OpenSegment open = node.cache.acquire(this, segment)) {
            open.index().requireIntact();
            return open.index();
        } catch (IOException e) {
            onCorrupt(segment, e);
            return null;
        }
    }

    /// See [io.mainstay.kernel.group.PayloadStore#unchecked].
    public @Nullable UncheckedRange unchecked(long address, int bytes) {
        for (SealedSegment segment : manifest.covering(address)) {
            SegmentIndex index = isCorrupt(segment) ? null : intactIndex(segment);
            int entry = index == null ? -1 : find(index, address, bytes);
            if (index != null && entry >= 0) {
                return new FileRange(
                        this,
                        segment,
                        index.filePosition(entry) + address - index.address(entry),
                        bytes);
            }
        }
        return null;
    }

    private record FileRange(SegmentStore store, SealedSegment segment, long position, int bytes)
            implements UncheckedRange {
        @Override
        public boolean isInMemory() {
            try (OpenSegment open = store.node.cache.acquire(store, segment)) {
                return open.file().isInMemory(position, bytes);
            } catch (IOException reportedByCheckedRead) {
                return false;
            }
        }

        @Override
        public boolean copyTo(ByteBuffer target) {
            try (OpenSegment open = store.node.cache.acquire(store, segment)) {
                // A later replica of the group reuses the file names, and the journal may reuse a
                // file that is no longer linked.
                return open.file().read(target, position) == bytes && store.has(segment);
            } catch (IOException reportedByCheckedRead) {
                return false;
            }
        }
    }

    /// Verifies a part of a segment, see [SegmentIndex#verify]. Corruption is recorded, and skips the
    /// rest.
    public int scrub(SealedSegment segment, int first, long maxBytes) {
        try {
            return directory.verify(segment, first, maxBytes);
        } catch (IOException e) {
            onCorrupt(segment, e);
            return segment.count();
        }
    }

    private IOException onCorrupt(SealedSegment segment, IOException cause) {
        // The next read opens the file anew, in case the error was transient.
        node.cache.evict(this, segment);
        String message = directory.describeCorruption(segment, cause);
        if (has(segment) && corrupt.putIfAbsent(segment, message) == null) {
            LOG.error("{}. It will be repaired if another replica has its payloads", message);
        }
        return new IOException(message, cause);
    }

    /// Records that no reachable replica has any of a segment's corrupt payloads.
    public void onBeyondRepair(SealedSegment segment) {
        beyondRepair.removeIf(each -> !has(each));
        beyondRepair.add(segment);
    }

    public boolean isBeyondRepair(SealedSegment segment) {
        return beyondRepair.contains(segment);
    }

    /// Returns the unverified bytes of a payload, or null if they cannot be read.
    public @Nullable ByteBuffer remainsOf(long address, int bytes) {
        for (SealedSegment segment : manifest.covering(address)) {
            SegmentIndex index = intactIndex(segment);
            int entry = index == null ? -1 : find(index, address, bytes);
            if (index != null && entry >= 0) {
                ByteBuffer remains = ByteBuffer.allocate(bytes);
                return new FileRange(
                                        this,
                                        segment,
                                        index.filePosition(entry) + address - index.address(entry),
                                        bytes)
                                .copyTo(remains)
                        ? remains.flip()
                        : null;
            }
        }
        return null;
    }

    public boolean isCorrupt(SealedSegment segment) {
        return corrupt.containsKey(segment);
    }

    /// Returns the error of each segment that was found corrupt and is not replaced yet.
    public Map<SealedSegment, String> corruptSegments() {
        corrupt.keySet().removeIf(segment -> !has(segment));
        return Collections.unmodifiableMap(corrupt);
    }

    // --- changes ---------------------------------------------------------------------------------

    public SegmentBatch newBatch() {
        SegmentBatch batch = new SegmentBatch(this);
        batches.add(batch);
        return batch;
    }

    String newTemporaryFile() {
        return directory.temporaryFile(node.temporaryFiles.incrementAndGet());
    }

    void onBatchClosed(SegmentBatch batch) {
        batches.remove(batch);
    }

    /// Commits a batch with all live payloads that start in an address range. Durable on return.
    ///
    /// @throws IOException also if `from` is no longer the [#sealedEnd]
    public void append(SegmentBatch batch, long from, long to) throws IOException {
        Check.that(to >= from, "the sealed end cannot move back from %d to %d", from, to);
        synchronized (node) {
            if (from != sealedEnd()) {
                throw new IOException("the payloads from address " + from + " are already sealed");
            }
            commit(batch, Set.of(), to);
        }
    }

    /// Replaces segments with a batch that has all their live payloads. Durable on return.
    public void replace(List<SealedSegment> removed, SegmentBatch batch) throws IOException {
        synchronized (node) {
            commit(batch, Set.copyOf(removed), sealedEnd());
        }
        removed.forEach(segment -> node.cache.evict(this, segment));
        unlisted.addAll(removed);
        deleteUnlisted();
    }

    /// Returns whether a deletion is in progress or has failed.
    public boolean hasUnlisted() {
        return !unlisted.isEmpty();
    }

    /// Deletes the files of the segments that have been [replaced][#replace].
    public void deleteUnlisted() throws IOException {
        for (SealedSegment segment : unlisted) {
            // One at a time, so that deleting a large topic does not stall sealing.
            synchronized (node) {
                // A later replica of the group reuses the file names.
                requireOpen();
                directory.delete(segment);
                unlisted.remove(segment);
            }
        }
    }

    private void commit(SegmentBatch batch, Set<SealedSegment> removed, long sealedEnd)
            throws IOException {
        List<SegmentBatch.Output> outputs = batch.finishedOutputs();
        if (node.isPinned()) {
            throw new IOException("a backup is in progress");
        }
        if (!hasManifest) {
            createManifest();
        }
        List<SealedSegment> next = new ArrayList<>(segments());
        next.removeIf(removed::contains);
        int kept = next.size();
        outputs.forEach(
                output ->
                        next.add(
                                output.writer()
                                        .describe(
                                                ++lastNumber,
                                                output.storageClass(),
                                                output.journalSegment())));
        SegmentManifest changed = new SegmentManifest(sealedEnd, next);
        prepareManifest(changed, outputs.isEmpty() ? removed : Set.of());
        for (int i = 0; i < outputs.size(); i++) {
            directory.install(outputs.get(i), next.get(kept + i));
        }
        directory.sync();
        directory.installManifest();
        manifest = changed;
        removed.forEach(segment -> node.links().remove(this, segment));
        next.subList(kept, next.size()).forEach(segment -> node.links().add(this, segment));
        for (int i = 0; i < outputs.size(); i++) {
            int count = outputs.get(i).writer().corruptCount();
            if (count > 0) {
                var _ =
                        onCorrupt(
                                next.get(kept + i),
                                new IOException(
                                        count
                                                + " of its payloads were corrupt when it was written"));
            }
        }
    }

    /// See [SegmentDirectory#truncate]. The replica must be out of service.
    public void truncate(long address) throws IOException {
        synchronized (node) {
            requireOpen();
            if (sealedEnd() > address) {
                batches.forEach(SegmentBatch::close);
                directory.truncate(address);
                forgetSegments();
                manifest = Check.present(directory.readManifest(), "the manifest is missing");
                trackLinks();
            }
        }
    }

    /// If the disk has no room even for the manifest, deletes the segments without live payloads
    /// first. After a crash in between they count as corrupt, and their repair unlists them.
    private void prepareManifest(SegmentManifest changed, Set<SealedSegment> empty)
            throws IOException {
        try {
            directory.prepareManifest(changed);
        } catch (IOException e) {
            long needed = changed.encode().remaining() + FILE_SYSTEM_OVERHEAD_BYTES;
            if (empty.isEmpty() || directory.disk().usableBytes() >= needed) {
                throw e;
            }
            for (SealedSegment segment : segments().stream().filter(empty::contains).toList()) {
                directory.delete(segment);
                node.cache.evict(this, segment);
            }
            directory.sync();
            directory.prepareManifest(changed);
        }
    }

    /// Writes an empty manifest first, so that segments without one always mean that it was lost.
    private void createManifest() throws IOException {
        node.markFormat();
        directory.prepareManifest(SegmentManifest.EMPTY);

        directory.installManifest();
        directory.recordManifest();
        hasManifest = true;
    }

    void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the replica of raft group " + directory.group() + " is closed");
        }
    }

    void close() {
        closed = true;
        batches.forEach(SegmentBatch::close);
        forgetSegments();
    }

    private void trackLinks() throws IOException {
        for (SealedSegment segment : segments()) {
            if (directory.isOnlyLink(segment)) {
                node.links().addUnshared(this, segment);
            } else {
                node.links().add(this, segment);
            }
        }
    }

    private void forgetSegments() {
        for (SealedSegment segment : segments()) {
            node.cache.evict(this, segment);
            node.links().remove(this, segment);
        }
    }
}
