package io.mainstay.bench.coordination;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Minimal ZooKeeper client with one session. It sends several requests in one write and then reads
/// their responses. The stock client is not used because it needs about as much CPU as a server.
final class RawZooKeeperClient implements AutoCloseable {

    static final int CREATE = 1;
    static final int SET = 5;

    private static final int DELETE = 2;
    private static final int GET = 4;
    private static final int READ_BYTES = 64 << 10;
    private static final int SESSION_MS = 30_000;
    private static final long READY_TIMEOUT_SECONDS = 120;
    private static final int PROBE_MS = 50;

    private final SocketChannel channel;
    private final DataInputStream in;
    private final OutputStream out;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream requests = new DataOutputStream(bytes);
    private int xid;

    RawZooKeeperClient(int port) throws IOException {
        this(port, READ_BYTES);
    }

    /// @param readBytes the size of the read buffer for responses
    RawZooKeeperClient(int port, int readBytes) throws IOException {
        channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Socket socket = channel.socket();
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(SESSION_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), readBytes));
        out = socket.getOutputStream();
        requests.writeInt(45);
        requests.writeInt(0);
        requests.writeLong(0);
        requests.writeInt(SESSION_MS);
        requests.writeLong(0);
        requests.writeInt(16);
        requests.write(new byte[16]);
        requests.writeBoolean(false);
        flush();
        in.skipNBytes(in.readInt());
    }

    /// Waits until a listening server grants sessions. A server may accept and then close
    /// connections while it loads its data or has no quorum.
    static void awaitSession(int port) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_SECONDS);
        while (true) {
            try (RawZooKeeperClient probe = new RawZooKeeperClient(port)) {
                return;
            } catch (IOException notYet) {
                if (System.nanoTime() > deadline) {
                    throw notYet;
                }
                Thread.sleep(PROBE_MS);
            }
        }
    }

    private void beginRequest(int type, String path, int extraBytes) throws IOException {
        byte[] name = path.getBytes(StandardCharsets.US_ASCII);
        requests.writeInt(3 * Integer.BYTES + name.length + extraBytes);
        requests.writeInt(++xid);
        requests.writeInt(type);
        requests.writeInt(name.length);
        requests.write(name);
    }

    void create(String path, byte[] data) throws IOException {
        byte[] anyone = "worldanyone".getBytes(StandardCharsets.US_ASCII);
        beginRequest(CREATE, path, 6 * Integer.BYTES + data.length + anyone.length);
        requests.writeInt(data.length);
        requests.write(data);
        requests.writeInt(1);
        requests.writeInt(31);
        requests.writeInt(5);
        requests.write(anyone, 0, 5);
        requests.writeInt(6);
        requests.write(anyone, 5, 6);
        requests.writeInt(0);
    }

    void set(String path, byte[] data) throws IOException {
        beginRequest(SET, path, 2 * Integer.BYTES + data.length);
        requests.writeInt(data.length);
        requests.write(data);
        requests.writeInt(-1);
    }

    void delete(String path) throws IOException {
        beginRequest(DELETE, path, Integer.BYTES);
        requests.writeInt(-1);
    }

    void get(String path) throws IOException {
        beginRequest(GET, path, 1);
        requests.writeBoolean(false);
    }

    /// Like [#get], but also sets a watch for the next change. See [WatchEventAwaiter].
    void watch(String path) throws IOException {
        beginRequest(GET, path, 1);
        requests.writeBoolean(true);
    }

    /// Returns the channel, on which a session without pending requests receives watch events.
    SocketChannel channel() {
        return channel;
    }

    void flush() throws IOException {
        bytes.writeTo(out);
        bytes.reset();
    }

    /// Reads one response.
    ///
    /// @throws IOException if the response is an error, because measuring rejected requests is
    ///     meaningless
    void readResponse() throws IOException {
        int length = in.readInt();
        in.skipNBytes(Integer.BYTES + Long.BYTES);
        int error = in.readInt();
        in.skipNBytes(length - 2 * Integer.BYTES - Long.BYTES);
        if (error != 0) {
            throw new IOException("Request failed with ZooKeeper error code " + error);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
