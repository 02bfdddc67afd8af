package io.mainstay.kernel.group;

import io.mainstay.kernel.group.sealing.LivePayload;
import io.mainstay.kernel.group.sealing.SegmentPolicy;
import io.mainstay.kernel.group.sealing.SegmentTransfer;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.kernel.group.segment.SegmentInput;
import io.mainstay.kernel.group.segment.SegmentManifest;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.group.segment.SegmentWriter;
import io.mainstay.platform.sim.SimDisk;
import io.mainstay.server.golden.GoldenFormat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The formats of sealed segments, for the golden-byte tests.
public final class SegmentFormats {
    private static final ByteBuffer BYTES = ByteBuffer.wrap(new byte[] {1, 2, 3});
    private static final SealedSegment LINKED = new SealedSegment(5, 7, 1_000, 1_003, 1, 31, 9);

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                                    "stored/sealed-segment",
                                    Payload.class,
                                    SegmentFormats::encodeFile,
                                    SegmentFormats::decodeFile)
                            .withExamples(List.of(new Payload(1_000, BYTES))),
                    GoldenFormat.of(
                                    "stored/linked-segment-index",
                                    LinkedPayload.class,
                                    SegmentFormats::encodeLinkedIndex,
                                    SegmentFormats::decodeLinkedIndex)
                            .withExamples(List.of(new LinkedPayload(1_000, 4_096))),
                    GoldenFormat.of(
                                    "stored/segment-manifest",
                                    Manifest.class,
                                    SegmentFormats::encodeManifest,
                                    SegmentFormats::decodeManifest)
                            .withExamples(
                                    List.of(
                                            new Manifest(
                                                    2_000,
                                                    new SealedSegment(
                                                            5,
                                                            7,
                                                            1_000,
                                                            1_003,
                                                            1,
                                                            31,
                                                            SealedSegment.COPIED)))),
                    GoldenFormat.of(
                                    "stored/linked-segment-manifest",
                                    Manifest.class,
                                    SegmentFormats::encodeManifest,
                                    SegmentFormats::decodeManifest)
                            .withExamples(List.of(new Manifest(2_000, LINKED))),
                    GoldenFormat.of(
                                    "peer/snapshot-segments-response",
                                    Response.class,
                                    SegmentFormats::encodeResponse,
                                    SegmentFormats::decodeResponse)
                            .withExamples(
                                    List.of(new Response(2_000, 7, new Payload(1_000, BYTES)))));

    private SegmentFormats() {}

    private record Payload(long address, ByteBuffer bytes) implements PayloadStore {
        @Override
        public ByteBuffer cached(long at, int length) {
            return bytes;
        }

        @Override
        public ByteBuffer read(long at, int length) {
            return bytes;
        }
    }

    private record LinkedPayload(long address, int filePosition) {}

    private record Manifest(long sealedEnd, SealedSegment segment) {}

    private record Response(long end, long storageClass, Payload payload) {}

    private static ByteBuffer encodeFile(Payload payload) throws IOException {
        SimDisk disk = new SimDisk(1 << 20);
        SegmentWriter writer = new SegmentWriter(disk.open("file", true));
        writer.add(payload.address, payload.bytes);
        writer.finish();
        return ByteBuffer.wrap(disk.content("file"));
    }

    private static SegmentInput inputOf(ByteBuffer file) {
        return (target, position) ->
                target.put(file.slice((int) position, target.remaining())).position();
    }

    private static Payload decodeFile(ByteBuffer file) throws IOException {
        SegmentInput input = inputOf(file);
        SegmentIndex index = SegmentIndex.load(input, file.remaining(), 1);
        index.requireIntact();
        return new Payload(index.address(0), index.read(input, 0));
    }

    private static ByteBuffer encodeLinkedIndex(LinkedPayload payload) throws IOException {
        SimDisk disk = new SimDisk(1 << 20);
        SegmentWriter writer = new SegmentWriter(disk.open("file", true));
        writer.addLinked(payload.address, BYTES, payload.filePosition);
        writer.finish();
        return ByteBuffer.wrap(disk.content("file"));
    }

    private static LinkedPayload decodeLinkedIndex(ByteBuffer file) throws IOException {
        SegmentIndex index = SegmentIndex.loadLinked(inputOf(file), LINKED);
        index.requireIntact();
        return new LinkedPayload(index.address(0), index.filePosition(0));
    }

    private static ByteBuffer encodeManifest(Manifest value) {
        return new SegmentManifest(value.sealedEnd, List.of(value.segment)).encode();
    }

    private static Manifest decodeManifest(ByteBuffer file) {
        SegmentManifest manifest = SegmentManifest.decode(file);
        return new Manifest(manifest.sealedEnd(), manifest.segments().getFirst());
    }

    private static ByteBuffer encodeResponse(Response response) throws IOException {
        Payload payload = response.payload;
        LivePayload live =
                new LivePayload(payload.address, payload.bytes.remaining(), response.storageClass);
        return new SegmentTransfer.Selection(
                        List.of(live),
                        response.end,
                        false,
                        payload,
                        cause -> {
                            throw cause;
                        })
                .read(1 << 20);
    }

    private static Response decodeResponse(ByteBuffer bytes) throws IOException {
        SegmentStore store = new SegmentStores(new SimDisk(1 << 20), _ -> {}).open(1);
        new SegmentTransfer.Receiver(store, SegmentPolicy.of(RaftGroupsConfig.DEFAULT), () -> {})
                .onResponse(0, bytes, 0);
        SealedSegment segment = store.segments().getFirst();
        return new Response(
                store.sealedEnd(),
                segment.storageClass(),
                new Payload(
                        segment.start(),
                        store.read(segment.start(), (int) (segment.end() - segment.start()))));
    }
}
