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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Streaming clients on several nodes, with many instances each. Runs on the calling thread.
final class StreamFleet implements AutoCloseable {
    /// Eureka's default.
    static final int HEARTBEAT_SECONDS = 30;

    /// Outlasts the phases without heartbeats.
    private static final int LEASE_MS = 3_600_000;

    private static final int MAX_PENDING = 800;
    private static final int STREAMS_PER_SERVICE = 10;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Retry(long id, long dueNanos) {}

    private final Queue<Retry> retries = new ArrayDeque<>();
    private final ConnectionPoller loop = new ConnectionPoller();
    private final List<RegistryStreamConnection> streams = new ArrayList<>();
    private final Set<Long> pending = new HashSet<>();
    private final Set<String> reportedFailures = new HashSet<>();
    private List<Integer> ports = List.of();
    private int instancesPerStream;
    private int welcomes;
    private int updates;

    StreamFleet() throws IOException {}

    /// Opens streams round-robin.
    void open(List<Integer> nodePorts, int count) throws IOException {
        ports = nodePorts;
        for (int i = 0; i < count; i++) {
            streams.add(connect(i));
            await("streams", () -> streams.size() - welcomes < 100);
        }
        await("streams", () -> welcomes >= count);
    }

    private RegistryStreamConnection connect(int stream) throws IOException {
        Hello.Builder hello =
                Hello.newBuilder()
                        .setClientId(new UUID(0, stream).toString())
                        .setBeatIntervalMs(LEASE_MS / 3)
                        .setLeaseMs(LEASE_MS);
        return loop.add(
                new RegistryStreamConnection(
                        ports.get(stream % ports.size()), hello, this::onFrame));
    }

    /// Registers as many services as there are streams, each with instances on adjacent streams.
    void register(int instancesPerService) throws IOException {
        instancesPerStream = instancesPerService;
        for (int stream = 0; stream < streams.size(); stream++) {
            for (int i = 0; i < instancesPerStream; i++) {
                sendInstance((long) stream * instancesPerStream + i);
            }

            await("registrations", () -> pending.size() < MAX_PENDING);
        }
        await("registrations", pending::isEmpty);
    }

    private void sendInstance(long id) throws IOException {
        int stream = (int) (id / instancesPerStream);
        int service = stream - stream % STREAMS_PER_SERVICE + (int) (id % STREAMS_PER_SERVICE);
        pending.add(id);
        streams.get(stream).send(BenchRegisterFrames.of(service(service), "i" + id, id));
    }

    /// Subscribes each stream to one service.
    void subscribe() throws IOException {
        for (int i = 0; i < streams.size(); i++) {
            streams.get(i)
                    .send(
                            ClientFrame.newBuilder()
                                    .setSubscribe(Subscribe.newBuilder().setService(service(i))));
        }
        await("instance lists", () -> updates >= streams.size() && pending.isEmpty());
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
        for (long sent = 0; !result.isDone(); poll(10)) {
            long due = sendsHeartbeats ? (System.nanoTime() - start) / interval : 0;
            for (; sent < due; sent++) {
                streams.get((int) (sent % streams.size())).write(heartbeat);
            }
        }
        requireOpenStreams();
        return result.get();
    }

    private void requireOpenStreams() throws IOException {
        if (streams.stream().anyMatch(RegistryStreamConnection::isClosedByServer)) {
            throw new IOException("Invalid run: a node closed a stream");
        }
    }

    private void poll(long maxMs) throws IOException {
        loop.poll(maxMs);
        while (retries.peek() instanceof Retry retry && System.nanoTime() > retry.dueNanos) {
            sendInstance(retries.remove().id);
        }
    }

    private void await(String what, BooleanSupplier condition) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            poll(100);
            if (System.nanoTime() > deadline) {
                throw new IOException("Timed out waiting for " + what);
            }
        }
    }

    private void onFrame(RegistryStreamConnection stream, ServerFrame frame) {
        switch (frame.getFrameCase()) {
            case WELCOME -> welcomes++;
            case UPDATE -> updates++;
            case RESULT -> onResult(frame.getResult());
            case LOST -> {
                // An overloaded node may not have cached an instance yet.
                for (var key : frame.getLost().getInstancesList()) {
                    long id = Long.parseLong(key.getInstanceId().substring(1));
                    if (pending.add(id)) {
                        retry(id, "the node has no lease for the instance");
                    }
                }
            }
            default -> {}
        }
    }

    private void onResult(Result result) {
        if (result.getCode() == Result.Code.DONE) {
            pending.remove(result.getRequestId());
        } else {
            retry(result.getRequestId(), result.getMessage());
        }
    }

    /// Registers again, as a real client does.
    private void retry(long id, String reason) {
        if (reportedFailures.add(reason.replaceAll("\\d", ""))) {
            System.out.println("Retrying registrations: " + reason);
        }
        retries.add(new Retry(id, System.nanoTime() + BACKOFF_NANOS));
    }

    @Override
    public void close() throws IOException {
        for (RegistryStreamConnection stream : streams) {
            stream.close();
        }
        loop.close();
    }
}
