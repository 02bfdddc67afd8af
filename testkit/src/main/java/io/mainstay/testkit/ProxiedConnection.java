package io.mainstay.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// One client connection through a [FaultProxy], with a copy loop for each direction.
final class ProxiedConnection {
    private final Socket client;
    private final Socket node = new Socket();
    private final InetSocketAddress target;
    private final ProxyGate gate;
    private final Consumer<ProxiedConnection> onClosed;
    private final AtomicInteger pumps = new AtomicInteger(2);

    /// Incoming bytes are no longer forwarded.
    private volatile boolean discarding;

    /// Like [#discarding], but a close or reset is not forwarded either.
    private volatile boolean blackholed;

    ProxiedConnection(
            Socket client,
            InetSocketAddress target,
            ProxyGate gate,
            Consumer<ProxiedConnection> onClosed) {
        this.client = client;
        this.target = target;
        this.gate = gate;
        this.onClosed = onClosed;
    }

    /// Returns when the connection has ended.
    void run() {
        try {
            client.setTcpNoDelay(true);
            if (blackholed) {
                // The node is unreachable, so do not even connect to it.
                drain();
                return;
            }
            node.setReceiveBufferSize(FaultProxy.RECEIVE_BUFFER_BYTES);
            node.setTcpNoDelay(true);
            node.connect(target);
        } catch (IOException e) {
            reset();
            return;
        }
        Thread.ofVirtual().start(() -> pump(node, client, true));
        pump(client, node, false);
    }

    boolean isBlackholed() {
        return blackholed;
    }

    void blackhole() {
        blackholed = true;
        discarding = true;
    }

    void finish() {
        discarding = true;
        try {
            client.shutdownOutput();
            node.shutdownOutput();
        } catch (IOException e) {
            reset();
        }
    }

    void reset() {
        discarding = true;
        reset(client);
        reset(node);
        onClosed.accept(this);
    }

    private void pump(Socket from, Socket to, boolean towardsClient) {
        byte[] buffer = new byte[gate.chunkBytes(false)];
        try {
            while (true) {
                int size = Math.min(buffer.length, gate.chunkBytes(towardsClient));
                int read = from.getInputStream().read(buffer, 0, size);
                gate.awaitPermit(towardsClient, Math.max(read, 0));
                if (read < 0) {
                    break;
                }
                if (!discarding) {
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
            if (!discarding) {
                to.shutdownOutput();
            }
            if (pumps.decrementAndGet() == 0 && !blackholed) {
                client.close();
                node.close();
                onClosed.accept(this);
            }
        } catch (IOException e) {
            // One side was reset. Reset the other side too, unless the connection is blackholed.
            if (!blackholed) {
                reset();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    private void drain() {
        byte[] buffer = new byte[gate.chunkBytes(false)];
        try {
            while (client.getInputStream().read(buffer) >= 0) {
                // Discard the bytes.
            }
        } catch (IOException e) {
            // The client disconnected, or heal() reset it. Neither needs to be forwarded.
        }
    }

    private static void reset(Socket socket) {
        try {
            if (!socket.isClosed()) {
                socket.setSoLinger(true, 0);
            }
            socket.close();
        } catch (IOException e) {
            // The socket is already closed.
        }
    }
}
