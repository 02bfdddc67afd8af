package io.mainstay.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// A loopback TCP proxy that injects network faults between a client and a node: it resets,
/// refuses, stalls or throttles connections, or silently drops all traffic.
///
/// Faults may be combined. Each method returns when its fault is in effect, but bytes in flight may
/// still arrive. Two virtual threads serve each connection. Receive buffers are small
/// ([#RECEIVE_BUFFER_BYTES]), so that the sender sees backpressure quickly.
public final class FaultProxy implements AutoCloseable {
    /// The kernel may round it up.
    public static final int RECEIVE_BUFFER_BYTES = 64 * 1024;

    private static final int BACKLOG = 1024;

    private final InetSocketAddress target;
    private final ProxyGate gate = new ProxyGate();
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private final InetAddress address;
    private final int port;
    private ServerSocket listener;
    private Thread acceptor;
    private volatile boolean halfOpen;
    private boolean closed;

    private FaultProxy(InetSocketAddress listenAddress, int targetPort) throws IOException {
        this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        this.address = listenAddress.getAddress();
        this.listener = listen(listenAddress);
        this.port = listener.getLocalPort();
        this.acceptor = serve(listener);
    }

    /// Starts a proxy on a free port.
    ///
    /// @param targetPort a loopback port; a client whose connection cannot be forwarded gets an RST
    public static FaultProxy open(int targetPort) {
        // Otherwise another socket could take the port while connections are refused.
        int port = ReservedPorts.reserve();
        return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), targetPort);
    }

    /// Like [#open(int)], but listens on the given address.
    ///
    /// @param listenAddress a loopback address; port 0 picks a free port
    public static FaultProxy open(InetSocketAddress listenAddress, int targetPort) {
        try {
            return new FaultProxy(listenAddress, targetPort);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot listen on " + listenAddress, e);
        }
    }

    /// Returns the port that clients connect to. It stays the same across [#refuseConnections()]
    /// and [#acceptConnections()].
    public int port() {
        return port;
    }

    /// Returns the number of open connections.
    public int connections() {
        return connections.size();
    }

    /// Resets all connections (RST to both sides). New connections are still served.
    public void resetConnections() {
        forEachConnection(ProxiedConnection::reset);
    }

    /// Closes all connections with a FIN to both sides, after the bytes that were already
    /// forwarded. New connections are still served.
    public void closeConnections() {
        forEachConnection(ProxiedConnection::finish);
    }

    /// Refuses new connections, like a port without a listener. Open connections continue.
    public synchronized void refuseConnections() {
        stopListening();
    }

    /// Accepts new connections again.
    public synchronized void acceptConnections() {
        if (closed || !listener.isClosed()) {
            return;
        }
        try {
            listener = listen(new InetSocketAddress(address, port));
        } catch (IOException e) {
            throw new UncheckedIOException("Port " + port + " cannot be bound again", e);
        }
        acceptor = serve(listener);
    }

    /// Silently drops all traffic from now on, including FIN and RST, in both directions and on
    /// both open and new connections. Neither side learns that the other is unreachable.
    public void halfOpen() {
        halfOpen = true;
        forEachConnection(ProxiedConnection::blackhole);
    }

    /// Ends [#halfOpen()]: resets the connections that may have lost data, and serves new ones.
    public void heal() {
        halfOpen = false;
        forEachConnection(
                connection -> {
                    if (connection.isBlackholed()) {
                        connection.reset();
                    }
                });
    }

    /// Stops forwarding bytes and FINs, without losing any.
    public void stall() {
        gate.pause();
    }

    /// Ends [#stall()]: delivers the buffered data in order.
    public void resume() {
        gate.resume();
    }

    /// Throttles each connection towards its client, as if the client read slowly.
    ///
    /// @param bytes the rate; 0 for no limit
    public void bytesPerSecond(int bytes) {
        gate.bytesPerSecond(bytes);
    }

    /// Delays each read in both directions, and a share of them by a retransmission too, which is
    /// how a program sees packet loss over TCP.
    public void degrade(int delayMs, double lossShare) {
        gate.degrade(delayMs, lossShare);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            stopListening();
        }
        resetConnections();
        gate.resume();
    }

    private void forEachConnection(Consumer<ProxiedConnection> action) {
        connections.forEach(action);
    }

    private static ServerSocket listen(InetSocketAddress listenAddress) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
        socket.bind(listenAddress, BACKLOG);
        return socket;
    }

    private Thread serve(ServerSocket from) {
        return Thread.ofVirtual()
                .name("fault proxy " + from.getLocalPort())
                .start(() -> acceptAll(from));
    }

    private void acceptAll(ServerSocket from) {
        while (true) {
            Socket client;
            try {
                client = from.accept();
            } catch (IOException e) {
                return; // refuseConnections() or close()
            }
            Thread.ofVirtual().start(() -> connect(client));
        }
    }

    private void connect(Socket client) {
        ProxiedConnection connection =
                new ProxiedConnection(client, target, gate, connections::remove);
        // Register first, then check the flags, so that a concurrent fault finds the connection in
        // the set.
        connections.add(connection);
        boolean isClosed;
        synchronized (this) {
            isClosed = closed;
        }
        if (isClosed) {
            connection.reset();
            return;
        }
        if (halfOpen) {
            connection.blackhole();
        }
        connection.run();
    }

    private void stopListening() {
        try {
            listener.close();
            // The kernel keeps accepting connections until the acceptor thread has released the
            // socket.
            acceptor.join();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot close the listener", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
