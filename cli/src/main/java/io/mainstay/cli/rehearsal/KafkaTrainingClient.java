package io.mainstay.cli.rehearsal;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Produces records to a topic over the Kafka protocol, then fetches them. Generates traffic for
/// the build's training run, in which the JVM records its AOT caches.
public final class KafkaTrainingClient {

    private static final int PRODUCE_REQUESTS = 2_000;
    private static final int FETCH_REQUESTS = 500;
    private static final int RECORDS_PER_BATCH = 10;
    private static final int VALUE_BYTES = 100;
    private static final int PRODUCE = 0;
    private static final int PRODUCE_VERSION = 3;
    private static final int FETCH = 1;
    private static final int FETCH_VERSION = 4;

    private KafkaTrainingClient() {}

    /// @param port the Kafka listener's port
    /// @param topic an existing topic
    public static void run(int port, String topic) throws IOException {
        byte[] batch = batch();
        try (TrainingConnection connection = new TrainingConnection(port)) {
            for (int i = 0; i < PRODUCE_REQUESTS; i++) {
                connection.sendRequest(
                        out -> {
                            writeHeader(out, PRODUCE, PRODUCE_VERSION);
                            out.writeShort(-1);
                            out.writeShort(-1);
                            out.writeInt(30_000);
                            writePartition(out, topic);
                            out.writeInt(batch.length);
                            out.write(batch);
                        });
                connection.skipResponse();
            }
            for (int i = 0; i < FETCH_REQUESTS; i++) {
                long from = (long) i * PRODUCE_REQUESTS / FETCH_REQUESTS * RECORDS_PER_BATCH;
                connection.sendRequest(
                        out -> {
                            writeHeader(out, FETCH, FETCH_VERSION);
                            out.writeInt(-1);
                            out.writeInt(0);
                            out.writeInt(1);
                            out.writeInt(1 << 20);
                            out.writeByte(0);
                            writePartition(out, topic);
                            out.writeLong(from);
                            out.writeInt(1 << 20);
                        });
                connection.skipResponse();
            }
        }
    }

    private static void writeHeader(DataOutputStream out, int apiKey, int version)
            throws IOException {
        out.writeShort(apiKey);
        out.writeShort(version);
        out.writeInt(1);
        out.writeShort(-1);
    }

    /// Selects partition 0 of the topic, the only one used.
    private static void writePartition(DataOutputStream out, String topic) throws IOException {
        out.writeInt(1);
        out.writeShort(topic.length());
        out.writeBytes(topic);
        out.writeInt(1);
        out.writeInt(0);
    }

    private static byte[] batch() throws IOException {
        byte[] records =
                TrainingConnection.encode(
                        out -> {
                            // The CRC covers everything from the attributes on.
                            out.writeShort(0);
                            out.writeInt(RECORDS_PER_BATCH - 1);
                            out.writeLong(System.currentTimeMillis());
                            out.writeLong(System.currentTimeMillis());
                            out.writeLong(-1);
                            out.writeShort(-1);
                            out.writeInt(-1);
                            out.writeInt(RECORDS_PER_BATCH);
                            for (int i = 0; i < RECORDS_PER_BATCH; i++) {
                                writeRecord(out, i);
                            }
                        });
        CRC32C crc = new CRC32C();
        crc.update(records);
        return ByteBuffer.allocate(21 + records.length)
                .putLong(0)
                .putInt(9 + records.length)
                .putInt(-1)
                .put((byte) 2)
                .putInt((int) crc.getValue())
                .put(records)
                .array();
    }

    private static void writeRecord(DataOutputStream out, int offset) throws IOException {
        byte[] body =
                TrainingConnection.encode(
                        recordOut -> {
                            recordOut.writeByte(0);
                            writeVarint(recordOut, 0);
                            writeVarint(recordOut, offset);
                            writeVarint(recordOut, -1);
                            writeVarint(recordOut, VALUE_BYTES);
                            recordOut.write(new byte[VALUE_BYTES]);
                            writeVarint(recordOut, 0);
                        });
        writeVarint(out, body.length);
        out.write(body);
    }

    private static void writeVarint(DataOutputStream out, int number) throws IOException {
        int rest = number << 1 ^ number >> 31;
        while ((rest & ~0x7f) != 0) {
            out.writeByte(rest & 0x7f | 0x80);
            rest >>>= 7;
        }
        out.writeByte(rest);
    }
}
