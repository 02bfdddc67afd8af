package io.mainstay.bench.stream;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Encodes the few HTTP/2 frames (RFC 9113) that a single-stream client needs.
///
/// ```
///  0        3      4       5          9
///  +--------+------+-------+----------+--------...
///  | length | type | flags | stream   | payload
///  +--------+------+-------+----------+--------...
/// ```
final class Http2Frames {

    static final int HEADER_BYTES = 9;
    static final int STREAM_ID = 1;

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;

    static final int END_STREAM = 1;
    static final int ACK = 1;
    private static final int END_HEADERS = 4;

    /// The flow-control window in bytes, the same as in grpc-java's client.
    static final int WINDOW = 1 << 20;

    private static final int DEFAULT_WINDOW = 65_535;
    private static final int SETTINGS_INITIAL_WINDOW_SIZE = 4;

    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private Http2Frames() {}

    /// Encodes the connection preface, the settings and the headers of a gRPC call to `path`.
    static byte[] encodeOpening(String path) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(PREFACE);
        ByteBuffer settings = ByteBuffer.allocate(6);
        settings.putShort((short) SETTINGS_INITIAL_WINDOW_SIZE).putInt(WINDOW);
        out.writeBytes(frame(SETTINGS, 0, 0, settings.array()));
        out.writeBytes(windowUpdate(0, WINDOW - DEFAULT_WINDOW));
        out.writeBytes(frame(HEADERS, END_HEADERS, STREAM_ID, encodeHeaders(path)));
        return out.toByteArray();
    }

    /// Encodes the headers with HPACK (RFC 7541), without a dynamic table: static table entries by
    /// index, other fields as literals.
    private static byte[] encodeHeaders(String path) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        // :method POST and :scheme http
        out.write(0x80 | 3);
        out.write(0x80 | 6);
        // :authority, :path and content-type use indexed names. Index 31 does not fit into the
        // four-bit prefix.
        out.write(1);
        writeString(out, "localhost");
        out.write(4);
        writeString(out, path);
        out.write(0x0f);
        out.write(31 - 15);
        writeString(out, "application/grpc");
        out.write(0);
        writeString(out, "te");
        writeString(out, "trailers");
        return out.toByteArray();
    }

    private static void writeString(ByteArrayOutputStream out, String text) {
        out.write(text.length());
        out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    static byte[] windowUpdate(int stream, int bytes) {
        return frame(WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(bytes).array());
    }

    /// Encodes a gRPC message as one DATA frame: a zero byte for "not compressed", a four-byte
    /// length, and the message.
    static byte[] message(byte[] message) {
        ByteBuffer grpc = ByteBuffer.allocate(5 + message.length);
        grpc.put((byte) 0).putInt(message.length).put(message);
        return frame(DATA, 0, STREAM_ID, grpc.array());
    }

    static byte[] frame(int type, int flags, int stream, byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + payload.length);
        frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(stream);
        return frame.put(payload).array();
    }
}
