package io.mainstay.cli.rehearsal;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A client connection with length-prefixed frames, as ZooKeeper and Kafka use them. Used by the
/// clients that generate traffic while the build records the JVM's AOT caches.
final class TrainingConnection implements Closeable {

    private static final int READ_TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final DataInputStream in;

    TrainingConnection(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(READ_TIMEOUT_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /// Writes a request, or a part of one.
    interface RequestWriter {
        void writeTo(DataOutputStream out) throws IOException;
    }

    static byte[] encode(RequestWriter writer) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writer.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    DataInputStream in() {
        return in;
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void sendRequest(RequestWriter request) throws IOException {
        byte[] body = encode(request);
        send(
                encode(
                        out -> {
                            out.writeInt(body.length);
                            out.write(body);
                        }));
    }

    /// Reads and discards one response.
    void skipResponse() throws IOException {
        in.skipNBytes(in.readInt());
    }

    /// Writes a string with a four-byte length prefix.
    static void writeString(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
