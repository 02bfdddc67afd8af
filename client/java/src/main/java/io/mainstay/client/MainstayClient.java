package io.mainstay.client;

import io.mainstay.client.internal.Callbacks;
import io.mainstay.client.internal.GrpcTransport;
import io.mainstay.client.internal.Link;
import io.mainstay.client.internal.ThreadLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/// A connection to the service registry: registers instances and subscribes to services. One client
/// per process is enough. Thread-safe.
///
/// The client connects in the background. While no node is reachable it neither blocks nor fails:
/// registrations stay pending, and views (local snapshots of a service's instances) keep their last
/// contents and are marked stale. All its threads are daemon threads.
///
/// ```java
/// try (var client = MainstayClient.connect(ClientOptions.builder().addresses("localhost:8701").build())) {
///     client.register(Instance.of("orders", "orders-1", "10.0.0.7", 8080).build());
///     Subscription payments = client.subscribe("payments");
///     List<Instance> now = payments.view().up();
/// }
/// ```
public final class MainstayClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MainstayClient.class);

    private static final long SHUTDOWN_STEP_TIMEOUT_MS = 2_500;

    private final ThreadLoop loop;
    private final Callbacks callbacks;
    private final Link link;
    private final AtomicBoolean closed = new AtomicBoolean();

    private MainstayClient(ClientOptions options) {
        loop = new ThreadLoop("mainstay-client");
        callbacks = new Callbacks();
        link =
                new Link(
                        options,
                        loop,
                        new GrpcTransport(loop, options.credentials(), options.tls()),
                        callbacks);
        link.start();
    }

    /// Creates a client. Returns immediately and connects in the background.
    public static MainstayClient connect(ClientOptions options) {
        return new MainstayClient(options);
    }

    /// Keeps `instance` registered until it is cancelled or this client is closed.
    public Registration register(Instance instance) {
        return link.register(instance);
    }

    /// Subscribes to changes of a service. At most 1,000 services can be subscribed to at a time;
    /// beyond that, the client logs an error and the view stays unknown.
    public Subscription subscribe(String service) {
        return subscribe(service, Selector.ALL);
    }

    public Subscription subscribe(String service, Selector selector) {
        return link.subscribe(service, selector);
    }

    /// Lists the lower-case names of all services in the namespace that have instances. The future
    /// fails with [RefusedException] while no node is connected.
    public CompletableFuture<List<String>> services() {
        return closed.get() ? closedFailure() : link.services();
    }

    /// Returns the views of all subscribed services.
    public List<ServiceView> views() {
        return link.views();
    }

    public ClientState state() {
        return link.state();
    }

    /// Removes all of this client's instances from traffic. Closing the client afterwards
    /// deregisters them immediately. The future fails while no node is connected.
    public CompletableFuture<Void> drain() {
        return closed.get() ? closedFailure() : link.drain();
    }

    private static <T> CompletableFuture<T> closedFailure() {
        return CompletableFuture.failedFuture(new RefusedException("The client is closed."));
    }

    /// Drains, closes the stream gracefully and stops the client's threads. Takes at most 6 s: 2 s
    /// for each step, and 1 s for a running listener. When called from a continuation of one of the
    /// client's futures, it returns immediately and closes in the background. Idempotent.
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        if (loop.isCurrent()) {
            ThreadLoop.daemon("mainstay-shutdown").newThread(this::shutDown).start();
        } else {
            shutDown();
        }
    }

    private void shutDown() {
        if (link.state().connected()) {
            await(link.drain(), "The node did not confirm the drain");
        }
        await(link.finish(), "The node did not close the stream");
        loop.close();
        callbacks.close();
    }

    private static void await(CompletableFuture<Void> step, String failureMessage) {
        try {
            step.get(SHUTDOWN_STEP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("{}: {}", failureMessage, e.toString());
        }
    }
}
