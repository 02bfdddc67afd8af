package io.mainstay.bench.amqp;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;

/// Minimal single-threaded AMQP 0-9-1 client with one channel, which publishes or consumes as fast
/// as the broker allows. It does almost no work itself, so the measured cost of millions of
/// messages is the broker's.
final class BulkAmqpConnection implements AutoCloseable {

    private static final int METHOD = 1;
    private static final int HEADER = 2;
    private static final int BODY = 3;
    private static final int FRAME_END = 0xCE;
    private static final int FRAME_OVERHEAD = 8;

    private static final int TUNE = 10 << 16 | 30;
    private static final int CLOSE = 10 << 16 | 50;
    private static final int CHANNEL_CLOSE = 20 << 16 | 40;
    private static final int DELIVER = 60 << 16 | 60;
    private static final int ACK = 60 << 16 | 80;
    private static final int CONFIRM = 60 << 16 | 80;
    private static final int NACK = 60 << 16 | 120;

    private static final int BUFFER_BYTES = 1 << 20;

    /// Max messages per socket write.
    private static final int BATCH_SIZE = 250;

    private final SocketChannel socket;
    private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);

    private BulkAmqpConnection(SocketChannel socket) {
        this.socket = socket;
    }

    /// Connects as guest to the default virtual host.
    static BulkAmqpConnection open(int port) throws IOException {
        SocketChannel socket =
                SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        BulkAmqpConnection connection = new BulkAmqpConnection(socket);
        connection.out.put("AMQP\0\0\u0009\u0001".getBytes(StandardCharsets.US_ASCII));
        connection.flush();
        connection.awaitMethod(10 << 16 | 10);
        connection.beginMethod(0, 10, 11);
        connection.out.putInt(0);
        connection.writeShortString("PLAIN");
        connection.writeLongString("\0guest\0guest");
        connection.writeShortString("en_US");
        connection.sendMethod();
        ByteBuffer tune = connection.awaitMethod(TUNE);
        int channels = tune.getShort();
        int frame = tune.getInt();
        connection.beginMethod(0, 10, 31);
        connection.out.putShort((short) channels).putInt(frame).putShort((short) 0);
        connection.sendMethod();
        connection.beginMethod(0, 10, 40);
        connection.writeShortString("/");
        connection.out.put((byte) 0).put((byte) 0);
        connection.call(10 << 16 | 41);
        connection.beginMethod(1, 20, 10);
        connection.out.put((byte) 0);
        connection.call(20 << 16 | 11);
        return connection;
    }

    /// Declares a durable queue.
    void declare(String queue) throws IOException {
        beginMethod(1, 50, 10);
        out.putShort((short) 0);
        writeShortString(queue);
        out.put((byte) 0b10).putInt(0);
        call(50 << 16 | 11);
    }

    /// Publishes `count` persistent messages of `size` bytes to the queue and returns when all are
    /// confirmed.
    ///
    /// @param window max unconfirmed messages
    /// @param confirmed receives the running total of confirmed messages
    void publish(String queue, int size, long count, int window, LongConsumer confirmed)
            throws IOException {
        beginMethod(1, 85, 10);
        out.put((byte) 0);
        call(85 << 16 | 11);
        ByteBuffer batch = encodeBatch(queue, size);
        int messageBytes = batch.capacity() / BATCH_SIZE;
        long sent = 0;
        long done = 0;
        while (done < count) {
            long available = Math.min(count - sent, window - (sent - done));
            while (available > 0) {
                int batchCount = (int) Math.min(available, BATCH_SIZE);
                write(batch.clear().limit(batchCount * messageBytes));
                sent += batchCount;
                available -= batchCount;
            }
            // Half of the window stays in flight while the next half is written.
            long expected = Math.min(count, done + Math.max(1, window / 2));
            while (done < expected) {
                ByteBuffer frame = awaitMethod(CONFIRM);
                long tag = frame.getLong();
                done = frame.get() != 0 ? tag : Math.max(done, tag);
            }
            confirmed.accept(done);
        }
    }

    private static ByteBuffer encodeBatch(String queue, int size) {
        byte[] key = queue.getBytes(StandardCharsets.UTF_8);
        int publish = 4 + 2 + 1 + 1 + key.length + 1;
        int header = 2 + 2 + 8 + 2 + 1;
        int messageBytes = publish + header + size + 3 * FRAME_OVERHEAD;
        ByteBuffer batch = ByteBuffer.allocateDirect(messageBytes * BATCH_SIZE);
        for (int i = 0; i < BATCH_SIZE; i++) {
            batch.put((byte) METHOD).putShort((short) 1).putInt(publish);
            batch.putShort((short) 60).putShort((short) 40).putShort((short) 0).put((byte) 0);
            batch.put((byte) key.length).put(key).put((byte) 0).put((byte) FRAME_END);
            batch.put((byte) HEADER).putShort((short) 1).putInt(header);
            batch.putShort((short) 60).putShort((short) 0).putLong(size);
            batch.putShort((short) (1 << 12)).put((byte) 2).put((byte) FRAME_END);
            batch.put((byte) BODY).putShort((short) 1).putInt(size);
            batch.position(batch.position() + size).put((byte) FRAME_END);
        }
        return batch;
    }

    /// Consumes `count` messages and acks them in batches. Returns after the last ack is sent.
    ///
    /// @param received receives the running total of delivered messages
    void consume(String queue, long count, int prefetch, LongConsumer received) throws IOException {
        beginMethod(1, 60, 10);
        out.putInt(0).putShort((short) prefetch).put((byte) 0);
        call(60 << 16 | 11);
        beginMethod(1, 60, 20);
        out.putShort((short) 0);
        writeShortString(queue);
        writeShortString("bulk");
        out.put((byte) 0).putInt(0);
        call(60 << 16 | 21);
        int ackInterval = Math.max(1, prefetch / 4);
        for (long done = 0; done < count; ) {
            ByteBuffer frame = awaitMethod(DELIVER);
            frame.position(frame.position() + 1 + (frame.get(frame.position()) & 0xff));
            long tag = frame.getLong();
            done++;
            if (done % ackInterval == 0 || done == count) {
                beginMethod(1, ACK >>> 16, ACK & 0xffff);
                out.putLong(tag).put((byte) 1);
                sendMethod();
                received.accept(done);
            }
        }
        // This call is synchronous, so its response proves that the preceding ack has arrived.
        beginMethod(1, 60, 30);
        writeShortString("bulk");
        out.put((byte) 0);
        call(60 << 16 | 31);
    }

    private int frameStart;

    private void beginMethod(int channel, int classId, int methodId) {
        frameStart = out.position();
        out.put((byte) METHOD).putShort((short) channel).putInt(0);
        out.putShort((short) classId).putShort((short) methodId);
    }

    private void sendMethod() throws IOException {
        out.putInt(frameStart + 3, out.position() - frameStart - 7);
        out.put((byte) FRAME_END);
        flush();
    }

    private void call(int responseMethod) throws IOException {
        sendMethod();
        awaitMethod(responseMethod);
    }

    private void writeShortString(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.put((byte) bytes.length).put(bytes);
    }

    private void writeLongString(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.putInt(bytes.length).put(bytes);
    }

    private void flush() throws IOException {
        write(out.flip());
        out.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            socket.write(bytes);
        }
    }

    /// Reads until the method `expected` arrives and returns its arguments, which are valid until
    /// the next call. Skips other frames (bodies, headers, heartbeats).
    private ByteBuffer awaitMethod(int expected) throws IOException {
        while (true) {
            fill(7);
            int at = in.position();
            int type = in.get(at);
            int size = in.getInt(at + 3);
            fill(size + FRAME_OVERHEAD);
            at = in.position();
            in.position(at + size + FRAME_OVERHEAD);
            if (type == METHOD) {
                int method = in.getInt(at + 7);
                if (method == expected) {
                    return in.slice(at + 11, size - 4);
                }
                if (method == CLOSE || method == CHANNEL_CLOSE || method == NACK) {
                    throw new IOException(
                            "Broker sent unexpected AMQP method "
                                    + (method >>> 16)
                                    + "."
                                    + (method & 0xffff)
                                    + ": "
                                    + StandardCharsets.UTF_8.decode(in.slice(at + 11, size - 4)));
                }
            }
        }
    }

    private void fill(int bytes) throws IOException {
        if (in.capacity() - in.position() < bytes || !in.hasRemaining()) {
            in.compact().flip();
        }
        while (in.remaining() < bytes) {
            int start = in.position();
            in.position(in.limit()).limit(in.capacity());
            int read = socket.read(in);
            in.limit(in.position()).position(start);
            if (read < 0) {
                throw new EOFException("Broker closed the connection");
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
