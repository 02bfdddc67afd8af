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
import java.util.function.ToIntBiFunction;

/// Open connections of some kinds of [Stall].
public final class StalledClients implements AutoCloseable {

    /// Sending ends when the node has read nothing for this long.
    private static final long QUIET_MS = 1_500;

    private final List<SocketChannel> sockets = new ArrayList<>();

    /// Returns once the node has taken what it will.
    ///
    /// @param ports returns the port of a node's listener, or 0 to skip the listener
    /// @param idle the number of further connections to each listener, which send nothing
    public <N extends TestNode> StalledClients(
            N node, ToIntBiFunction<N, String> ports, List<Stall> kinds, int idle)
            throws IOException {
        try (Selector selector = Selector.open()) {
            for (Stall kind : kinds) {
                byte[] first = kind.request(0);
                int port = ports.applyAsInt(node, kind.listener);
                for (int i = 0; port != 0 && i < kind.connections; i++) {
                    SocketChannel socket = SocketChannel.open();
                    sockets.add(socket);
                    socket.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 10);
                    socket.connect(new InetSocketAddress(node.address(), port));
                    if (kind.listener.equals("amqp") && !logsIn(socket)) {
                        continue;
                    }
                    byte[] request = kind.isNumbered() ? kind.request(i) : first;
                    socket.configureBlocking(false)
                            .register(selector, SelectionKey.OP_WRITE, ByteBuffer.wrap(request));
                }
            }
            int writable;
            do {
                writable = selector.select(StalledClients::send, QUIET_MS);
            } while (writable > 0);
        }
        for (String listener : kinds.stream().map(kind -> kind.listener).distinct().toList()) {
            int port = ports.applyAsInt(node, listener);
            for (int i = 0; port != 0 && i < idle; i++) {
                sockets.add(SocketChannel.open(new InetSocketAddress(node.address(), port)));
            }
        }
    }

    private static boolean logsIn(SocketChannel socket) {
        try {
            socket.socket().setSoTimeout(StoreClient.TIMEOUT_MS);
            AmqpBytes.logIn(socket.socket());
            return true;
        } catch (IOException closedByNode) {
            return false;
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
