package io.mainstay.kernel.group.snapshot;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.replica.GroupExecutor;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Threads;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/// Serves the payloads and files that this node's snapshots refer to, see [SnapshotFetcher]. Each
/// request returns one chunk, for which the apply thread examines at most a few thousand entries.
/// Other threads read the disk.
public final class SnapshotServer implements BulkLink.Handler {

    /// The request types. The numbers are part of the wire format.
    ///
    /// ```
    /// request:  type (1) | group (4) | snapshot offset (8) | snapshot epoch (4) | arguments
    /// LENGTH    → total entry bytes of the snapshot (8)
    /// FILES     → the name and size of each file; the files are pinned for a few seconds
    /// FILE      name | from position (8) → the bytes from that position
    /// SEGMENTS  from address (8) | to address (8) | max span to examine (8) | max response bytes (4)
    ///           → see SegmentTransfer
    /// REPAIR    like SEGMENTS, for a replica with corrupt payloads; reads only the local disk
    ///           and ignores the snapshot id
    ///           → end address of the response (8) | a PayloadBlock, or nothing if none is live
    /// PAYLOADS  like REPAIR, for the snapshot; may read from other replicas
    /// LOG       position (4) → committed batches from the header's offset, less that many bytes
    /// STATE     position (4) → the size of the snapshot's state file (8) | its bytes from that position
    /// ```
    /// An empty response means that the snapshot is deleted or is not the latest.
    public static final byte LENGTH = 1;

    /// Sent by a node of 0.4.0 until it has replayed `meta`.
    public static final byte PAYLOADS = 2;

    public static final byte FILES = 3;
    public static final byte FILE = 4;
    public static final byte REPAIR = 5;
    public static final byte SEGMENTS = 6;
    public static final byte LOG = 7;
    public static final byte STATE = 8;

    static final int CHUNK_BYTES = 512 << 10;

    static final int HEADER_BYTES = 1 + 4 + 8 + 4;

    private final IntFunction<@Nullable Replica> groups;
    private final Threads threads;

    /// A raft group with a replica on this node.
    public interface Replica {

        GroupExecutor executor();

        /// Returns the current source. A rebuild replaces it, so do not keep it across threads.
        SnapshotSource snapshotSource();
    }

    /// @param groups looks up a group by id; returns null if this node has no replica
    public SnapshotServer(IntFunction<@Nullable Replica> groups, Threads threads) {
        this.groups = groups;
        this.threads = threads;
    }

    public static ByteBuffer requestHeader(
            byte type, int group, OffsetAndEpoch snapshot, int extraBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + extraBytes)
                .put(type)
                .putInt(group)
                .putLong(snapshot.offset())
                .putInt(snapshot.epoch());
    }

    /// Encodes a request for the payloads of a range. The caller flips the buffer, as after [#requestHeader].
    public static ByteBuffer rangeRequest(
            byte type,
            int group,
            OffsetAndEpoch snapshot,
            long from,
            long to,
            long span,
            int maxBytes) {
        return requestHeader(type, group, snapshot, 3 * Long.BYTES + Integer.BYTES)
                .putLong(from)
                .putLong(to)
                .putLong(span)
                .putInt(maxBytes);
    }

    /// Encodes a request for [#SEGMENTS], like [#rangeRequest].
    public static ByteBuffer segmentsRequest(
            int group, OffsetAndEpoch snapshot, long from, long to, long span) {
        return rangeRequest(SEGMENTS, group, snapshot, from, to, span, CHUNK_BYTES);
    }

    /// Encodes a request for a [#FILE]. The caller flips the buffer, as after [#requestHeader].
    public static ByteBuffer fileRequest(
            int group, OffsetAndEpoch snapshot, String name, long from) {
        ByteBuffer fields = new FieldWriter(100).text(name).number(from).finish();
        return requestHeader(FILE, group, snapshot, fields.remaining()).put(fields);
    }

    /// Encodes a request for [#LOG].
    public static ByteBuffer logRequest(int group, long offset, int position) {
        return requestHeader(LOG, group, new OffsetAndEpoch(offset, 0), Integer.BYTES)
                .putInt(position)
                .flip();
    }

    /// Encodes a request for [#STATE].
    public static ByteBuffer stateRequest(int group, OffsetAndEpoch snapshot, int position) {
        return requestHeader(STATE, group, snapshot, Integer.BYTES).putInt(position).flip();
    }

    /// Encodes a request for [#REPAIR].
    public static ByteBuffer repairRequest(int group, long from, long to, int max) {
        return rangeRequest(REPAIR, group, new OffsetAndEpoch(0, 0), from, to, to - from, max)
                .flip();
    }

    @Override
    public CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer request) {
        byte type = request.get();
        Replica replica = groups.apply(request.getInt());
        if (replica == null) {
            return failure("the raft group has no replica on this node");
        }
        OffsetAndEpoch snapshot = new OffsetAndEpoch(request.getLong(), request.getInt());
        return switch (type) {
            case LENGTH -> readAsync(() -> length(replica.snapshotSource(), snapshot));
            case PAYLOADS, REPAIR, SEGMENTS ->
                    payloads(
                            replica,
                            type,
                            request.getLong(),
                            request.getLong(),
                            request.getLong(),
                            request.getInt());
            case LOG -> batches(replica, snapshot.offset(), request.getInt());
            case STATE -> {
                int position = request.getInt();
                yield readAsync(() -> replica.snapshotSource().readState(snapshot, position));
            }
            case FILES -> files(replica, snapshot);
            case FILE -> {
                FieldReader in = new FieldReader(request);
                String name = in.text();
                long from = in.number();
                replica.snapshotSource().pinFiles();
                yield readAsync(() -> readChunk(replica.snapshotSource(), name, from));
            }
            default -> failure("unknown snapshot request type, possibly from a later release");
        };
    }

    private static CompletionStage<ByteBuffer> failure(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }

    private interface ReadTask {
        ByteBuffer run() throws IOException;
    }

    private CompletableFuture<ByteBuffer> readAsync(ReadTask task) {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        threads.start(
                "mainstay-serve",
                () -> {
                    try {
                        response.complete(task.run());
                    } catch (IOException | RuntimeException | Error e) {
                        response.completeExceptionally(e);
                    }
                });
        return response;
    }

    private static ByteBuffer length(SnapshotSource source, OffsetAndEpoch snapshot)
            throws IOException {
        return lengthResponse(source.entryBytesOf(snapshot));
    }

    /// @param length negative if the snapshot is gone
    public static ByteBuffer lengthResponse(long length) {
        return length < 0
                ? ByteBuffer.allocate(0)
                : ByteBuffer.allocate(Long.BYTES).putLong(length).flip();
    }

    /// Lists the files on the apply thread, so that no block is written meanwhile.
    private static CompletionStage<ByteBuffer> files(Replica replica, OffsetAndEpoch snapshot) {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        replica.executor()
                .whenApplied(
                        -1,
                        () -> {
                            try {
                                Map<String, Long> files =
                                        replica.snapshotSource().pinFiles(snapshot);
                                response.complete(
                                        files == null ? ByteBuffer.allocate(0) : encodeList(files));
                            } catch (IOException | RuntimeException e) {
                                response.completeExceptionally(e);
                            }
                        },
                        reason -> response.completeExceptionally(new IOException(reason)));
        return response;
    }

    public static ByteBuffer encodeList(Map<String, Long> files) {
        FieldWriter out = new FieldWriter(1_000).number(files.size());
        files.forEach((name, bytes) -> out.text(name).number(bytes));
        return out.finish();
    }

    /// Decodes the response to [#FILES]: the size of each file, by name.
    public static Map<String, Long> decodeList(ByteBuffer response) {
        Map<String, Long> files = new TreeMap<>();
        FieldReader in = new FieldReader(response);
        for (int left = in.count(2); left > 0; left--) {
            files.put(in.text(), in.number());
        }
        return files;
    }

    private static ByteBuffer readChunk(SnapshotSource source, String name, long from)
            throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        try (Disk.File file = source.openFile(name)) {
            file.read(chunk, from);
        }
        return chunk.flip();
    }

    private CompletionStage<ByteBuffer> payloads(
            Replica replica, byte type, long from, long to, long span, int max) {
        if (type == SEGMENTS) {
            return select(replica, source -> source.selectForSegments(from, to, span))
                    .thenCompose(range -> readAsync(() -> range.read(max)));
        }
        return select(replica, source -> source.selectForTransfer(from, to, span))
                .thenCompose(range -> readAsync(() -> range.read(max, type == REPAIR)));
    }

    private CompletionStage<ByteBuffer> batches(Replica replica, long offset, int position) {
        return select(replica, source -> source.selectBatches(offset))
                .thenCompose(
                        found ->
                                found.batches().isEmpty()
                                        ? CompletableFuture.completedFuture(ByteBuffer.allocate(0))
                                        : readAsync(() -> found.read(position)));
    }

    private interface Selector<T> {
        @Nullable T select(SnapshotSource source);
    }

    private static <T> CompletableFuture<T> select(Replica replica, Selector<T> selector) {
        CompletableFuture<T> selection = new CompletableFuture<>();
        replica.executor()
                .whenApplied(
                        -1,
                        () -> {
                            T range = selector.select(replica.snapshotSource());
                            if (range == null) {
                                selection.completeExceptionally(
                                        new IOException(
                                                "this replica cannot serve that range now"));
                            } else {
                                selection.complete(range);
                            }
                        },
                        reason -> selection.completeExceptionally(new IOException(reason)));
        return selection;
    }
}
