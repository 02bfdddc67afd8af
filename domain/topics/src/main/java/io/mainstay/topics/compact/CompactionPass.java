package io.mainstay.topics.compact;

import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// One compaction pass over a partition. It maps the keys written since the last pass to their
/// latest offsets, then rewrites all surviving records up to that point. The partition's leader
/// runs it. An interrupted pass has no effect on consumers.
public final class CompactionPass {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionPass.class);

    /// The bytes read and written per step.
    private static final int STEP_BYTES = 1 << 20;

    private final PartitionView view;
    private final Storage storage;
    private final CompactionFilter filter;
    private final int pass;
    private int written;

    /// Access to the partition's raft group.
    public interface Storage {

        /// Reads a batch as it was stored.
        ByteBuffer read(BatchLocation location) throws IOException;

        /// Writes commands and waits until they are applied.
        ///
        /// @return whether all of them took effect
        boolean write(List<ByteBuffer> commands);

        /// Like [#write], for one batch above [BatchRules#MAX_SMALL_BYTES].
        boolean writeLarge(ByteBuffer header, ByteBuffer batch);

        /// The largest batch that can be written.
        int maxBatchBytes();
    }

    public CompactionPass(PartitionView view, Storage storage, CompactionFilter filter) {
        this.view = view;
        this.storage = storage;
        this.filter = filter;
        this.pass = view.compaction().pass() + 1;
    }

    /// Runs the pass. This may take long, because it reads and rewrites the whole partition up to
    /// the limit.
    ///
    /// @param limitOffset a batch boundary. Records from here on are not compacted, because
    ///     consumers may still need the older values
    /// @return whether anything was compacted
    public boolean run(long limitOffset) throws IOException {
        long from = Math.max(view.start(), view.compaction().end());
        long end = buildOffsetMap(from, limitOffset);
        if (end <= from) {
            return false;
        }
        for (long at = view.start(); at < end; ) {
            List<BatchLocation> locations = view.batches(at, end, STEP_BYTES);
            if (locations.isEmpty()) {
                break;
            }
            if (!write(locations)) {
                return false;
            }
            at = locations.getLast().lastOffset() + 1;
        }
        return storage.write(
                List.of(
                        PartitionCommandCodec.finishCompaction(
                                view.id(), pass, view.start(), end, written)));
    }

    /// @return the offset up to which all keys fit into the map
    private long buildOffsetMap(long from, long limitOffset) throws IOException {
        long at = from;
        while (at < limitOffset) {
            List<BatchLocation> locations = view.batches(at, limitOffset, STEP_BYTES);
            if (locations.isEmpty()) {
                return limitOffset;
            }
            for (BatchLocation location : locations) {
                if (!filter.addKeys(readBatch(location))) {
                    return at;
                }
                at = location.lastOffset() + 1;
            }
        }
        return at;
    }

    private boolean write(List<BatchLocation> locations) throws IOException {
        List<ByteBuffer> commands = new ArrayList<>(locations.size());
        for (BatchLocation location : locations) {
            ByteBuffer retained = filterBatch(readBatch(location));
            if (retained == null) {
                continue;
            }
            written++;
            if (retained.remaining() <= BatchRules.MAX_SMALL_BYTES) {
                commands.add(PartitionCommandCodec.rewrite(view.id(), pass, retained));
                continue;
            }
            ByteBuffer header =
                    PartitionCommandCodec.rewrite(
                            view.id(), pass, PartitionCommandCodec.headerOf(retained));
            if (!flush(commands) || !storage.writeLarge(header, retained)) {
                return false;
            }
        }
        return flush(commands);
    }

    private boolean flush(List<ByteBuffer> commands) {
        boolean done = commands.isEmpty() || storage.write(List.copyOf(commands));
        commands.clear();
        return done;
    }

    private @Nullable ByteBuffer filterBatch(ByteBuffer batch) {
        try {
            ByteBuffer retained = filter.filter(batch);
            return retained == null || retained.remaining() <= storage.maxBatchBytes()
                    ? retained
                    : batch;
        } catch (RuntimeException e) {
            LOG.warn(
                    "Cannot parse a batch of partition {} at offset {}; compaction keeps it unchanged",
                    view.id(),
                    batch.getLong(batch.position()),
                    e);
            return batch;
        }
    }

    /// Reads a batch and fills in its base offset and leader epoch, which are not known when it is
    /// stored.
    private ByteBuffer readBatch(BatchLocation location) throws IOException {
        ByteBuffer stored = storage.read(location);
        return ByteBuffer.allocate(stored.remaining())
                .put(stored.duplicate())
                .flip()
                .putLong(0, location.baseOffset())
                .putInt(BatchHeader.LEADER_EPOCH_AT, view.epochOf(location.baseOffset()));
    }
}
