package io.mainstay.client.internal;

import io.mainstay.client.ClientListener;
import io.mainstay.client.ClientOptions;
import io.mainstay.client.ClientState;
import io.mainstay.client.ClientState.Phase;
import io.mainstay.client.RefusedException;
import io.mainstay.client.Selector;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;
import io.mainstay.registry.v1.Beat;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.ListServices;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.SessionKey;
import io.mainstay.registry.v1.Welcome;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Maintains one stream to one node: connects, performs the handshake, sends heartbeats, detects an
/// unresponsive node or a pause of this process, and reconnects.
///
/// The lease is the time for which an instance stays registered without a heartbeat. After a third
/// of the lease without a frame from the node, the next heartbeat requests a response (a ping).
/// After a whole lease without a frame, the client drops the connection. A half-open connection is
/// therefore detected within about one lease, independently of TCP.
public final class Link {
    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    private static final ClientFrame HEARTBEAT =
            ClientFrame.newBuilder().setBeat(Beat.getDefaultInstance()).build();
    private static final ClientFrame PING =
            ClientFrame.newBuilder().setBeat(Beat.newBuilder().setAnswer(true)).build();

    private static final long RECONNECT_BACKOFF_MS = 100;

    /// Longer than the normal backoff, because each rejected password costs the node a hash
    /// computation.
    private static final long REJECTED_BACKOFF_MS = 1_000;

    private static final long REJECTED_MAX_BACKOFF_MS = 30_000;
    private static final long HANDSHAKE_TIMEOUT_MS = 5_000;
    private static final long MIN_PAUSE_MS = 500;
    private static final long SHUTDOWN_TIMEOUT_MS = 2_000;

    private final ClientOptions options;
    private final Loop loop;
    private final Transport transport;
    private final Callbacks callbacks;
    private final RegistrationTracker registrations;
    private final SubscriptionTracker subscriptions;
    private final ViewCache cache;
    private final ReconnectBackoff reconnectBackoff;
    private final ReconnectBackoff rejectionBackoff;
    private final PauseDetector pauseDetector;
    private final NodeHandover handover;
    private final Map<Long, CompletableFuture<List<String>>> listRequests = new HashMap<>();

    private volatile ClientState state;
    private Transport.@Nullable Stream stream;
    private @Nullable SessionKey session;
    private String clusterId = "";
    private int generation;
    private int addressIndex;
    private long heartbeatMs;
    private long leaseMs;
    private long lastReceivedNanos;
    private long lastSentNanos;
    private long lastRequestId;
    private boolean paused;
    private long pingsSent;
    private long pongsReceived;
    private long firstPingAfterPause;
    private Runnable cancelTimer = () -> {};

    public Link(ClientOptions options, Loop loop, Transport transport, Callbacks callbacks) {
        this.options = options;
        this.loop = loop;
        this.transport = transport;
        this.callbacks = callbacks;
        cache = new ViewCache(loop, callbacks, options.cacheDirectory(), options.namespace());
        registrations = new RegistrationTracker(loop, this::send);
        subscriptions = new SubscriptionTracker(loop, this::send, cache, callbacks);
        reconnectBackoff =
                new ReconnectBackoff(loop, RECONNECT_BACKOFF_MS, options.maxBackOff().toMillis());
        rejectionBackoff =
                new ReconnectBackoff(
                        loop,
                        REJECTED_BACKOFF_MS,
                        Math.max(REJECTED_MAX_BACKOFF_MS, options.maxBackOff().toMillis()));
        handover = new NodeHandover(loop, transport, options.addresses(), new HandoverOwner());
        heartbeatMs = options.beat().toMillis();
        leaseMs = options.lease().toMillis();
        pauseDetector = new PauseDetector(loop, Math.max(MIN_PAUSE_MS, heartbeatMs));
        state =
                new ClientState(
                        Phase.CONNECTING, options.addresses().get(0), loop.wallMs(), 0, 0, "");
    }

    /// Can be called from any thread, like all public methods of this class.
    public void start() {
        loop.execute(
                () -> {
                    connect();
                    pauseDetector.expectTickIn(heartbeatMs);
                    loop.schedule(heartbeatMs, this::tick);
                });
    }

    public ClientState state() {
        return state;
    }

    public io.mainstay.client.Registration register(io.mainstay.client.Instance instance) {
        return registrations.register(instance);
    }

    public Subscription subscribe(String service, Selector selector) {
        return subscriptions.subscribe(service, selector);
    }

    public List<ServiceView> views() {
        return subscriptions.views();
    }

    /// Lists the names of the services that have instances. Fails while no node is connected.
    public CompletableFuture<List<String>> services() {
        CompletableFuture<List<String>> response = new CompletableFuture<>();
        loop.execute(
                () -> {
                    if (!state.connected()) {
                        response.completeExceptionally(
                                new RefusedException("No node is connected: " + state.problem()));
                        return;
                    }
                    long request = ++lastRequestId;
                    listRequests.put(request, response);
                    send(
                            ClientFrame.newBuilder()
                                    .setListServices(
                                            ListServices.newBuilder().setRequestId(request))
                                    .build());
                });
        return response;
    }

    public CompletableFuture<Void> drain() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> registrations.drain(done));
        return done;
    }

    /// Closes the stream gracefully. Completes when the node has closed its side, or after 2 s,
    /// when the stream is closed by force.
    public CompletableFuture<Void> finish() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(
                () -> {
                    cache.flush();
                    handover.close();
                    Transport.Stream current = stream;
                    boolean connected = state.connected();
                    // No frames are sent after the half-close.
                    stream = null;
                    generation++;
                    cancelTimer.run();
                    setPhase(Phase.CLOSED, "The client is closed.");
                    subscriptions.onDisconnected();
                    registrations.close();
                    failListRequests("The client is closed.");
                    if (current == null || !connected) {
                        transport.close();
                        done.complete(null);
                        return;
                    }
                    shutdownFuture = done;
                    cancelTimer = loop.schedule(SHUTDOWN_TIMEOUT_MS, this::finishShutdown);
                    current.finish();
                });
        return done;
    }

    private @Nullable CompletableFuture<Void> shutdownFuture;

    private void finishShutdown() {
        cancelTimer.run();
        transport.close();
        CompletableFuture<Void> future = shutdownFuture;
        if (future != null) {
            future.complete(null);
        }
    }

    private String configuredAddress() {
        return options.addresses().get(addressIndex % options.addresses().size());
    }

    private void connect() {
        int now = ++generation;
        cancelTimer.run();
        String target = configuredAddress();
        setPhase(Phase.CONNECTING, state.problem());
        lastReceivedNanos = loop.nanoTime();
        Transport.Stream opened;
        try {
            opened = transport.open(target, new StreamListener(now));
        } catch (RuntimeException e) {
            // The application's credentials or address are unusable now, but may work on a later
            // attempt.
            onConnectionLost(false, "Cannot open the connection: " + e);
            return;
        }
        stream = opened;
        cancelTimer =
                loop.schedule(
                        HANDSHAKE_TIMEOUT_MS,
                        () -> {
                            if (now == generation) {
                                opened.abandon();
                                onConnectionLost(
                                        false,
                                        "%s did not respond within %d s."
                                                .formatted(target, HANDSHAKE_TIMEOUT_MS / 1_000));
                            }
                        });
        Hello.Builder hello = hello();
        SessionKey previousSession = session;
        if (previousSession != null) {
            hello.setResume(previousSession);
        }
        send(ClientFrame.newBuilder().setHello(hello).build());
    }

    private Hello.Builder hello() {
        return Hello.newBuilder()
                .setClientId(options.clientId())
                .setDescription(options.description())
                .setNamespace(options.namespace())
                .setBeatIntervalMs((int) options.beat().toMillis())
                .setLeaseMs((int) options.lease().toMillis())
                .setGraceMs((int) options.grace().toMillis())
                .setClusterId(clusterId)
                .setFollowsRedirects(true)
                .setRetriesSubscriptions(true);
    }

    private void send(ClientFrame frame) {
        Transport.Stream current = stream;
        if (current != null) {
            lastSentNanos = loop.nanoTime();
            current.send(frame);
        }
    }

    private void onFrame(ServerFrame frame) {
        lastReceivedNanos = loop.nanoTime();
        switch (frame.getFrameCase()) {
            case WELCOME -> onWelcome(state.address(), frame.getWelcome());
            case REDIRECT -> {
                if (stream != null) {
                    handover.start(frame.getRedirect(), state.address(), stream, hello().build());
                }
            }
            case RESULT -> {
                CompletableFuture<List<String>> failed =
                        listRequests.remove(frame.getResult().getRequestId());
                if (failed == null) {
                    registrations.onResult(frame.getResult());
                } else {
                    failed.completeExceptionally(
                            new RefusedException(frame.getResult().getMessage()));
                }
            }
            case UPDATE -> {
                if (!subscriptions.onUpdate(frame.getUpdate())) {
                    abandon("The node's update does not match the client's revision.");
                }
            }
            case SUBSCRIPTION_REJECTED -> subscriptions.onRejected(frame.getSubscriptionRejected());
            case LOST -> registrations.onLeasesLost(frame.getLost());
            case SERVICES -> {
                CompletableFuture<List<String>> pending =
                        listRequests.remove(frame.getServices().getRequestId());
                if (pending != null) {
                    pending.complete(
                            frame.getServices().getNamesList().stream()
                                    .map(name -> name.toLowerCase(Locale.ROOT))
                                    .toList());
                }
            }
            case BEAT -> {
                pongsReceived++;
                if (paused && pongsReceived >= firstPingAfterPause) {
                    paused = false;
                    subscriptions.onViewsConfirmed();
                }
            }
            // Ignore unknown frame types from a newer node.
            case FRAME_NOT_SET -> {}
        }
    }

    private void onWelcome(String address, Welcome welcome) {
        cancelTimer.run();
        session = welcome.getSession();
        clusterId = welcome.getClusterId();
        heartbeatMs = Math.max(50, welcome.getBeatIntervalMs());
        leaseMs = Math.max(heartbeatMs, welcome.getLeaseMs());
        paused = false;
        pingsSent = 0;
        pongsReceived = 0;
        state =
                new ClientState(
                        state.phase(),
                        address,
                        state.sinceMs(),
                        state.connections() + 1,
                        state.lastPauseMs(),
                        "");
        setPhase(Phase.CONNECTED, "");
        rejectionBackoff.reset();
        LOG.info(
                "Connected to {} (node {}, {})",
                state.address(),
                welcome.getNodeId(),
                welcome.getResumed() ? "session resumed" : "new session");
        registrations.onConnected(welcome.getResumed());
        subscriptions.onConnected(clusterId);
        int now = generation;
        // Reset the backoff only after the connection has proved stable.
        cancelTimer =
                loop.schedule(
                        leaseMs,
                        () -> {
                            if (now == generation) {
                                reconnectBackoff.reset();
                            }
                        });
    }

    private void tick() {
        if (state.phase() == Phase.CLOSED) {
            return;
        }
        try {
            handover.sendToPrevious(HEARTBEAT);
            long pause = pauseDetector.tick();
            if (pause > 0) {
                onPause(pause);
            } else if (state.connected()) {
                heartbeat();
            }
        } finally {
            pauseDetector.expectTickIn(heartbeatMs);
            loop.schedule(heartbeatMs, this::tick);
        }
    }

    private void onPause(long ms) {
        LOG.warn("This process was paused for about {} ms; its service views may be stale", ms);
        state =
                new ClientState(
                        state.phase(),
                        state.address(),
                        state.sinceMs(),
                        state.connections(),
                        ms,
                        state.problem());
        ClientListener listener = options.listener();
        callbacks.run(() -> listener.onPause(Duration.ofMillis(ms)));
        // Frames that arrived during the pause are still unread, so restart the idle timer.
        lastReceivedNanos = loop.nanoTime();
        paused = true;
        subscriptions.onPause();
        // Responses to pings sent before the pause do not confirm the views.
        firstPingAfterPause = pingsSent + 1;
        if (state.connected()) {
            sendPing();
        }
    }

    private void sendPing() {
        pingsSent++;
        send(PING);
    }

    private void heartbeat() {
        long now = loop.nanoTime();
        long idleMs = TimeUnit.NANOSECONDS.toMillis(now - lastReceivedNanos);
        if (idleMs > leaseMs) {
            abandon("No response from the node for %d ms.".formatted(idleMs));
        } else if (paused || idleMs >= leaseMs / 3) {
            sendPing();
        } else if (TimeUnit.NANOSECONDS.toMillis(now - lastSentNanos) >= heartbeatMs / 2) {
            send(HEARTBEAT);
        }
    }

    private void abandon(String reason) {
        Transport.Stream current = stream;
        if (current != null) {
            current.abandon();
        }
        onConnectionLost(false, reason);
    }

    private void onConnectionLost(boolean rejected, String reason) {
        generation++;
        cancelTimer.run();
        stream = null;
        handover.cancel();
        boolean wasConnected = state.connected();
        failListRequests(reason);
        registrations.onDisconnected();
        subscriptions.onDisconnected();
        // After a move, the next configured address may be the one that has just failed.
        int failed = options.addresses().indexOf(state.address());
        boolean hasMoved = !state.address().equals(configuredAddress());
        addressIndex = (hasMoved && failed >= 0 ? failed : addressIndex) + 1;
        long delayMs = rejected ? rejectionBackoff.nextMs() : reconnectBackoff.nextMs();
        if (rejected) {
            LOG.error(
                    "Node {} rejected this client: {} Retrying in {} ms",
                    state.address(),
                    reason,
                    delayMs);
        } else if (wasConnected) {
            LOG.warn(
                    "Lost the connection to {}: {} Retrying in {} ms",
                    state.address(),
                    reason,
                    delayMs);
        } else {
            LOG.info(
                    "Could not connect to {}: {} Retrying in {} ms",
                    state.address(),
                    reason,
                    delayMs);
        }
        setPhase(rejected ? Phase.REFUSED : Phase.WAITING, reason);
        int now = generation;
        cancelTimer =
                loop.schedule(
                        delayMs,
                        () -> {
                            if (now == generation) {
                                connect();
                            }
                        });
    }

    private void failListRequests(String reason) {
        List<CompletableFuture<List<String>>> waiting = List.copyOf(listRequests.values());
        listRequests.clear();
        waiting.forEach(list -> list.completeExceptionally(new RefusedException(reason)));
    }

    private void setPhase(Phase phase, String problem) {
        ClientState before = state;
        String target = configuredAddress();
        ClientState after =
                new ClientState(
                        phase,
                        phase == Phase.CONNECTING ? target : before.address(),
                        phase == before.phase() ? before.sinceMs() : loop.wallMs(),
                        before.connections(),
                        before.lastPauseMs(),
                        problem);
        state = after;
        if (phase != before.phase() || !problem.equals(before.problem())) {
            ClientListener listener = options.listener();
            callbacks.run(() -> listener.onState(after));
        }
    }

    private final class HandoverOwner implements NodeHandover.Owner {
        @Override
        public boolean isSettled() {
            return state.connected()
                    && !paused
                    && listRequests.isEmpty()
                    && registrations.isSettled();
        }

        @Override
        public Transport.Listener adopt(String address, Transport.Stream opened, Welcome welcome) {
            stream = opened;
            generation++;
            lastReceivedNanos = loop.nanoTime();
            onWelcome(address, welcome);
            ClientState moved = state;
            callbacks.run(() -> options.listener().onState(moved));
            return new StreamListener(generation);
        }
    }

    /// Receives the events of one connection attempt, and ignores them once a newer attempt has
    /// started.
    private final class StreamListener implements Transport.Listener {
        private final int streamGeneration;

        StreamListener(int streamGeneration) {
            this.streamGeneration = streamGeneration;
        }

        @Override
        public void received(ServerFrame frame) {
            if (streamGeneration == generation) {
                Link.this.onFrame(frame);
            }
        }

        @Override
        public void ended(boolean rejected, String reason) {
            // Closing the client starts a generation without a stream.
            if (shutdownFuture != null && streamGeneration == generation - 1) {
                finishShutdown();
            } else if (streamGeneration == generation) {
                onConnectionLost(rejected, reason);
            }
        }
    }
}
