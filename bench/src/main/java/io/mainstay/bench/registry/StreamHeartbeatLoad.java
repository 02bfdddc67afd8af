package io.mainstay.bench.registry;

import io.mainstay.bench.stream.BenchRegisterFrames;
import io.mainstay.bench.stream.ConnectionPoller;
import io.mainstay.bench.stream.CountingConnection;
import io.mainstay.bench.stream.RegistryStreamConnection;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Sends heartbeats on many connections, on the calling thread: streams to a Mainstay node, or
/// plain TCP connections to a [FloorServer].
final class StreamHeartbeatLoad implements AutoCloseable {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ConnectionPoller loop = new ConnectionPoller();
    private final List<CountingConnection> connections = new ArrayList<>();
    private final Map<RegistryStreamConnection, ClientFrame.Builder> pending = new HashMap<>();
    private final Set<String> reportedFailures = new HashSet<>();
    private int welcomes;
    private int registered;
    private int expiredLeases;

    StreamHeartbeatLoad() throws IOException {}

    /// Opens `count` plain TCP connections, without a handshake.
    void openPlain(int port, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            connections.add(loop.add(new CountingConnection(port)));
        }
    }

    /// Opens `count` streams and waits for their `Welcome` frames.
    void openStreams(int port, int count) throws IOException {
        openStreams(List.of(port), count, 0);
    }

    /// Like [#openStreams(int, int)], round-robin over several nodes.
    ///
    /// @param leaseMs 0 for the default
    void openStreams(List<Integer> ports, int count, int leaseMs) throws IOException {
        for (int i = 0; i < count; i++) {
            Hello.Builder hello =
                    Hello.newBuilder()
                            .setClientId(UUID.randomUUID().toString())
                            .setGraceMs(0)
                            .setLeaseMs(leaseMs);
            connections.add(
                    loop.add(
                            new RegistryStreamConnection(
                                    ports.get(i % ports.size()), hello, this::onFrame)));
            if (i % 100 == 0) {
                loop.poll(1);
            }
        }
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (welcomes < count) {
            pollOrTimeOut(deadline, welcomes + " of " + count + " streams were established");
        }
    }

    /// Registers one more instance per stream, spread over `services`, and waits until all are
    /// registered.
    void register(String service, int services) throws IOException {
        int first = registered;
        for (int i = 0; i < connections.size(); i++) {
            var stream = (RegistryStreamConnection) connections.get(i);
            ClientFrame.Builder frame =
                    BenchRegisterFrames.of(service + i % services, "i" + (first + i), i);
            pending.put(stream, frame);
            stream.send(frame);
            if (i % 100 == 0) {
                loop.poll(1);
            }
        }
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (registered < first + connections.size()) {
            pollOrTimeOut(
                    deadline,
                    (registered - first)
                            + " of "
                            + connections.size()
                            + " registrations completed");
        }
    }

    private void pollOrTimeOut(long deadline, String progress) throws IOException {
        loop.poll(100);
        if (System.nanoTime() > deadline) {
            throw new IOException(
                    progress
                            + " before the 60 s timeout; closed connections: "
                            + closedConnections());
        }
    }

    private void onFrame(RegistryStreamConnection connection, ServerFrame frame)
            throws IOException {
        switch (frame.getFrameCase()) {
            case WELCOME -> welcomes++;
            case RESULT -> onResult(connection, frame.getResult());
            case LOST -> {
                // The node also reports a registration with an unknown outcome that was not
                // applied.
                ClientFrame.Builder retried = pending.get(connection);
                String retriedId =
                        retried == null ? "" : retried.getRegister().getInstance().getInstanceId();
                expiredLeases +=
                        (int)
                                frame.getLost().getInstancesList().stream()
                                        .filter(key -> !key.getInstanceId().equals(retriedId))
                                        .count();
            }
            case UPDATE, SUBSCRIPTION_REJECTED, FRAME_NOT_SET -> {}
        }
    }

    /// Retries a transient failure, as a real client does.
    private void onResult(RegistryStreamConnection connection, Result result) throws IOException {
        if (result.getCode() == Result.Code.DONE) {
            registered++;
            pending.remove(connection);
            return;
        }
        if (reportedFailures.add(result.getMessage())) {
            System.out.println(
                    "Registration failed with " + result.getCode() + ": " + result.getMessage());
        }
        if (result.getCode() == Result.Code.UNAVAILABLE
                || result.getCode() == Result.Code.UNKNOWN) {
            connection.send(Objects.requireNonNull(pending.get(connection)));
        }
    }

    /// Sends one heartbeat per second on each connection, evenly spread, for `seconds`. Returns the
    /// number of heartbeats sent.
    long runPaced(int seconds) throws IOException {
        byte[] heartbeat = RegistryStreamConnection.heartbeatBytes();
        long start = System.nanoTime();
        long heartbeats = (long) seconds * connections.size();
        double nanosPerHeartbeat = 1e9 / connections.size();
        for (long sent = 0; sent < heartbeats; ) {
            long due = (long) ((System.nanoTime() - start) / nanosPerHeartbeat);
            for (; sent < Math.min(due, heartbeats); sent++) {
                connections.get((int) (sent % connections.size())).write(heartbeat);
            }
            loop.poll(1);
        }
        return heartbeats;
    }

    /// Returns the number of connections that the server closed.
    long closedConnections() {
        return connections.stream().filter(CountingConnection::isClosedByServer).count();
    }

    /// Returns the number of instances whose lease expired despite heartbeats.
    int expiredLeases() {
        return expiredLeases;
    }

    long bytesIn() {
        return connections.stream().mapToLong(CountingConnection::bytesIn).sum();
    }

    long pings() {
        return connections.stream()
                .mapToLong(
                        connection ->
                                connection instanceof RegistryStreamConnection stream
                                        ? stream.pings()
                                        : 0)
                .sum();
    }

    @Override
    public void close() throws IOException {
        for (CountingConnection connection : connections) {
            connection.close();
        }
        loop.close();
    }
}
