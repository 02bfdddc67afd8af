package io.mainstay.kernel.group;

import io.mainstay.common.FieldReader;
import io.mainstay.kernel.group.payload.PayloadBlock;
import io.mainstay.kernel.group.payload.PayloadTransferRange;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.server.golden.GoldenFormat;

import org.apache.kafka.server.common.OffsetAndEpoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// The calls that transfer a snapshot's payloads and files, for the golden-byte tests.
///
/// [RaftFormats] has the requests for the length and for a repair. A file chunk is sent as is.
public final class SnapshotTransferFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "peer/snapshot-transfer-request",
                            Request.class,
                            SnapshotTransferFormats::encode,
                            SnapshotTransferFormats::request),
                    GoldenFormat.of(
                            "peer/snapshot-length-response",
                            Long.class,
                            SnapshotServer::lengthResponse,
                            bytes -> bytes.hasRemaining() ? bytes.getLong() : -1L),
                    GoldenFormat.of(
                            "peer/snapshot-files-response",
                            FileList.class,
                            list -> SnapshotServer.encodeList(list.sizes()),
                            bytes -> new FileList(SnapshotServer.decodeList(bytes))),
                    GoldenFormat.of(
                                    "peer/snapshot-bodies-response",
                                    Block.class,
                                    SnapshotTransferFormats::encode,
                                    SnapshotTransferFormats::block)
                            .withExamples(
                                    List.of(
                                            new Block(
                                                    2_000,
                                                    7,
                                                    1_000,
                                                    ByteBuffer.wrap(new byte[] {1, 2, 3})))));

    /// The bytes of a block that precede its only payload.
    private static final int TABLE_BYTES = 24;

    /// The type of the released samples, whose layout the other range requests share.
    private static final byte RETIRED_RANGE_REQUEST = 2;

    private SnapshotTransferFormats() {}

    private record Header(int group, long offset, int epoch) {}

    private sealed interface Request {
        Header header();
    }

    private record Bodies(Header header, long from, long to, long span, int maxBytes)
            implements Request {}

    private record ListFiles(Header header) implements Request {}

    private record ReadFile(Header header, String name, long from) implements Request {}

    private record FileList(Map<String, Long> sizes) {}

    private record Block(long reached, long decidedAt, long address, ByteBuffer body) {}

    private static ByteBuffer encode(Request request) {
        int group = request.header().group();
        OffsetAndEpoch snapshot =
                new OffsetAndEpoch(request.header().offset(), request.header().epoch());
        ByteBuffer bytes =
                switch (request) {
                    case Bodies r ->
                            SnapshotServer.rangeRequest(
                                    RETIRED_RANGE_REQUEST,
                                    group,
                                    snapshot,
                                    r.from(),
                                    r.to(),
                                    r.span(),
                                    r.maxBytes());
                    case ListFiles _ ->
                            SnapshotServer.requestHeader(SnapshotServer.FILES, group, snapshot, 0);
                    case ReadFile r ->
                            SnapshotServer.fileRequest(group, snapshot, r.name(), r.from());
                };
        return bytes.flip();
    }

    private static Request request(ByteBuffer in) {
        byte kind = in.get();
        Header header = new Header(in.getInt(), in.getLong(), in.getInt());
        return switch (kind) {
            case RETIRED_RANGE_REQUEST ->
                    new Bodies(header, in.getLong(), in.getLong(), in.getLong(), in.getInt());
            case SnapshotServer.FILES -> new ListFiles(header);
            case SnapshotServer.FILE -> {
                FieldReader fields = new FieldReader(in);
                yield new ReadFile(header, fields.text(), fields.number());
            }
            default -> throw new IllegalArgumentException("request kind " + kind);
        };
    }

    private static ByteBuffer encode(Block block) {
        PayloadBlock.Builder builder = new PayloadBlock.Builder();
        builder.add(block.address(), block.body().duplicate());
        return PayloadTransferRange.encodeResponse(block.reached(), builder, block.decidedAt());
    }

    private static Block block(ByteBuffer in) throws IOException {
        long reached = in.getLong();
        ByteBuffer payload = in.slice();
        long address = payload.getLong(Long.BYTES + Integer.BYTES);
        return new Block(
                reached,
                PayloadBlock.replayed(address, reached, 0, payload).livenessOffset(),
                address,
                PayloadBlock.slice(payload, address, payload.remaining() - TABLE_BYTES));
    }
}
