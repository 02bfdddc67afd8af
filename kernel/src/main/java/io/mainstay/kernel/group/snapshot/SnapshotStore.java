package io.mainstay.kernel.group.snapshot;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.kernel.group.log.SnapshotManifests;
import io.mainstay.platform.Disk;

import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Stores the snapshots of one raft group. Each has a manifest, which is the engine's snapshot and
/// holds the voter set, and a file with the state machines' state. Both are synced before they are
/// renamed into place. The state is written first, so a manifest never exists without its state.
///
/// A snapshot id's offset is the first one that the snapshot does not contain.
public final class SnapshotStore implements SnapshotManifests {

    /// The id of the snapshot before the first entry.
    public static final OffsetAndEpoch INITIAL = new OffsetAndEpoch(0, 0);

    private static final String MANIFEST = ".manifest";
    private static final String STATE = ".state";
    private static final Pattern MANIFEST_NAME = Pattern.compile("(\\d{20})-(\\d{10})\\.manifest");
    private static final String TEMPORARY = ".tmp";

    /// Suffix of a marker file: all files of another replica's snapshot were received, under names
    /// that end with [#INCOMING].
    private static final String FILES = ".files";

    private static final String INCOMING = ".arrived";
    private static final int STATE_HEADER_BYTES = 2 * Long.BYTES;

    /// A large state is synced incrementally, because one large sync would stall the journal's
    /// syncs on the same disk.
    static final long SYNC_BYTES = 1 << 20;

    private final Disk disk;
    private final String directory;
    private final boolean bootstrappedHere;
    private final ConcurrentSkipListSet<OffsetAndEpoch> ids = new ConcurrentSkipListSet<>();

    /// @param bootstrappedHere whether this node bootstrapped the group, in which case a snapshot
    ///     always exists
    public SnapshotStore(Disk disk, int group, boolean bootstrappedHere) throws IOException {
        this.bootstrappedHere = bootstrappedHere;
        this.disk = disk;
        this.directory = directory(group);
        for (String name : disk.list(directory)) {
            if (name.endsWith(TEMPORARY)) {
                disk.delete(directory + "/" + name);
            }
            Matcher manifest = MANIFEST_NAME.matcher(name);
            if (manifest.matches()) {
                ids.add(
                        new OffsetAndEpoch(
                                Long.parseLong(manifest.group(1)),
                                Integer.parseInt(manifest.group(2))));
            }
        }
        deleteStatesWithoutManifest();
    }

    private static String directory(int group) {
        return "snapshots/" + group;
    }

    /// Deletes all snapshot files of a group that has no replica on this node.
    public static void deleteAll(Disk disk, int group) throws IOException {
        List<String> names = disk.list(directory(group));
        for (String name : names) {
            disk.delete(directory(group) + "/" + name);
        }
        // A snapshot that reappeared after a power cut would be loaded by a later replica.
        if (!names.isEmpty() || disk.exists(directory(group))) {
            disk.syncDirectory(directory(group));
        }
    }

    /// Deletes the orphans that a crash between the files of a snapshot leaves.
    private void deleteStatesWithoutManifest() throws IOException {
        for (String name : disk.list(directory)) {
            String manifest = name.replace(STATE, MANIFEST).replace(FILES, MANIFEST);
            if (!manifest.equals(name) && !disk.exists(directory + "/" + manifest)) {
                disk.delete(directory + "/" + name);
            }
        }
    }

    private String name(OffsetAndEpoch id, String suffix) {
        return directory + "/" + String.format("%020d-%010d", id.offset(), id.epoch()) + suffix;
    }

    @Override
    public boolean has(OffsetAndEpoch id) {
        return ids.contains(id);
    }

    @Override
    public Optional<OffsetAndEpoch> latest() {
        return ids.isEmpty() ? Optional.empty() : Optional.of(ids.last());
    }

    @Override
    public Optional<OffsetAndEpoch> earliestFrom(long offset) {
        return ids.stream().filter(id -> id.offset() >= offset).findFirst();
    }

    /// The state of a group's state machines in a snapshot.
    ///
    /// @param timeMs the timestamp of the last entry; the next leader's time continues from it
    /// @param entryBytes total bytes of all entries up to the snapshot, which is the next payload
    ///     address, see [io.mainstay.kernel.group.PayloadStore]
    /// @param machineBytes the size of the state machines' sections
    public record State(long timeMs, long entryBytes, long machineBytes) {}

    /// Writes the state file: timestamp (8 bytes), entry bytes (8 bytes), sections, and a CRC32C of
    /// all that (4 bytes). Durable on return.
    ///
    /// @param machines streams the sections
    /// @return the size of the sections
    public long writeState(
            OffsetAndEpoch id, long timeMs, long entryBytes, Consumer<SnapshotSink> machines)
            throws IOException {
        // Arrays, so that the lambdas can update them.
        long[] end = new long[1];
        long[] synced = new long[1];
        write(
                name(id, STATE),
                file -> {
                    CRC32C crc = new CRC32C();
                    SnapshotSink sink =
                            bytes -> {
                                crc.update(bytes.duplicate());
                                end[0] = append(file, bytes.duplicate(), end[0]);
                                if (end[0] - synced[0] >= SYNC_BYTES) {
                                    sync(file);
                                    synced[0] = end[0];
                                }
                            };
                    sink.write(
                            ByteBuffer.allocate(STATE_HEADER_BYTES)
                                    .putLong(timeMs)
                                    .putLong(entryBytes)
                                    .flip());
                    machines.accept(sink);
                    append(
                            file,
                            ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).flip(),
                            end[0]);
                });
        return end[0] - STATE_HEADER_BYTES;
    }

    private static void sync(Disk.File file) {
        try {
            file.sync();
        } catch (IOException e) {
            throw new StateWriteException(e);
        }
    }

    private static long append(Disk.File file, ByteBuffer bytes, long position) {
        int length = bytes.remaining();
        try {
            file.write(bytes, position);
        } catch (IOException e) {
            throw new StateWriteException(e);
        }
        return position + length;
    }

    /// Carries a disk write failure through the state machines' code, distinct from their own
    /// failures.
    private static final class StateWriteException extends UncheckedIOException {
        private static final long serialVersionUID = 1;

        StateWriteException(IOException cause) {
            super(cause);
        }
    }

    /// Returns the latest snapshot of a group whose log starts at `logStart`.
    ///
    /// @throws IOException if it is missing or its manifest is corrupt
    public OffsetAndEpoch latestFor(long logStart) throws IOException {
        if (ids.isEmpty() && logStart == 0 && !bootstrappedHere) {
            // This replica has received nothing yet.
            return INITIAL;
        }
        if (ids.isEmpty() || ids.last().offset() < logStart) {
            throw new IOException(
                    "snapshot: "
                            + disk.describe(directory)
                            + " has no snapshot at or after offset "
                            + logStart
                            + ", where the raft group's log starts, so earlier data is missing; restore the directory from a"
                            + " backup");
        }
        OffsetAndEpoch id = ids.last();
        if (!isManifestIntact(id)) {
            throw new IOException(
                    "snapshot: "
                            + disk.describe(name(id, MANIFEST))
                            + " is corrupt: it holds the voter set and cannot be recreated; restore it from a backup");
        }
        return id;
    }

    /// Verifies a manifest. The engine's checksum omits a batch's offset and epoch, so they are
    /// compared with the expected values.
    private boolean isManifestIntact(OffsetAndEpoch id) throws IOException {
        ByteBuffer bytes = read(name(id, MANIFEST));
        int left = bytes.remaining();
        long offset = 0;
        try {
            for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.magic() != RecordBatch.CURRENT_MAGIC_VALUE
                        || batch.baseOffset() != offset
                        || batch.partitionLeaderEpoch() != id.epoch()) {
                    return false;
                }
                batch.ensureValid();
                offset = batch.lastOffset() + 1;
                left -= batch.sizeInBytes();
            }
        } catch (CorruptRecordException e) {
            return false;
        }
        return offset > 0 && left == 0;
    }

    /// Verifies the state of a snapshot and then streams it; it is empty for the initial snapshot.
    ///
    /// @param machines reads the sections, see [io.mainstay.kernel.group.replica.StateMachineSet]
    /// @throws IOException if the file is missing or corrupt, so that the group cannot be served
    public State readState(OffsetAndEpoch id, Consumer<StoredInput> machines) throws IOException {
        if (id.offset() == 0) {
            machines.accept(StoredInput.of(ByteBuffer.allocate(0)));
            return new State(0, 0, 0);
        }
        String name = name(id, STATE);
        long size = size(name);
        if (size >= STATE_HEADER_BYTES + Integer.BYTES) {
            try (Disk.File file = disk.open(name, false)) {
                if (hasValidChecksum(new StoredInput(file::read, 0, size))) {
                    StoredInput in = new StoredInput(file::read, 0, size - Integer.BYTES);
                    State state = new State(in.getLong(), in.getLong(), in.remaining());
                    machines.accept(in);
                    return state;
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        throw new IOException(
                "snapshot: "
                        + disk.describe(name)
                        + " is missing or corrupt in bytes 0 to "
                        + size
                        + ": the raft group's state cannot be loaded; restore the file from a backup");
    }

    /// Like the other `readState`, for the content of another replica's state file.
    public static State readState(ByteBuffer file, Consumer<StoredInput> machines)
            throws IOException {
        if (!hasValidChecksum(StoredInput.of(file.duplicate()))) {
            throw new IOException("the snapshot that the leader has sent is corrupt");
        }
        StoredInput in = StoredInput.of(file.slice(0, file.remaining() - Integer.BYTES));
        State state = new State(in.getLong(), in.getLong(), in.remaining());
        machines.accept(in);
        return state;
    }

    /// Returns the size of a state file (8 bytes), and then a part of it.
    public ByteBuffer readStateChunk(OffsetAndEpoch id, long position) throws IOException {
        try (Disk.File file = disk.open(name(id, STATE), false)) {
            ByteBuffer chunk =
                    ByteBuffer.allocate(
                            (int) Math.min(SnapshotServer.CHUNK_BYTES, file.size() - position));
            file.read(chunk, position);
            return ByteBuffer.allocate(Long.BYTES + chunk.position())
                    .putLong(file.size())
                    .put(chunk.flip())
                    .flip();
        }
    }

    private static boolean hasValidChecksum(StoredInput file) {
        StoredInput content = file.split(file.remaining() - Integer.BYTES);
        CRC32C crc = new CRC32C();
        while (content.hasRemaining()) {
            crc.update(content.window(1));
        }
        return (int) crc.getValue() == file.getInt();
    }

    /// See [State#entryBytes].
    public long entryBytes(OffsetAndEpoch id) throws IOException {
        if (id.offset() == 0) {
            return 0;
        }
        ByteBuffer header = ByteBuffer.allocate(STATE_HEADER_BYTES);
        try (Disk.File file = disk.open(name(id, STATE), false)) {
            file.read(header, 0);
        }
        return header.getLong(Long.BYTES);
    }

    // --- files received with another replica's snapshot
    // -------------------------------------------

    /// Opens the local file that receives such a file.
    Disk.File openIncomingFile(String name) throws IOException {
        return disk.open(name + INCOMING, true);
    }

    /// Marks the snapshot's files as completely received, and deletes other incoming files. Durable
    /// on return.
    void onFilesReceived(OffsetAndEpoch id, Set<String> names) throws IOException {
        Set<String> filesDirectories = new TreeSet<>();
        names.forEach(name -> filesDirectories.add(name.substring(0, name.lastIndexOf('/'))));
        for (String filesDirectory : filesDirectories) {
            for (String name : disk.list(filesDirectory)) {
                if (name.endsWith(INCOMING)) {
                    String file = filesDirectory + "/" + name;
                    if (names.contains(file.substring(0, file.length() - INCOMING.length()))) {
                        try (Disk.File copy = disk.open(file, false)) {
                            copy.sync();
                        }
                    } else {
                        disk.delete(file);
                    }
                }
            }
            if (!disk.list(filesDirectory).isEmpty()) {
                disk.syncDirectory(filesDirectory);
            }
        }
        write(name(id, FILES), file -> {});
    }

    /// Returns the sizes of the files in these directories, by name.
    Map<String, Long> fileSizes(List<String> filesDirectories) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        for (String filesDirectory : filesDirectories) {
            for (String name : disk.list(filesDirectory)) {
                if (!name.endsWith(INCOMING)) {
                    String file = filesDirectory + "/" + name;
                    sizes.put(file, size(file));
                }
            }
        }
        return sizes;
    }

    /// Opens a file that another replica requests; it must be in one of the given directories.
    public Disk.File openFile(String name, List<String> filesDirectories) throws IOException {
        int end = name.lastIndexOf('/');
        if (end < 0 || !filesDirectories.contains(name.substring(0, end))) {
            throw new IOException("the raft group has no file " + name);
        }
        return disk.open(name, false);
    }

    /// Renames the files received for a snapshot into place, and deletes other incoming files. Call
    /// before its state is read.
    public void installFiles(OffsetAndEpoch id, List<String> filesDirectories) throws IOException {
        boolean received = disk.exists(name(id, FILES));
        for (String filesDirectory : filesDirectories) {
            boolean changed = false;
            for (String name : disk.list(filesDirectory)) {
                if (name.endsWith(INCOMING)) {
                    String file = filesDirectory + "/" + name;
                    if (received) {
                        disk.rename(file, file.substring(0, file.length() - INCOMING.length()));
                    } else {
                        disk.delete(file);
                    }
                    changed = true;
                }
            }
            if (changed) {
                disk.syncDirectory(filesDirectory);
            }
        }
        if (received) {
            disk.delete(name(id, FILES));
            disk.syncDirectory(directory);
        }
    }

    /// Returns the snapshot before the given one, or the given one if it is the oldest.
    public OffsetAndEpoch previous(OffsetAndEpoch id) {
        OffsetAndEpoch earlier = ids.lower(id);
        return earlier == null ? id : earlier;
    }

    /// Deletes the snapshots older than the given one.
    public void deleteBefore(OffsetAndEpoch id) throws IOException {
        for (OffsetAndEpoch older : ids.headSet(id)) {
            delete(older);
        }
    }

    /// Deletes the newest snapshots before the last two, until `count` remain.
    public void thinTo(int count) throws IOException {
        while (ids.size() > count) {
            delete(previous(previous(ids.last())));
        }
    }

    private void delete(OffsetAndEpoch id) throws IOException {
        ids.remove(id);
        disk.delete(name(id, MANIFEST));
        disk.delete(name(id, STATE));
        disk.delete(name(id, FILES));
    }

    /// Returns the latest snapshot whose offset is at most `offset`.
    public Optional<OffsetAndEpoch> latestUpTo(long offset) {
        return ids.reversed().stream().filter(id -> id.offset() <= offset).findFirst();
    }

    /// Writes the content of a temporary file.
    private interface Content {
        void write(Disk.File file) throws IOException;
    }

    private void write(String name, Content content) throws IOException {
        String temporary = name + TEMPORARY;
        try (Disk.File file = disk.open(temporary, true)) {
            file.truncate(0);
            content.write(file);
            file.sync();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // On a full disk, the partial file takes space that other writes need.
            disk.delete(temporary);
            if (e instanceof StateWriteException writeFailure) {
                throw writeFailure.getCause();
            }
            throw e;
        }
        disk.rename(temporary, name);
        disk.syncDirectory(directory);
    }

    private ByteBuffer read(String name) throws IOException {
        try (Disk.File file = disk.open(name, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.flip();
        }
    }

    @Override
    public RawSnapshotWriter writer(OffsetAndEpoch id) {
        return new ManifestWriter(id);
    }

    @Override
    public RawSnapshotWriter receiver(OffsetAndEpoch id) {
        String state = name(id, STATE);
        return new SnapshotTransfer.Receiver(
                id,
                disk,
                state + TEMPORARY,
                (manifest, hasState) -> {
                    if (hasState) {
                        disk.rename(state + TEMPORARY, state);
                    }
                    finish(id, manifest);
                });
    }

    private void finish(OffsetAndEpoch id, ByteBuffer manifest) throws IOException {
        write(name(id, MANIFEST), file -> file.write(manifest, 0));
        ids.add(id);
    }

    @Override
    public Optional<RawSnapshotReader> reader(OffsetAndEpoch id) {
        if (!ids.contains(id)) {
            return Optional.empty();
        }
        try {
            String state = name(id, STATE);
            return Optional.of(
                    new SnapshotTransfer.Reader(
                            id, read(name(id, MANIFEST)), disk, state, size(state)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long size(String name) throws IOException {
        if (!disk.exists(name)) {
            return 0;
        }
        try (Disk.File file = disk.open(name, false)) {
            return file.size();
        }
    }

    /// Buffers a manifest, which is small, and writes it when it is frozen.
    private final class ManifestWriter implements RawSnapshotWriter {
        private final OffsetAndEpoch id;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean frozen;

        ManifestWriter(OffsetAndEpoch id) {
            this.id = id;
        }

        @Override
        public OffsetAndEpoch snapshotId() {
            return id;
        }

        @Override
        public long sizeInBytes() {
            return bytes.size();
        }

        @Override
        public void append(MemoryRecords records) {
            append(records.buffer());
        }

        @Override
        public void append(UnalignedMemoryRecords records) {
            append(records.buffer());
        }

        private void append(ByteBuffer source) {
            byte[] copy = new byte[source.remaining()];
            source.duplicate().get(copy);
            bytes.writeBytes(copy);
        }

        @Override
        public boolean isFrozen() {
            return frozen;
        }

        @Override
        public void freeze() {
            try {
                finish(id, ByteBuffer.wrap(bytes.toByteArray()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            frozen = true;
        }

        @Override
        public void close() {
            bytes.reset();
        }
    }
}
