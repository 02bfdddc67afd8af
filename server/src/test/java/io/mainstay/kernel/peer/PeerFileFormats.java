package io.mainstay.kernel.peer;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.server.golden.RecordingCalls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// The calls of [PeerFileTransfer], for the golden-byte tests.
public final class PeerFileFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                                    "peer/file-piece-request",
                                    PieceRequest.class,
                                    PeerFileFormats::encode,
                                    PeerFileFormats::request)
                            .withExamples(
                                    List.of(
                                            new PieceRequest(
                                                    0, ByteBuffer.wrap(new byte[] {7, 8})))),
                    GoldenFormat.of(
                            "peer/file-piece-response",
                            byte[].class,
                            PeerFileFormats::encode,
                            bytes -> read(new RecordingCalls(bytes), ByteBuffer.allocate(0))));

    private static final int NODE = 2;

    private PeerFileFormats() {}

    /// @param position 0, since the file has one chunk
    private record PieceRequest(long position, ByteBuffer name) {}

    private static ByteBuffer encode(PieceRequest request) throws IOException {
        RecordingCalls calls = new RecordingCalls(ByteBuffer.allocate(Long.BYTES));
        read(calls, request.name());
        return calls.lastRequest();
    }

    private static PieceRequest request(ByteBuffer bytes) {
        AtomicReference<PieceRequest> received = new AtomicReference<>();
        serve(
                bytes,
                (_, name, position, _) -> {
                    received.set(new PieceRequest(position, name));
                    return 0;
                });
        return received.get();
    }

    private static ByteBuffer encode(byte[] file) {
        return serve(
                ByteBuffer.allocate(Long.BYTES),
                (_, _, _, target) -> {
                    target.put(file);
                    return file.length;
                });
    }

    private static byte[] read(PeerCalls calls, ByteBuffer name) throws IOException {
        try (InputStream in = files(calls).open(NODE, CallKind.PROBE, name, Duration.ZERO)) {
            return in.readAllBytes();
        }
    }

    private static ByteBuffer serve(ByteBuffer request, PeerFileTransfer.Source source) {
        RecordingCalls calls = new RecordingCalls(ByteBuffer.allocate(0));
        files(calls).serve(CallKind.PROBE, source);
        return calls.receive(NODE, request);
    }

    private static PeerFileTransfer files(PeerCalls calls) {
        Inline inline = new Inline();
        return new PeerFileTransfer(calls, inline, inline);
    }

    /// Runs work on the caller's thread, with a fixed clock.
    private static final class Inline implements Clock, Threads {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public Handle start(String name, Runnable body) {
            body.run();
            return () -> {};
        }

        @Override
        public Handle startVirtual(String name, Runnable body) {
            return start(name, body);
        }

        @Override
        public Handle every(String name, Duration period, Runnable work) {
            throw new UnsupportedOperationException(name);
        }
    }
}
