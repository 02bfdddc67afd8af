package io.mainstay.it.memory;

import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/// Open connections of some kinds of [Stall].
final class StalledClients implements AutoCloseable {

    /// Sending ends when the node has read nothing for this long.
    private static final long QUIET_MS = 1_500;

    private final List<SocketChannel> sockets = new ArrayList<>();

    /// Returns once the node has taken what it will.
    StalledClients(TestNode node, List<Stall> kinds) throws IOException {
        try (Selector selector = Selector.open()) {
            for (Stall kind : kinds) {
                byte[] request = kind.request();
                for (int i = 0; i < kind.connections; i++) {
                    SocketChannel socket = SocketChannel.open();
                    sockets.add(socket);
                    socket.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 10);
                    socket.connect(new InetSocketAddress(node.address(), node.port(kind.listener)));
                    socket.configureBlocking(false)
                            .register(selector, SelectionKey.OP_WRITE, ByteBuffer.wrap(request));
                }
            }
            int writable;
            do {
                writable = selector.select(StalledClients::send, QUIET_MS);
            } while (writable > 0);
        }
    }

    private static void send(SelectionKey key) {
        ByteBuffer rest = (ByteBuffer) key.attachment();
        try {
            ByteBuffer part = rest.slice(rest.position(), Math.min(rest.remaining(), 256 << 10));
            rest.position(rest.position() + ((SocketChannel) key.channel()).write(part));
            if (!rest.hasRemaining()) {
                key.cancel();
            }
        } catch (IOException closedByNode) {
            key.cancel();
        }
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }
}
