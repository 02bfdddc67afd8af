package io.mainstay.bench.registry;

import io.mainstay.bench.stream.BenchRegisterFrames;
import io.mainstay.bench.stream.ConnectionPoller;
import io.mainstay.bench.stream.RegistryStreamConnection;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Subscribe;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Streaming clients on several nodes, with many instances each. Runs on the calling thread.
final class StreamFleet implements AutoCloseable {
    static final int HEARTBEAT_SECONDS = 5;

    /// Outlasts the phases without heartbeats.
    private static final int LEASE_MS = 3_600_000;

    private static final int MAX_PENDING = 2_000;
    private static final int STREAMS_PER_SERVICE = 10;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final ConnectionPoller loop = new ConnectionPoller();
    private final List<RegistryStreamConnection> streams = new ArrayList<>();
    private final Map<Long, ClientFrame.Builder> pending = new HashMap<>();
    private final Set<String> reportedFailures = new HashSet<>();
    private int welcomes;
    private int updates;

    StreamFleet() throws IOException {}

    /// Opens streams round-robin.
    void open(List<Integer> ports, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Hello.Builder hello =
                    Hello.newBuilder()
                            .setClientId(UUID.randomUUID().toString())
                            .setBeatIntervalMs(LEASE_MS / 3)
                            .setLeaseMs(LEASE_MS);
            streams.add(
                    loop.add(
                            new RegistryStreamConnection(
                                    ports.get(i % ports.size()), hello, this::onFrame)));
            await("streams", () -> streams.size() - welcomes < 100);
        }
        await("streams", () -> welcomes == count);
    }

    /// Registers as many services as there are streams, each with instances on adjacent streams.
    void register(int instancesPerService) throws IOException {
        long id = 0;
        for (int stream = 0; stream < streams.size(); stream++) {
            for (int i = 0; i < instancesPerService; i++, id++) {
                ClientFrame.Builder frame =
                        BenchRegisterFrames.of(
                                service(
                                        stream
                                                - stream % STREAMS_PER_SERVICE
                                                + i % STREAMS_PER_SERVICE),
                                "i" + id,
                                id);
                pending.put(id, frame);
                streams.get(stream).send(frame);
            }
            await("registrations", () -> pending.size() < MAX_PENDING);
        }
        await("registrations", pending::isEmpty);
    }

    /// Subscribes each stream to one service.
    void subscribe() throws IOException {
        for (int i = 0; i < streams.size(); i++) {
            streams.get(i)
                    .send(
                            ClientFrame.newBuilder()
                                    .setSubscribe(Subscribe.newBuilder().setService(service(i))));
        }
        await("instance lists", () -> updates >= streams.size());
    }

    private String service(int number) {
        return "SCALE-" + number % streams.size();
    }

    /// Runs a task on another thread, while the streams respond to pings.
    <T> T during(boolean sendsHeartbeats, Callable<T> task)
            throws IOException, InterruptedException, ExecutionException {
        var result = new FutureTask<>(task);
        Thread.ofPlatform().daemon().start(result);
        byte[] heartbeat = RegistryStreamConnection.heartbeatBytes();
        long interval = TimeUnit.SECONDS.toNanos(HEARTBEAT_SECONDS) / streams.size();
        long start = System.nanoTime();
        for (long sent = 0; !result.isDone(); loop.poll(10)) {
            long due = sendsHeartbeats ? (System.nanoTime() - start) / interval : 0;
            for (; sent < due; sent++) {
                streams.get((int) (sent % streams.size())).write(heartbeat);
            }
        }
        if (streams.stream().anyMatch(RegistryStreamConnection::isClosedByServer)) {
            throw new IOException("Invalid run: a node closed a stream");
        }
        return result.get();
    }

    private void await(String what, BooleanSupplier condition) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            loop.poll(100);
            if (System.nanoTime() > deadline) {
                throw new IOException("Timed out waiting for " + what);
            }
        }
    }

    private void onFrame(RegistryStreamConnection stream, ServerFrame frame) throws IOException {
        switch (frame.getFrameCase()) {
            case WELCOME -> welcomes++;
            case UPDATE -> updates++;
            case RESULT -> onResult(stream, frame.getResult());
            case LOST -> {
                // The node also reports a registration with an unknown outcome.
                for (var key : frame.getLost().getInstancesList()) {
                    if (!pending.containsKey(Long.valueOf(key.getInstanceId().substring(1)))) {
                        throw new IOException("Invalid run: lost instance " + key.getInstanceId());
                    }
                }
            }
            default -> {}
        }
    }

    /// Retries a transient failure, as a real client does.
    private void onResult(RegistryStreamConnection stream, Result result) throws IOException {
        switch (result.getCode()) {
            case DONE -> pending.remove(result.getRequestId());
            case UNAVAILABLE, UNKNOWN -> {
                if (reportedFailures.add(result.getMessage().replaceAll("\\d", ""))) {
                    System.out.println("Retrying registrations: " + result.getMessage());
                }
                stream.send(Objects.requireNonNull(pending.get(result.getRequestId())));
            }
            default -> throw new IOException(result.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        for (RegistryStreamConnection stream : streams) {
            stream.close();
        }
        loop.close();
    }
}
