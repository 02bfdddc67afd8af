package io.mainstay.bench.coordination;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// A minimal single-threaded server that shows the operating system's cost of a request. It stores
/// no znodes and validates nothing. It appends the frames of write requests to a file, syncs once
/// per batch, and responds to every request with success.
public final class SyncOnlyServer {

    private static final int FILE_BYTES = 64 << 20;
    private static final int PAGE_BYTES = 4_096;
    private static final int READ_BYTES = 64 << 10;
    private static final int BACKLOG = 1_024;

    /// Length, xid, zxid and error code.
    private static final int RESPONSE_HEADER_BYTES = 20;

    /// Length, xid and request type.
    private static final int REQUEST_HEADER_BYTES = 12;

    private final FileChannel file;
    private final ByteBuffer writes = ByteBuffer.allocateDirect(FILE_BYTES / 2);
    private final ByteBuffer responses = ByteBuffer.allocateDirect(2 * READ_BYTES);
    private final List<Client> waiting = new ArrayList<>();
    private long position;

    private static final class Client {
        private final SocketChannel channel;
        private final ByteBuffer in = ByteBuffer.allocateDirect(READ_BYTES);
        private int pendingResponses;

        Client(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private SyncOnlyServer(FileChannel file) {
        this.file = file;
    }

    /// @param args a loopback port, and the path of a file that does not exist yet
    public static void main(String[] args) throws IOException {
        try (FileChannel file =
                        FileChannel.open(
                                Path.of(args[1]),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE);
                Selector selector = Selector.open();
                ServerSocketChannel serverChannel = ServerSocketChannel.open()) {
            // Preallocate the file, because a sync is fastest when the blocks already exist.
            for (int at = 0; at < FILE_BYTES; at += PAGE_BYTES) {
                file.write(ByteBuffer.allocate(PAGE_BYTES), at);
            }
            file.force(true);
            serverChannel.bind(
                    new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])),
                    BACKLOG);
            serverChannel.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            new SyncOnlyServer(file).serve(serverChannel, selector);
        }
    }

    private void serve(ServerSocketChannel serverChannel, Selector selector) throws IOException {
        while (serverChannel.isOpen()) {
            selector.select();
            for (SelectionKey key : selector.selectedKeys()) {
                if (key.attachment() instanceof Client client) {
                    read(client);
                } else {
                    SocketChannel channel = serverChannel.accept();
                    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    channel.configureBlocking(false)
                            .register(selector, SelectionKey.OP_READ, new Client(channel));
                }
            }
            selector.selectedKeys().clear();
            sync();
            for (Client client : waiting) {
                respond(client);
            }
            waiting.clear();
        }
    }

    private void read(Client client) throws IOException {
        ByteBuffer in = client.in;
        if (client.channel.read(in) < 0) {
            client.channel.close();
            return;
        }
        in.flip();
        while (in.remaining() >= REQUEST_HEADER_BYTES
                && in.remaining() >= Integer.BYTES + in.getInt(in.position())) {
            int length = Integer.BYTES + in.getInt(in.position());
            int type = in.getInt(in.position() + 2 * Integer.BYTES);
            if (type == RawZooKeeperClient.CREATE || type == RawZooKeeperClient.SET) {
                writes.put(in.slice(in.position(), length));
            }
            in.position(in.position() + length);
            client.pendingResponses++;
        }
        in.compact();
        waiting.add(client);
    }

    private void sync() throws IOException {
        if (writes.position() == 0) {
            return;
        }
        position = position + writes.position() > FILE_BYTES ? 0 : position;
        for (writes.flip(); writes.hasRemaining(); ) {
            position += file.write(writes, position);
        }
        writes.clear();
        file.force(false);
    }

    private void respond(Client client) throws IOException {
        for (responses.clear(); client.pendingResponses > 0; client.pendingResponses--) {
            responses.putInt(RESPONSE_HEADER_BYTES - Integer.BYTES).putInt(0).putLong(0).putInt(0);
        }
        for (responses.flip(); responses.hasRemaining(); ) {
            client.channel.write(responses);
        }
    }
}
