package io.mainstay.kernel.group;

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

/// A snapshot on its way from a leader to a member whose log ends before the leader's begins.
///
/// The engine sends bytes by position and knows nothing of the machines' state, which therefore travels behind the manifest:
///
/// ```
///  0              4            4 + length
///  +--------------+------------+---------------------+
///  | length       | manifest   | state of the machines, as it lies on the disk
///  +--------------+------------+---------------------+
/// ```
final class SnapshotTransfer {

    private static final int LENGTH_BYTES = Integer.BYTES;

    private SnapshotTransfer() {}

    /// What the leader sends. Its records are the manifest's alone: the engine reads them at home, too.
    ///
    /// @param state the file with the state; there is none of the snapshot that a group begins with
    /// @param stateBytes of that file, 0 if there is none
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

    /// Where it becomes a snapshot of this member.
    interface Installer {
        /// The state is complete in `unfinished`, or there is none.
        void finish(ByteBuffer manifest, boolean hasState) throws IOException;
    }

    /// What a member receives: the manifest is gathered, the state goes to a file at once. Driver thread only.
    static final class Receiver implements RawSnapshotWriter {
        private final OffsetAndEpoch id;
        private final Disk disk;
        private final String temporaryFile;
        private final Installer installer;
        private final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
        private Disk.@Nullable File file;
        private long bytes;
        private boolean frozen;

        /// @param temporaryFile the file that takes the state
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

        /// Of the length and the manifest, as far as that is known.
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
