package io.mainstay.bench.changes;

import io.mainstay.bench.stream.BenchRegisterFrames;
import io.mainstay.bench.stream.ConnectionPoller;
import io.mainstay.bench.stream.RegistryStreamConnection;
import io.mainstay.registry.v1.Cancel;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Drain;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Subscribe;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Replaces all instances of a service one after another while many subscribers watch. Each
/// instance simulates a process with its own stream: it drains, then cancels and disconnects, and
/// then its successor registers. Runs on one thread.
public final class RollingRestartDriver implements AutoCloseable {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// Delay from the drain to the cancel, and from the cancel to the successor's registration.
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long DRAIN = 1;
    private static final long CANCEL = 2;
    private static final long REGISTER = 3;

    private final int port;
    private final String service;
    private final ConnectionPoller loop = new ConnectionPoller();
    private final List<RegistryStreamConnection> instanceStreams = new ArrayList<>();
    private final List<CountingSubscriber> views = new ArrayList<>();
    private final List<RegistryStreamConnection> subscriberStreams = new ArrayList<>();
    private int registered;
    private int cancelled;
    private int drained;
    private long lastRevision;

    /// The traffic that the subscribers received.
    ///
    /// @param changes the number of instance changes: a drain, a cancel and a registration per
    ///     instance
    /// @param updates the pushes received by all subscribers together
    /// @param entries the instances in those pushes
    /// @param bytes all bytes received on the subscribers' connections
    /// @param fullBytes the size of one subscriber's full instance list
    /// @param lastChangeLagNanos the time from the last ack until the last subscriber had the last
    ///     change; 0 if all had it by then
    public record SubscriberStats(
            long changes,
            long updates,
            long entries,
            long bytes,
            long fullBytes,
            long lastChangeLagNanos) {}

    /// Registers the instances and connects the subscribers.
    public RollingRestartDriver(int port, String service, int instances, int subscribers)
            throws IOException {
        this.port = port;
        this.service = service;
        for (int i = 0; i < instances; i++) {
            instanceStreams.add(startInstance(i, "old"));
            loop.poll(1);
        }
        pollUntil("registrations", () -> registered == instances);
        for (int i = 0; i < subscribers; i++) {
            CountingSubscriber view = new CountingSubscriber();
            views.add(view);
            RegistryStreamConnection connection = openStream(view);
            connection.send(
                    ClientFrame.newBuilder()
                            .setSubscribe(Subscribe.newBuilder().setService(service)));
            subscriberStreams.add(connection);
            loop.poll(1);
        }
        pollUntil("initial instance lists", this::isFullyPropagated);
    }

    private boolean isFullyPropagated() {
        return views.stream().allMatch(view -> view.revision() >= lastRevision);
    }

    private RegistryStreamConnection openStream(RegistryStreamConnection.Listener listener)
            throws IOException {
        return loop.add(
                new RegistryStreamConnection(
                        port,
                        // The lease outlasts the restart, so no heartbeats are needed.
                        Hello.newBuilder()
                                .setClientId(UUID.randomUUID().toString())
                                .setLeaseMs(3_600_000)
                                .setGraceMs(0),
                        listener));
    }

    /// Opens a stream and registers its instance. `version` distinguishes the successor from the
    /// original.
    private RegistryStreamConnection startInstance(int number, String version) throws IOException {
        RegistryStreamConnection connection = openStream(this::onFrame);
        ClientFrame.Builder frame = BenchRegisterFrames.of(service, "i" + number, REGISTER);
        frame.getRegisterBuilder().getInstanceBuilder().putMetadata("version", version);
        connection.send(frame);
        return connection;
    }

    private void onFrame(RegistryStreamConnection connection, ServerFrame frame)
            throws IOException {
        if (!frame.hasResult()) {
            return;
        }
        Result result = frame.getResult();
        if (result.getCode() != Result.Code.DONE) {
            throw new IOException("Registry change failed: " + result);
        }
        lastRevision = Math.max(lastRevision, result.getRevision());
        if (result.getRequestId() == DRAIN) {
            drained++;
        } else if (result.getRequestId() == CANCEL) {
            cancelled++;
            connection.close();
        } else {
            registered++;
        }
    }

    private interface Condition {
        boolean isMet();
    }

    private void pollUntil(String description, Condition condition) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.isMet()) {
            loop.poll(1);
            if (System.nanoTime() > deadline) {
                throw new IOException(
                        "Timed out after 60 s waiting for the %s".formatted(description));
            }
        }
    }

    /// Replaces all instances, evenly spread over `nanos`, and waits until all subscribers are up
    /// to date.
    public SubscriberStats run(long nanos) throws IOException {
        views.forEach(CountingSubscriber::resetCounters);
        long bytes = bytesIn();
        int instances = instanceStreams.size();
        long spacing = nanos / instances;
        long start = System.nanoTime();
        int draining = 0;
        int cancelling = 0;
        int replacing = 0;
        while (replacing < instances) {
            long now = System.nanoTime() - start;
            for (; draining < instances && now >= draining * spacing; draining++) {
                instanceStreams
                        .get(draining)
                        .send(
                                ClientFrame.newBuilder()
                                        .setDrain(Drain.newBuilder().setRequestId(DRAIN)));
            }
            for (;
                    cancelling < draining && now >= cancelling * spacing + STEP_NANOS;
                    cancelling++) {
                instanceStreams.get(cancelling).send(cancelFrame(cancelling));
            }
            for (;
                    replacing < cancelled && now >= replacing * spacing + 2 * STEP_NANOS;
                    replacing++) {
                instanceStreams.set(replacing, startInstance(replacing, "new"));
            }
            loop.poll(1);
        }
        pollUntil("registrations", () -> registered == 2 * instances);
        long acknowledged = System.nanoTime();
        boolean waited = !isFullyPropagated();
        pollUntil("last changes", this::isFullyPropagated);
        long finalNanos = waited ? System.nanoTime() - acknowledged : 0;
        for (CountingSubscriber view : views) {
            view.verify(instances);
        }
        return new SubscriberStats(
                drained + cancelled + registered - instances,
                views.stream().mapToLong(CountingSubscriber::updates).sum(),
                views.stream().mapToLong(CountingSubscriber::entries).sum(),
                bytesIn() - bytes,
                views.getFirst().fullBytes(),
                finalNanos);
    }

    private ClientFrame.Builder cancelFrame(int number) {
        return ClientFrame.newBuilder()
                .setCancel(
                        Cancel.newBuilder()
                                .setRequestId(CANCEL)
                                .setService(service)
                                .setInstanceId("i" + number));
    }

    private long bytesIn() {
        return subscriberStreams.stream().mapToLong(RegistryStreamConnection::bytesIn).sum();
    }

    @Override
    public void close() throws IOException {
        for (RegistryStreamConnection connection : instanceStreams) {
            connection.close();
        }
        for (RegistryStreamConnection connection : subscriberStreams) {
            connection.close();
        }
        loop.close();
    }
}
