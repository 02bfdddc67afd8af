package io.mainstay.kernel.group.segment;

import io.mainstay.common.Check;
import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// New segments that are committed together, one for each storage class. They are temporary files
/// until [SegmentStore] commits them, and [#close] deletes those that remain. Thread-safe.
public final class SegmentBatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentBatch.class);

    record Output(long storageClass, String name, Disk.File file, SegmentWriter writer) {}

    private final SegmentStore store;
    private final Map<Long, Output> outputs = new TreeMap<>();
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

    private SegmentWriter writerFor(long storageClass, ByteBuffer payload) throws IOException {
        requireOpen();
        Output output = outputs.get(storageClass);
        if (output == null) {
            String name = store.newTemporaryFile();
            Disk.File file = store.directory().disk().open(name, true);
            output = new Output(storageClass, name, file, new SegmentWriter(file));
            outputs.put(storageClass, output);
        }
        bytes += payload.remaining();
        count++;
        return output.writer;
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
        for (Output output : outputs.values()) {
            try {
                output.file.close();
                store.directory().disk().delete(output.name);
            } catch (IOException e) {
                LOG.warn("Cannot delete {}; the next start retries: {}", output.name, e.toString());
            }
        }
        outputs.clear();
        store.onBatchClosed(this);
    }
}
