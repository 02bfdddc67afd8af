package io.mainstay.kernel.group.segment;

import io.mainstay.common.Check;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// New segments that are committed together, one for each storage class and linked file. They are temporary files
/// until [SegmentStore] commits them, and [#close] deletes those that remain. Thread-safe.
public final class SegmentBatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentBatch.class);

    private record Key(long storageClass, long journalSegment) {}

    /// @param name the file that `writer` writes: the whole segment, or the index of a linked one
    /// @param link the hard link to `journalSegment`; null if the payloads are copied
    record Output(
            long storageClass,
            String name,
            Disk.File file,
            SegmentWriter writer,
            long journalSegment,
            @Nullable String link) {}

    private final SegmentStore store;
    private final Map<Key, Output> outputs = new LinkedHashMap<>();
    private long bytes;
    private int count;
    private boolean finished;
    private boolean closed;

    SegmentBatch(SegmentStore store) {
        this.store = store;
    }

    /// Adds a payload, in address order. After an exception the batch can only be closed.
    public synchronized void add(long storageClass, long address, ByteBuffer payload)
            throws IOException {
        writerFor(storageClass, payload).add(address, payload);
    }

    /// Like [#add], for a payload that no replica has intact. Every read of it fails.
    public synchronized void addCorrupt(long storageClass, long address, ByteBuffer remains)
            throws IOException {
        writerFor(storageClass, remains).addCorrupt(address, remains);
    }

    /// Prepares a segment for [#addLinked]. Returns false if the journal cannot link the file.
    public synchronized boolean link(long storageClass, Journal journal, long journalSegment)
            throws IOException {
        requireOpen();
        Key key = new Key(storageClass, journalSegment);
        if (!outputs.containsKey(key)) {
            String link = store.newTemporaryFile();
            // The index comes first, because opening it creates the directory.
            open(key, link);
            if (!journal.linkSegment(journalSegment, link)) {
                discard(Objects.requireNonNull(outputs.remove(key)));
            }
        }
        return outputs.containsKey(key);
    }

    /// Like [#add], for a payload that stays at a position of a [linked][#link] journal segment.
    public synchronized void addLinked(
            long storageClass,
            long address,
            ByteBuffer payload,
            long journalSegment,
            int filePosition)
            throws IOException {
        requireOpen();
        Output output =
                Check.present(
                        outputs.get(new Key(storageClass, journalSegment)),
                        "the segment is not linked");
        output.writer.addLinked(address, payload, filePosition);
        bytes += payload.remaining();
        count++;
    }

    private SegmentWriter writerFor(long storageClass, ByteBuffer payload) throws IOException {
        requireOpen();
        Key key = new Key(storageClass, SealedSegment.COPIED);
        Output output = outputs.get(key);
        bytes += payload.remaining();
        count++;
        return (output != null ? output : open(key, null)).writer;
    }

    private Output open(Key key, @Nullable String link) throws IOException {
        String name = store.newTemporaryFile();
        Disk.File file = store.directory().disk().open(name, true);
        Output output =
                new Output(
                        key.storageClass,
                        name,
                        file,
                        new SegmentWriter(file),
                        key.journalSegment,
                        link);
        outputs.put(key, output);
        return output;
    }

    public synchronized long bytes() {
        return bytes;
    }

    public synchronized int count() {
        return count;
    }

    /// Completes and syncs the files.
    public synchronized void finish() throws IOException {
        requireOpen();
        for (Output output : outputs.values()) {
            output.writer.finish();
        }
        finished = true;
    }

    synchronized List<Output> finishedOutputs() throws IOException {
        requireOpen();
        Check.that(finished, "a batch of segments is committed before it is synced");
        return List.copyOf(outputs.values());
    }

    private void requireOpen() throws IOException {
        store.requireOpen();
        if (closed) {
            throw new IOException("the batch of segments was aborted");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        outputs.values().forEach(this::discard);
        outputs.clear();
        store.onBatchClosed(this);
    }

    private void discard(Output output) {
        try {
            output.file.close();
            store.directory().disk().delete(output.name);
            if (output.link != null) {
                store.directory().disk().delete(output.link);
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete {}; the next start retries: {}", output.name, e.toString());
        }
    }
}
