package io.mainstay.kernel.archive;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.archive.ArchivePoint.LogObject;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Writes ranges of this node's logs as one object for each request of the archiver. It keeps no
/// state between requests. Thread-safe.
final class LogUploader {
    private static final Logger LOG = LoggerFactory.getLogger(LogUploader.class);

    static final int ENTRY_HEADER_BYTES = 2 * Integer.BYTES;

    /// @param from the end of the archived log, with the term of its last entry
    /// @param to exclusive
    @Encoded
    record Range(int group, Mark from, long to) {}

    /// @param name the name for the object
    @Encoded
    record Request(String name, List<Range> ranges) {}

    /// @param error empty on success
    /// @param object null if there was nothing to write yet
    /// @param reached the new end of each group that is in the object
    /// @param lacking the groups whose archived log this node cannot continue
    @Encoded
    record Response(
            String error,
            @Nullable LogObject object,
            Map<Integer, Mark> reached,
            List<Integer> lacking) {
        static Response failure(String error) {
            return new Response(error, null, Map.of(), List.of());
        }
    }

    static final RpcMethod<Request, Response> UPLOAD =
            new RpcMethod<>(
                    RpcMethod.Numbers.ARCHIVE_UPLOAD,
                    60_000,
                    FieldCodec.of(Request.class),
                    FieldCodec.of(Response.class));

    private final LogArchive archive;
    private final RaftGroups groups;
    private final Journal journal;
    private final Threads threads;
    private final int objectBytes;

    /// Bounds the threads that a store can hang.
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /// @param objectBytes the size of a full object; its last batch may exceed it
    LogUploader(
            LogArchive archive,
            RaftGroups groups,
            Journal journal,
            Threads threads,
            int objectBytes) {
        this.archive = archive;
        this.groups = groups;
        this.journal = journal;
        this.threads = threads;
        this.objectBytes = objectBytes;
    }

    void onRequest(Request request, Consumer<Response> done) {
        if (isBusy.getAndSet(true)) {
            done.accept(Response.failure("an earlier upload has not ended"));
            return;
        }
        threads.start(
                "mainstay-ship",
                () -> {
                    Response response;
                    try {
                        response = upload(request);
                    } catch (IOException | RuntimeException e) {
                        response = Response.failure(String.valueOf(e.getMessage()));
                    } finally {
                        isBusy.set(false);
                    }
                    done.accept(response);
                });
    }

    private Response upload(Request request) throws IOException {
        Map<Integer, List<BatchRef>> selected = new TreeMap<>();
        List<Integer> lacking = new ArrayList<>();
        int bytes = 0;
        for (Range range : request.ranges) {
            if (!(groups.findLog(range.group) instanceof JournalRaftLog log)
                    || !continues(log, range)) {
                lacking.add(range.group);
                continue;
            }
            List<BatchRef> batches = selected.computeIfAbsent(range.group, _ -> new ArrayList<>());
            long end = Math.min(range.to, log.committedEnd());
            // A sole voter commits before it syncs, and a power cut would then rewrite its log.
            for (BatchRef batch = log.batchContaining(range.from.endOffset());
                    batch != null
                            && batch.lastOffset < end
                            && batch.recordEnd <= journal.synced()
                            && bytes < objectBytes;
                    batch = log.batchContaining(batch.lastOffset + 1)) {
                batches.add(batch);
                bytes += ENTRY_HEADER_BYTES + batch.bytes;
            }
        }
        ByteBuffer content = ByteBuffer.allocate(bytes);
        Map<Integer, Mark> reached = new TreeMap<>();
        selected.forEach(
                (group, batches) -> {
                    if (!copy(group, batches, content)) {
                        lacking.add(group);
                    } else if (!batches.isEmpty()) {
                        BatchRef last = batches.getLast();
                        reached.put(group, new Mark(last.epoch, last.lastOffset + 1));
                    }
                });
        byte[] object =
                content.hasRemaining()
                        ? Arrays.copyOf(content.array(), content.position())
                        : content.array();
        return new Response(
                "",
                reached.isEmpty() ? null : archive.writeLog(request.name, object),
                reached,
                lacking);
    }

    /// Raft's log matching: equal terms at one offset prove that all earlier entries are equal.
    private boolean continues(JournalRaftLog log, Range range) {
        long from = range.from.endOffset();
        if (from >= log.committedEnd()) {
            return groups.find(range.group) instanceof RaftGroup replica
                    && replica.status().role() == RaftGroup.Role.LEADER;
        }
        return from >= log.startOffset() && log.termBefore(from) == range.from.term();
    }

    /// Returns false, and adds nothing, if a batch is corrupt or was released meanwhile.
    private boolean copy(int group, List<BatchRef> batches, ByteBuffer content) {
        int start = content.position();
        try {
            for (BatchRef batch : batches) {
                content.putInt(group).putInt(batch.bytes);
                journal.read(batch.recordEnd, content.slice(content.position(), batch.bytes));
                content.position(content.position() + batch.bytes);
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "Cannot read the log of raft group {} for the archive: {}",
                    group,
                    e.toString());
            content.position(start);
            return false;
        }
    }
}
