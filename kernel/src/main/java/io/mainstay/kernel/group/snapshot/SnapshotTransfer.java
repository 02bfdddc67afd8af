package io.mainstay.kernel.group.snapshot;

import io.mainstay.platform.Disk;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Transfers a snapshot from the leader to a replica whose log ends before the leader's log starts.
///
/// The engine sends bytes by position and does not know about the state machines' state, so the
/// state is appended to the manifest:
///
/// ```
///  0              4            4 + length
///  +--------------+------------+---------------------+
///  | length       | manifest   | the state file, as stored on disk
///  +--------------+------------+---------------------+
/// ```
final class SnapshotTransfer {

    private static final int LENGTH_BYTES = Integer.BYTES;

    private SnapshotTransfer() {}

    /// The leader's side. Its `records()` are only the manifest's, because the local engine reads
    /// them too.
    ///
    /// @param state the name of the state file; a group's initial snapshot has none
    /// @param stateBytes the size of that file, or 0 if there is none
    record Reader(
            OffsetAndEpoch snapshotId,
            ByteBuffer manifest,
            Disk disk,
            String state,
            long stateBytes)
            implements RawSnapshotReader {

        @Override
        public long sizeInBytes() {
            return statePosition() + stateBytes;
        }

        private long statePosition() {
            return LENGTH_BYTES + (long) manifest.limit();
        }

        @Override
        public UnalignedRecords slice(long position, int size) {
            int length = (int) Math.min(size, sizeInBytes() - position);
            ByteBuffer chunk = ByteBuffer.allocate(length);
            if (position < statePosition()) {
                ByteBuffer prefix =
                        ByteBuffer.allocate((int) statePosition())
                                .putInt(manifest.limit())
                                .put(manifest.duplicate())
                                .flip()
                                .position((int) position);
                chunk.put(prefix.limit(Math.min(prefix.limit(), prefix.position() + length)));
            }
            if (chunk.hasRemaining()) {
                readState(chunk, position + chunk.position() - statePosition());
            }
            return new UnalignedMemoryRecords(chunk.flip());
        }

        private void readState(ByteBuffer chunk, long position) {
            try (Disk.File file = disk.open(state, false)) {
                file.read(chunk, position);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Records records() {
            return MemoryRecords.readableRecords(manifest.duplicate());
        }
    }

    /// Installs a received snapshot on this replica.
    interface Installer {
        /// Called when the state, if there is one, is complete in the temporary file.
        void finish(ByteBuffer manifest, boolean hasState) throws IOException;
    }

    /// The receiver's side: buffers the manifest and streams the state to a file. Confined to the
    /// driver thread.
    static final class Receiver implements RawSnapshotWriter {
        private final OffsetAndEpoch id;
        private final Disk disk;
        private final String temporaryFile;
        private final Installer installer;
        private final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
        private Disk.@Nullable File file;
        private long bytes;
        private long syncedBytes;
        private boolean frozen;

        /// @param temporaryFile the file that receives the state
        Receiver(OffsetAndEpoch id, Disk disk, String temporaryFile, Installer installer) {
            this.id = id;
            this.disk = disk;
            this.temporaryFile = temporaryFile;
            this.installer = installer;
        }

        @Override
        public OffsetAndEpoch snapshotId() {
            return id;
        }

        @Override
        public long sizeInBytes() {
            return bytes;
        }

        @Override
        public void append(MemoryRecords records) {
            append(records.buffer().duplicate());
        }

        @Override
        public void append(UnalignedMemoryRecords records) {
            append(records.buffer().duplicate());
        }

        private void append(ByteBuffer chunk) {
            bytes += chunk.remaining();
            while (chunk.hasRemaining() && prefix.size() < prefixBytes()) {
                byte[] copy =
                        new byte[(int) Math.min(chunk.remaining(), prefixBytes() - prefix.size())];
                chunk.get(copy);
                prefix.writeBytes(copy);
            }
            if (chunk.hasRemaining()) {
                appendState(chunk);
            }
        }

        /// Returns the size of the length field plus the manifest, as far as it is known yet.
        private long prefixBytes() {
            return prefix.size() < LENGTH_BYTES
                    ? LENGTH_BYTES
                    : LENGTH_BYTES + (long) ByteBuffer.wrap(prefix.toByteArray()).getInt();
        }

        private void appendState(ByteBuffer chunk) {
            try {
                if (file == null) {
                    file = disk.open(temporaryFile, true);
                    file.truncate(0);
                }
                file.write(chunk, bytes - chunk.remaining() - prefix.size());
                if (bytes - syncedBytes >= SnapshotStore.SYNC_BYTES) {
                    file.sync();
                    syncedBytes = bytes;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean isFrozen() {
            return frozen;
        }

        @Override
        public void freeze() {
            try {
                Disk.File state = file;
                if (state != null) {
                    state.sync();
                    state.close();
                    file = null;
                }
                byte[] all = prefix.toByteArray();
                ByteBuffer manifest =
                        ByteBuffer.wrap(all, LENGTH_BYTES, all.length - LENGTH_BYTES).slice();
                installer.finish(manifest, state != null);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            frozen = true;
        }

        @Override
        public void close() {
            prefix.reset();
            try {
                if (file != null) {
                    file.close();
                    file = null;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
