package io.mainstay.it.memory;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The bytes of an AMQP 0-9-1 client that reads no response.
final class AmqpBytes {
    private static final int METHOD = 1;
    private static final int HEADER = 2;
    private static final int BODY = 3;
    private static final int FRAME_BYTES = 128 << 10;
    private static final byte[] EMPTY_TABLE = new byte[4];

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /// Sends the credentials, which must be checked before [#open], and reads `connection.start` and `connection.tune`.
    static void logIn(Socket socket) throws IOException {
        socket.getOutputStream().write(new AmqpBytes().credentials().toArray());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int frames = 0; frames < 2; frames++) {
            in.skipNBytes(3);
            in.skipNBytes(in.readInt() + 1L);
        }
    }

    private AmqpBytes credentials() {
        out.writeBytes(ascii("AMQP\0\0\11\1"));
        method(
                0,
                10,
                11,
                EMPTY_TABLE,
                text("PLAIN"),
                ascii("\0\0\0\14\0guest\0guest"),
                text("en_US"));
        return this;
    }

    /// Completes the handshake, and opens channel 1.
    AmqpBytes open() {
        method(0, 10, 31, ByteBuffer.allocate(8).putShort((short) 1).putInt(FRAME_BYTES).array());
        method(0, 10, 40, text("/"), new byte[2]);
        method(1, 20, 10, text(""));
        return this;
    }

    /// Consumes from a new exclusive queue that is bound to `amq.fanout`.
    AmqpBytes consumeFanOut() {
        method(1, 50, 10, new byte[2], text(""), new byte[] {4}, EMPTY_TABLE);
        method(
                1,
                50,
                20,
                new byte[2],
                text(""),
                text("amq.fanout"),
                text(""),
                new byte[1],
                EMPTY_TABLE);
        method(1, 60, 20, new byte[2], text(""), text(""), new byte[1], EMPTY_TABLE);
        return this;
    }

    /// Declares a queue that any node may lead, and binds it to `amq.fanout`. It expires when unused.
    AmqpBytes declareShared(String queue) {
        byte[] expiry =
                ByteBuffer.allocate(19)
                        .putInt(15)
                        .put(text("x-expires"))
                        .put((byte) 'I')
                        .putInt(30_000)
                        .array();
        method(1, 50, 10, new byte[2], text(queue), new byte[] {2}, expiry);
        method(
                1,
                50,
                20,
                new byte[2],
                text(queue),
                text("amq.fanout"),
                text(""),
                new byte[1],
                EMPTY_TABLE);
        return this;
    }

    AmqpBytes consume(String queue) {
        method(1, 60, 20, new byte[2], text(queue), text(""), new byte[1], EMPTY_TABLE);
        return this;
    }

    AmqpBytes get(String queue) {
        method(1, 60, 70, new byte[2], text(queue), new byte[1]);
        return this;
    }

    AmqpBytes beginTransaction() {
        method(1, 90, 10);
        return this;
    }

    /// @param sentBytes fewer than `bodyBytes` leave the message incomplete
    AmqpBytes publish(String exchange, int times, int bodyBytes, int sentBytes) {
        for (int i = 0; i < times; i++) {
            method(1, 60, 40, new byte[2], text(exchange), text(""), new byte[1]);
            frame(HEADER, 1, ByteBuffer.allocate(14).putInt(60 << 16).putLong(bodyBytes).array());
            for (int left = sentBytes; left > 0; left -= FRAME_BYTES / 2) {
                frame(BODY, 1, new byte[Math.min(left, FRAME_BYTES / 2)]);
            }
        }
        return this;
    }

    byte[] toArray() {
        return out.toByteArray();
    }

    private void method(int channel, int classId, int methodId, byte[]... fields) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        payload.writeBytes(ByteBuffer.allocate(4).putInt(classId << 16 | methodId).array());
        for (byte[] field : fields) {
            payload.writeBytes(field);
        }
        frame(METHOD, channel, payload.toByteArray());
    }

    private void frame(int type, int channel, byte[] payload) {
        out.writeBytes(
                ByteBuffer.allocate(7)
                        .put((byte) type)
                        .putShort((short) channel)
                        .putInt(payload.length)
                        .array());
        out.writeBytes(payload);
        out.write(0xce);
    }

    private static byte[] text(String value) {
        return ascii((char) value.length() + value);
    }

    private static byte[] ascii(String value) {
        return value.getBytes(StandardCharsets.ISO_8859_1);
    }
}
