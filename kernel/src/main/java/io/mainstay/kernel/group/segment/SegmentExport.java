package io.mainstay.kernel.group.segment;

import io.mainstay.platform.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Writes a replica's segments for another data directory, linked ones as if they had been copied.
/// Verifies nothing: a corrupt payload stays corrupt, and a missing file stays missing.
public final class SegmentExport {
    private static final int CHUNK_BYTES = 1 << 20;

    public interface Sink {
        /// Receives the chunks of each file in order. The buffer is reused afterwards.
        void write(String file, long position, ByteBuffer chunk) throws IOException;
    }

    private final SegmentDirectory directory;
    private final Sink sink;
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private String name = "";
    private long flushedBytes;

    public SegmentExport(SegmentDirectory directory, Sink sink) {
        this.directory = directory;
        this.sink = sink;
    }

    public void writeManifest() throws IOException {
        if (directory.readManifest() instanceof SegmentManifest stored) {
            begin(directory.manifestFile());
            append(
                    new SegmentManifest(
                                    stored.sealedEnd(),
                                    stored.segments().stream()
                                            .map(SealedSegment::asCopied)
                                            .toList())
                            .encode());
            flush();
        }
    }

    public void write(SealedSegment segment) throws IOException {
        begin(directory.file(segment));
        if (directory.disk().exists(name)) {
            try (Disk.File file = directory.disk().open(name, false)) {
                if (segment.isLinked()) {
                    appendLinked(segment, file);
                } else {
                    append(file::read, 0, file.size());
                }
            }
            flush();
        }
    }

    private void appendLinked(SealedSegment segment, Disk.File file) throws IOException {
        if (!hasCompleteIndex(segment)) {
            return;
        }
        SegmentIndex index = directory.loadIndex(segment, file);
        for (int entry = 0; entry < segment.count(); entry++) {
            // A corrupt entry must not displace the payloads after it.
            if (index.isIntact() || isReadable(index, file, entry)) {
                padTo(index.position(entry));
                append(file::read, index.filePosition(entry), index.bytes(entry));
            }
        }
        padTo(segment.payloadBytes());
        append(index.encoded());
    }

    private boolean hasCompleteIndex(SealedSegment segment) throws IOException {
        if (!directory.disk().exists(directory.indexFile(segment))) {
            return false;
        }
        try (Disk.File index = directory.disk().open(directory.indexFile(segment), false)) {
            return index.size()
                    >= segment.bytes()
                            - segment.payloadBytes()
                            + (segment.count() + 1L) * Integer.BYTES;
        }
    }

    private static boolean isReadable(SegmentIndex index, Disk.File file, int entry) {
        try {
            index.read(file::read, entry);
            return true;
        } catch (IOException corrupt) {
            return false;
        }
    }

    private void begin(String file) {
        name = file;
        flushedBytes = 0;
    }

    private void padTo(long position) throws IOException {
        append((_, _) -> 0, 0, position - flushedBytes - chunk.position());
    }

    private void append(ByteBuffer bytes) throws IOException {
        append(
                (target, at) -> target.put(bytes.slice((int) at, target.remaining())).position(),
                0,
                bytes.remaining());
    }

    /// Appends zeros where the input has ended.
    private void append(SegmentInput input, long position, long bytes) throws IOException {
        for (long done = 0; done < bytes; ) {
            if (!chunk.hasRemaining()) {
                flush();
            }
            int from = chunk.position();
            int length = (int) Math.min(chunk.remaining(), bytes - done);
            int read = input.read(chunk.slice(from, length), position + done);
            Arrays.fill(chunk.array(), from + read, from + length, (byte) 0);
            chunk.position(from + length);
            done += length;
        }
    }

    private void flush() throws IOException {
        int length = chunk.position();
        sink.write(name, flushedBytes, chunk.flip());
        flushedBytes += length;
        chunk.clear();
    }
}
