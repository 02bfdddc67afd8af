package io.mainstay.bench.changes;

import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.RequestHeader;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/// A ZooKeeper session with one ephemeral znode, on a raw socket. The stock client can neither
/// disconnect without closing its session nor stop sending pings.
final class KillableZooKeeperSession implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final long lastSentNanos;

    /// Opens the session and returns when the znode exists.
    KillableZooKeeperSession(int port, String path, byte[] data, int sessionMs) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
        send(new ConnectRequest(0, 0, sessionMs, 0, new byte[16], false));
        receive();
        lastSentNanos = System.nanoTime();
        send(
                new RequestHeader(1, ZooDefs.OpCode.create),
                new CreateRequest(
                        path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
        byte[] response = receive();
        // Reply header: xid (4 bytes), zxid (8), error code (4).
        if (response.length < 16
                || (response[12] | response[13] | response[14] | response[15]) != 0) {
            throw new IOException("ZooKeeper failed to create " + path);
        }
    }

    /// Returns the monotonic time of the session's last request.
    long lastSentNanos() {
        return lastSentNanos;
    }

    private void send(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        for (Record record : records) {
            record.serialize(archive, "");
        }
        out.writeInt(bytes.size());
        bytes.writeTo(out);
        out.flush();
    }

    private byte[] receive() throws IOException {
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return response;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
