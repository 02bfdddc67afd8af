package io.mainstay.bench.changes;

import io.mainstay.bench.stream.BenchRegisterFrames;
import io.mainstay.bench.stream.ConnectionPoller;
import io.mainstay.bench.stream.RegistryStreamConnection;
import io.mainstay.registry.v1.Cancel;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Instance;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Subscribe;
import io.mainstay.registry.v1.Update;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Drives a Mainstay node over the streaming protocol. Each subscriber has its own stream, as does
/// each instance that is killed or stops sending heartbeats.
public final class StreamDiscoveryDriver implements DiscoveryDriver {

    private static final int TIMEOUT_SECONDS = 60;
    private static final int INITIAL_INSTANCES = 20;

    private final int port;
    private final String service;
    private final int subscribers;
    private final int leaseMs;
    private final ConnectionPoller loop = new ConnectionPoller();
    private final Thread reader;
    private final RegistryStreamConnection instanceStream;
    private final RegistryStreamConnection[] subscriberStreams;
    private final Map<Long, CountDownLatch> pendingRequests = new ConcurrentHashMap<>();
    private final Map<String, RegistryStreamConnection> killableStreams = new ConcurrentHashMap<>();
    private final AtomicLong requestIds = new AtomicLong();
    private final CountDownLatch initialLists;
    private volatile @Nullable PropagationTimer timer;
    private volatile boolean closing;
    private volatile @Nullable Exception readFailure;

    /// @param leaseMs the lease of instances that stop sending heartbeats
    public StreamDiscoveryDriver(int port, String service, int subscribers, int leaseMs)
            throws IOException, InterruptedException {
        this.port = port;
        this.service = service;
        this.subscribers = subscribers;
        this.leaseMs = leaseMs;
        this.initialLists = new CountDownLatch(subscribers);
        reader = Thread.ofPlatform().name("bench-streams").daemon().start(this::readLoop);
        instanceStream = openStream(3_600_000, this::onInstanceFrame);
        for (int i = 0; i < INITIAL_INSTANCES; i++) {
            register(instanceStream, "present-" + i);
        }
        subscriberStreams = new RegistryStreamConnection[subscribers];
        for (int i = 0; i < subscribers; i++) {
            int subscriber = i;
            subscriberStreams[i] =
                    openStream(
                            3_600_000, (connection, frame) -> onSubscriberFrame(subscriber, frame));
            subscriberStreams[i].send(
                    ClientFrame.newBuilder()
                            .setSubscribe(Subscribe.newBuilder().setService(service)));
        }
        if (!initialLists.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException(
                    initialLists.getCount()
                            + " subscribers did not receive the initial instance list within 60 s");
        }
    }

    private RegistryStreamConnection openStream(
            int lease, RegistryStreamConnection.Listener listener) throws IOException {
        return loop.add(
                new RegistryStreamConnection(
                        port,
                        Hello.newBuilder()
                                .setClientId(UUID.randomUUID().toString())
                                .setBeatIntervalMs(Math.min(1_000, lease))
                                .setLeaseMs(lease)
                                .setGraceMs(0),
                        listener));
    }

    private void readLoop() {
        try {
            while (!closing) {
                loop.poll(100);
            }
        } catch (IOException e) {
            readFailure = e;
        }
    }

    private void onSubscriberFrame(int subscriber, ServerFrame frame) {
        if (!frame.hasUpdate()) {
            return;
        }
        Update update = frame.getUpdate();
        if (update.getFull()) {
            initialLists.countDown();
        }
        PropagationTimer current = timer;
        if (current == null) {
            return;
        }
        for (Instance put : update.getPutList()) {
            current.report(subscriber, put.getInstanceId(), true);
        }
        for (String removed : update.getRemovedList()) {
            current.report(subscriber, removed, false);
        }
    }

    private void onInstanceFrame(RegistryStreamConnection connection, ServerFrame frame)
            throws IOException {
        if (!frame.hasResult()) {
            return;
        }
        if (frame.getResult().getCode() != Result.Code.DONE) {
            throw new IOException(frame.getResult().getMessage());
        }
        CountDownLatch waiting = pendingRequests.remove(frame.getResult().getRequestId());
        if (waiting != null) {
            waiting.countDown();
        }
    }

    /// Registers an instance over `connection` and waits for the result. Returns the time just
    /// before the request was sent.
    private long register(RegistryStreamConnection connection, String id)
            throws IOException, InterruptedException {
        long requestId = requestIds.incrementAndGet();
        return sendAndAwait(requestId, connection, BenchRegisterFrames.of(service, id, requestId));
    }

    private long sendAndAwait(
            long requestId, RegistryStreamConnection connection, ClientFrame.Builder frame)
            throws IOException, InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        pendingRequests.put(requestId, done);
        long startNanos = System.nanoTime();
        connection.send(frame);
        if (!done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("No response from the node within 60 s", readFailure);
        }
        return startNanos;
    }

    @Override
    public void watch(PropagationTimer next) {
        timer = next;
    }

    @Override
    public int subscribers() {
        return subscribers;
    }

    @Override
    public long register(String id) throws Exception {
        return register(instanceStream, id);
    }

    @Override
    public long cancel(String id) throws Exception {
        long requestId = requestIds.incrementAndGet();
        return sendAndAwait(
                requestId,
                instanceStream,
                ClientFrame.newBuilder()
                        .setCancel(
                                Cancel.newBuilder()
                                        .setRequestId(requestId)
                                        .setService(service)
                                        .setInstanceId(id)));
    }

    @Override
    public void registerKillable(String id) throws Exception {
        RegistryStreamConnection connection = openStream(3_600_000, this::onInstanceFrame);
        killableStreams.put(id, connection);
        register(connection, id);
    }

    @Override
    public long kill(String id) throws Exception {
        RegistryStreamConnection connection = killableStreams.remove(id);
        long startNanos = System.nanoTime();
        if (connection != null) {
            connection.close();
        }
        return startNanos;
    }

    @Override
    public long registerSilent(String id) throws Exception {
        RegistryStreamConnection connection = openStream(leaseMs, this::onInstanceFrame);
        killableStreams.put(id, connection);
        register(connection, id);
        long lastSentNanos = System.nanoTime();
        connection.sendHeartbeat();
        return lastSentNanos + TimeUnit.MILLISECONDS.toNanos(leaseMs);
    }

    @Override
    public boolean supports(Change change) {
        return true;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        closing = true;
        reader.join();
        for (RegistryStreamConnection watcher : subscriberStreams) {
            watcher.close();
        }
        for (RegistryStreamConnection killable : killableStreams.values()) {
            killable.close();
        }
        instanceStream.close();
        loop.close();
    }
}
