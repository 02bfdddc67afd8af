package io.mainstay.bench.stream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// A TCP connection to a local server that counts the bytes received. Any thread may write; only
/// the thread of its [ConnectionPoller] reads.
public class CountingConnection implements AutoCloseable {

    private final SocketChannel channel;
    private long bytesIn;
    private volatile boolean closedByServer;

    public CountingConnection(int port) throws IOException {
        channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
    }

    final SocketChannel channel() {
        return channel;
    }

    /// Writes all bytes. Spins while the socket buffer is full, which does not happen with small
    /// frames.
    public final synchronized void write(byte[] bytes) throws IOException {
        ByteBuffer out = ByteBuffer.wrap(bytes);
        while (out.hasRemaining()) {
            channel.write(out);
        }
    }

    /// Reads the available bytes into `buffer` and passes them to [#onBytes].
    final void receive(ByteBuffer buffer) throws IOException {
        int read = channel.read(buffer.clear());
        if (read < 0) {
            closedByServer = true;
            channel.close();
            return;
        }
        bytesIn += read;
        onBytes(buffer.flip());
    }

    /// Handles received bytes. A plain connection discards them.
    void onBytes(ByteBuffer bytes) throws IOException {}

    /// Returns the bytes received, including headers and framing. Exact only while the poller is
    /// not running.
    public final long bytesIn() {
        return bytesIn;
    }

    /// Returns whether the server has closed the connection or its stream.
    public final boolean isClosedByServer() {
        return closedByServer;
    }

    final void markClosedByServer() {
        closedByServer = true;
    }

    /// Closes the socket without a protocol shutdown, as a process exit does.
    @Override
    public final void close() throws IOException {
        channel.close();
    }
}
