package io.mainstay.bench.stream;

import io.mainstay.registry.v1.Beat;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.ServerFrame;

import java.io.IOException;
import java.nio.ByteBuffer;

/// One stream of the registry's streaming protocol on its own connection. Handles HTTP/2 settings,
/// pings and window updates, and passes complete protocol frames to its listener.
public final class RegistryStreamConnection extends CountingConnection {

    private static final byte[] OPENING =
            Http2Frames.encodeOpening("/mainstay.registry.v1.Registry/Connect");
    private static final byte[] HEARTBEAT =
            encode(ClientFrame.newBuilder().setBeat(Beat.getDefaultInstance()));
    private static final byte[] SETTINGS_ACK =
            Http2Frames.frame(Http2Frames.SETTINGS, Http2Frames.ACK, 0, new byte[0]);
    private static final int GRPC_HEADER_BYTES = 5;

    /// Receives the server's frames on the poller thread.
    public interface Listener {
        void onFrame(RegistryStreamConnection connection, ServerFrame frame) throws IOException;
    }

    private final Listener listener;
    private final ReceivedByteQueue frames = new ReceivedByteQueue();
    private final ReceivedByteQueue messages = new ReceivedByteQueue();
    private int unacknowledgedBytes;
    private long pings;

    /// Connects, opens the stream and sends `Hello`.
    public RegistryStreamConnection(int port, Hello.Builder hello, Listener listener)
            throws IOException {
        super(port);
        this.listener = listener;
        write(OPENING);
        send(ClientFrame.newBuilder().setHello(hello));
    }

    public void send(ClientFrame.Builder frame) throws IOException {
        write(encode(frame));
    }

    public void sendHeartbeat() throws IOException {
        write(HEARTBEAT);
    }

    /// Returns an encoded heartbeat: 9 bytes of HTTP/2, 5 of gRPC and 2 of the protocol. Callers
    /// must not modify the array.
    public static byte[] heartbeatBytes() {
        return HEARTBEAT;
    }

    private static byte[] encode(ClientFrame.Builder frame) {
        return Http2Frames.message(frame.build().toByteArray());
    }

    /// Returns the number of server pings that were acknowledged. Exact only while the poller is
    /// not running.
    public long pings() {
        return pings;
    }

    @Override
    void onBytes(ByteBuffer bytes) throws IOException {
        frames.add(bytes);
        while (frames.size() >= Http2Frames.HEADER_BYTES) {
            int length = frames.intAt(0) >>> 8;
            if (frames.size() < Http2Frames.HEADER_BYTES + length) {
                return;
            }
            int type = frames.byteAt(3);
            int flags = frames.byteAt(4);
            frames.skip(Http2Frames.HEADER_BYTES);
            onHttp2Frame(type, flags, length == 0 ? ByteBuffer.allocate(0) : frames.take(length));
        }
    }

    private void onHttp2Frame(int type, int flags, ByteBuffer payload) throws IOException {
        switch (type) {
            case Http2Frames.DATA -> onData(payload);
            case Http2Frames.SETTINGS -> {
                if ((flags & Http2Frames.ACK) == 0) {
                    write(SETTINGS_ACK);
                }
            }
            case Http2Frames.PING -> {
                if ((flags & Http2Frames.ACK) == 0) {
                    byte[] pingData = new byte[payload.remaining()];
                    payload.get(pingData);
                    write(Http2Frames.frame(Http2Frames.PING, Http2Frames.ACK, 0, pingData));
                    pings++;
                }
            }
            case Http2Frames.RST_STREAM, Http2Frames.GOAWAY -> markClosedByServer();
            case Http2Frames.HEADERS -> {
                if ((flags & Http2Frames.END_STREAM) != 0) {
                    markClosedByServer();
                }
            }
            default -> {
                // Ignore window updates: heartbeats are too small to be limited by flow control.
            }
        }
    }

    private void onData(ByteBuffer payload) throws IOException {
        unacknowledgedBytes += payload.remaining();
        if (unacknowledgedBytes >= Http2Frames.WINDOW / 2) {
            write(Http2Frames.windowUpdate(0, unacknowledgedBytes));
            write(Http2Frames.windowUpdate(Http2Frames.STREAM_ID, unacknowledgedBytes));
            unacknowledgedBytes = 0;
        }
        messages.add(payload);
        while (messages.size() >= GRPC_HEADER_BYTES) {
            int length = messages.intAt(1);
            if (messages.size() < GRPC_HEADER_BYTES + length) {
                return;
            }
            messages.skip(GRPC_HEADER_BYTES);
            listener.onFrame(
                    this,
                    length == 0
                            ? ServerFrame.getDefaultInstance()
                            : ServerFrame.parseFrom(messages.take(length)));
        }
    }
}
