package io.mainstay.cli.rehearsal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Publishes AMQP messages with publisher confirms, then consumes and acks them. Generates traffic
/// for the build's training run, in which the JVM records its AOT caches.
public final class AmqpTrainingClient {

    private static final int MESSAGES = 4_000;
    private static final int MAX_UNCONFIRMED = 20;
    private static final int BODY_BYTES = 1_000;
    private static final int METHOD = 1;
    private static final int HEADER = 2;
    private static final int BODY = 3;
    private static final int FRAME_END = 0xCE;
    private static final int CONNECTION = 10;
    private static final int CHANNEL = 20;
    private static final int QUEUE = 50;
    private static final int BASIC = 60;
    private static final int CONFIRM = 85;
    private static final int DELIVER = 60;
    private static final int ACK = 80;
    private static final String NAME = "rehearsal";

    private final TrainingConnection connection;
    private int confirmed;
    private int consumed;

    private AmqpTrainingClient(TrainingConnection connection) {
        this.connection = connection;
    }

    /// @param port the plaintext AMQP port
    public static void run(int port) throws IOException {
        try (TrainingConnection connection = new TrainingConnection(port)) {
            new AmqpTrainingClient(connection).run();
        }
    }

    private void run() throws IOException {
        connection.send(new byte[] {'A', 'M', 'Q', 'P', 0, 0, 9, 1});
        readFrame();
        sendMethod(
                0,
                CONNECTION,
                11,
                out -> {
                    out.writeInt(0);
                    writeShortString(out, "PLAIN");
                    TrainingConnection.writeString(out, "\0guest\0guest");
                    writeShortString(out, "en_US");
                });
        readFrame();
        sendMethod(
                0,
                CONNECTION,
                31,
                out -> {
                    out.writeShort(1);
                    out.writeInt(131_072);
                    out.writeShort(0);
                });
        sendMethod(
                0,
                CONNECTION,
                40,
                out -> {
                    writeShortString(out, "/");
                    out.writeShort(0);
                });
        readFrame();
        sendMethod(1, CHANNEL, 10, out -> out.writeByte(0));
        readFrame();
        sendMethod(1, CONFIRM, 10, out -> out.writeByte(0));
        readFrame();
        sendMethod(
                1,
                QUEUE,
                10,
                out -> {
                    out.writeShort(0);
                    writeShortString(out, NAME);
                    // Durable.
                    out.writeByte(2);
                    out.writeInt(0);
                });
        readFrame();
        sendMethod(
                1,
                BASIC,
                20,
                out -> {
                    out.writeShort(0);
                    writeShortString(out, NAME);
                    writeShortString(out, NAME);
                    out.writeByte(0);
                    out.writeInt(0);
                });
        readFrame();
        for (int i = 0; i < MESSAGES; i++) {
            publish();
            while (i - confirmed > MAX_UNCONFIRMED) {
                readFrame();
            }
        }
        while (confirmed < MESSAGES || consumed < MESSAGES) {
            readFrame();
        }
    }

    private void publish() throws IOException {
        sendMethod(
                1,
                BASIC,
                40,
                out -> {
                    out.writeShort(0);
                    writeShortString(out, "");
                    writeShortString(out, NAME);
                    out.writeByte(0);
                });
        send(
                HEADER,
                1,
                out -> {
                    out.writeShort(BASIC);
                    out.writeShort(0);
                    out.writeLong(BODY_BYTES);
                    // Persistent.
                    out.writeShort(0x1000);
                    out.writeByte(2);
                });
        send(BODY, 1, out -> out.write(new byte[BODY_BYTES]));
    }

    private void sendMethod(
            int channel, int classId, int methodId, TrainingConnection.RequestWriter arguments)
            throws IOException {
        send(
                METHOD,
                channel,
                out -> {
                    out.writeShort(classId);
                    out.writeShort(methodId);
                    arguments.writeTo(out);
                });
    }

    private void send(int type, int channel, TrainingConnection.RequestWriter payload)
            throws IOException {
        byte[] bytes = TrainingConnection.encode(payload);
        connection.send(
                TrainingConnection.encode(
                        out -> {
                            out.writeByte(type);
                            out.writeShort(channel);
                            out.writeInt(bytes.length);
                            out.write(bytes);
                            out.writeByte(FRAME_END);
                        }));
    }

    private static void writeShortString(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeByte(bytes.length);
        out.write(bytes);
    }

    /// Reads one frame, and acks it if it is a delivery.
    private void readFrame() throws IOException {
        int type = connection.in().readUnsignedByte();
        connection.in().readUnsignedShort();
        byte[] payload = connection.in().readNBytes(connection.in().readInt());
        connection.in().readUnsignedByte();
        if (type != METHOD || payload[1] != BASIC) {
            return;
        }
        if (payload[3] == ACK) {
            confirmed = Math.max(confirmed, numberAt(payload, 4));
        } else if (payload[3] == DELIVER) {
            consumed++;
            int tag = numberAt(payload, 5 + payload[4]);
            sendMethod(
                    1,
                    BASIC,
                    ACK,
                    out -> {
                        out.writeLong(tag);
                        out.writeByte(0);
                    });
        }
    }

    private static int numberAt(byte[] payload, int at) {
        return (int) ByteBuffer.wrap(payload).getLong(at);
    }
}
