package io.mainstay.kernel.peer;

import io.mainstay.server.golden.GoldenFormat;
import io.netty.buffer.Unpooled;

import java.util.List;

/// The frames of a connection between nodes, for the golden-byte tests.
public final class LinkFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "peer/hello",
                            PeerHello.class,
                            hello -> hello.encode().nioBuffer(),
                            bytes -> PeerHello.decode(Unpooled.wrappedBuffer(bytes))),
                    GoldenFormat.of(
                            "peer/hello-rejection",
                            String.class,
                            reason -> PeerHello.encodeRejection(reason).nioBuffer(),
                            bytes -> PeerHello.decodeRejection(Unpooled.wrappedBuffer(bytes))),
                    GoldenFormat.of(
                            "peer/call-frame",
                            CallFrame.class,
                            frame -> frame.encode().nioBuffer(),
                            CallFrame::decode));

    private LinkFormats() {}
}
