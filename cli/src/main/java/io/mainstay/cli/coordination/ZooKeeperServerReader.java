package io.mainstay.cli.coordination;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Reads the tree of a running ZooKeeper over its client protocol. Changes nothing there, apart
/// from opening a session.
final class ZooKeeperServerReader implements AutoCloseable {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 30;

    /// Requests are pipelined. A batch is small enough for the socket buffers, so sending it cannot
    /// block on a server that waits for its responses to be read.
    private static final int BATCH_ZNODES = 100;

    private static final int BATCH_PATH_CHARS = 4 << 10;

    private static final int GET_DATA = 4;
    private static final int GET_ACL = 6;
    private static final int GET_CHILDREN = 8;
    private static final int SYNC = 9;
    private static final int AUTH = 100;
    private static final int CLOSE = -11;

    private static final int NO_NODE = -101;
    private static final int NO_AUTH = -102;
    private static final int AUTH_FAILED = -115;

    private final Socket socket = new Socket();
    private final JuteInput in;
    private final DataOutputStream out;
    private int xid;
    private long lastZxid;

    ZooKeeperServerReader(String host, int port) throws IOException {
        socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new JuteInput(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        send(
                to -> {
                    to.writeInt(0);
                    to.writeLong(0);
                    to.writeInt(TIMEOUT_MS);
                    to.writeLong(0);
                    to.writeInt(16);
                    to.write(new byte[16]);
                    to.writeBoolean(false);
                });
        readFrame();
    }

    /// @param pair `name:password`
    void authenticate(String pair) throws IOException {
        sendRequest(
                AUTH,
                to -> {
                    to.writeInt(0);
                    writeString(to, "digest");
                    writeString(to, pair);
                });
        readResponse("--auth");
    }

    /// Reads `rootPath` and everything below it. A znode that is deleted meanwhile is skipped.
    ZnodeImportSource read(String rootPath) throws IOException {
        ZnodeImportSource tree = new ZnodeImportSource(rootPath);
        // The server may be a follower that lags.
        sendRequest(SYNC, to -> writeString(to, "/"));
        readResponse("/");
        ArrayDeque<String> pending = new ArrayDeque<>(List.of(rootPath));
        while (!pending.isEmpty()) {
            List<String> batch = new ArrayList<>();
            for (int chars = 0;
                    !pending.isEmpty()
                            && batch.size() < BATCH_ZNODES
                            && chars < BATCH_PATH_CHARS; ) {
                String path = pending.pop();
                batch.add(path);
                chars += path.length();
                requestRead(GET_DATA, path);
                requestRead(GET_ACL, path);
                requestRead(GET_CHILDREN, path);
            }
            for (String path : batch) {
                receive(path, tree, pending);
            }
        }
        if (tree.isReserved(ZnodeImportSource.QUOTAS)) {
            noteQuotas(tree);
        }
        tree.advanceZxid(lastZxid);
        return tree;
    }

    private void receive(String path, ZnodeImportSource tree, ArrayDeque<String> pending)
            throws IOException {
        JuteInput data = readResponse(path);
        JuteInput acl = readResponse(path);
        JuteInput children = readResponse(path);
        if (data == null || acl == null || children == null) {
            return;
        }
        ZnodeRecord znode = new ZnodeRecord(path);
        znode.data = data.readBuffer();
        readStat(data, znode);
        znode.acl = acl.readAcl();
        tree.add(znode);
        for (String name : children.readStrings()) {
            String child = (path.equals("/") ? "/" : path + "/") + name;
            if (tree.isReserved(child)) {
                tree.noteSkipped(child);
            } else {
                pending.push(child);
            }
        }
    }

    private void noteQuotas(ZnodeImportSource tree) throws IOException {
        requestRead(GET_CHILDREN, ZnodeImportSource.QUOTAS);
        JuteInput response = readFrame();
        if (readHeader(response) == 0) {
            response.readStrings()
                    .forEach(name -> tree.noteSkipped(ZnodeImportSource.QUOTAS + "/" + name));
        }
    }

    private static void readStat(JuteInput stat, ZnodeRecord znode) throws IOException {
        znode.czxid = stat.readLong();
        znode.mzxid = stat.readLong();
        znode.ctimeMs = stat.readLong();
        znode.mtimeMs = stat.readLong();
        znode.version = stat.readInt();
        int cversion = stat.readInt();
        znode.aclVersion = stat.readInt();
        long owner = stat.readLong();
        // Early 3.5 releases expose the container flag to clients.
        znode.container = owner == Long.MIN_VALUE;
        znode.session = znode.container ? 0 : owner;
        stat.readInt();
        // ZooKeeper stores the number of children ever created, and reports twice that number
        // minus the current children as cversion.
        int twiceCreated = cversion + stat.readInt();
        if (twiceCreated % 2 != 0) {
            throw new IOException(
                    "cannot derive the sequence counter of %s from its cversion %d: this server does not count as Apache ZooKeeper does"
                            .formatted(znode.path, cversion));
        }
        znode.childrenCreated = twiceCreated >>> 1;
        znode.pzxid = stat.readLong();
    }

    private interface RequestWriter {
        void write(DataOutputStream to) throws IOException;
    }

    private void send(RequestWriter body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        body.write(new DataOutputStream(bytes));
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    private void sendRequest(int type, RequestWriter body) throws IOException {
        int number = ++xid;
        send(
                to -> {
                    to.writeInt(number);
                    to.writeInt(type);
                    body.write(to);
                });
    }

    private void requestRead(int type, String path) throws IOException {
        sendRequest(
                type,
                to -> {
                    writeString(to, path);
                    if (type != GET_ACL) {
                        to.writeBoolean(false);
                    }
                });
    }

    private static void writeString(DataOutputStream to, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.writeInt(bytes.length);
        to.write(bytes);
    }

    private JuteInput readFrame() throws IOException {
        out.flush();
        try {
            int length = in.readInt();
            if (length < 0 || length > MAX_RESPONSE_BYTES) {
                throw new IOException(
                        "invalid response length of "
                                + length
                                + " bytes: is this a ZooKeeper server?");
            }
            return new JuteInput(in.readExactly(length));
        } catch (EOFException closed) {
            throw new IOException("the server closed the connection", closed);
        }
    }

    /// Returns the error code.
    private int readHeader(JuteInput response) throws IOException {
        response.readInt();
        lastZxid = Math.max(lastZxid, response.readLong());
        return response.readInt();
    }

    /// Returns the body of the next response; `null` if the znode does not exist.
    private @Nullable JuteInput readResponse(String subject) throws IOException {
        JuteInput response = readFrame();
        int error = readHeader(response);
        return switch (error) {
            case 0 -> response;
            case NO_NODE -> null;
            case NO_AUTH ->
                    throw new IOException(
                            "no permission to read %s: pass --auth name:password, or use --data-dir"
                                    .formatted(subject));
            case AUTH_FAILED ->
                    throw new IOException(
                            "authentication failed: check the name and password in --auth");
            default ->
                    throw new IOException(
                            "ZooKeeper returned error %d for %s".formatted(error, subject));
        };
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            sendRequest(CLOSE, to -> {});
            readFrame();
        }
    }
}
