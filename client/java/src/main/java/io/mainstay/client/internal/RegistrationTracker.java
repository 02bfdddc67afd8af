package io.mainstay.client.internal;

import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.RefusedException;
import io.mainstay.client.Registration;
import io.mainstay.registry.v1.Cancel;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Drain;
import io.mainstay.registry.v1.Lost;
import io.mainstay.registry.v1.Register;
import io.mainstay.registry.v1.Result;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Tracks the service instances that this process wants registered, and reconciles them with the
/// node.
///
/// The desired state is kept until it is cancelled; the node's acknowledgments are valid only
/// within one session. An invalid registration is not resent until it changes. Transient failures
/// are retried.
final class RegistrationTracker {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationTracker.class);

    private static final long RETRY_MS = 1_000;

    /// A limit may no longer be exceeded once other instances have deregistered.
    private static final long LIMIT_RETRY_MS = 30_000;

    /// The largest frame that a node accepts.
    private static final int MAX_FRAME_BYTES = 512 << 10;

    private static final String CLOSED = "The client is closed.";

    private final Loop loop;
    private final Consumer<ClientFrame> sender;
    private final Map<Key, TrackedRegistration> registrations = new HashMap<>();
    private final Map<Long, TrackedRegistration> inFlight = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> drains = new HashMap<>();
    private long lastRequestId;
    private long lastChangeMs;
    private boolean connected;
    private volatile boolean closed;

    record Key(String service, String instanceId) {}

    /// @param sender sends frames; drops them while disconnected
    RegistrationTracker(Loop loop, Consumer<ClientFrame> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    /// Can be called from any thread.
    Registration register(Instance instance) {
        TrackedRegistration registration = new TrackedRegistration(instance);
        if (closed) {
            registration.reject(CLOSED);
        }
        loop.execute(
                () -> {
                    if (closed) {
                        return;
                    }
                    TrackedRegistration previous =
                            registrations.put(registration.key, registration);
                    if (previous != null) {
                        previous.onReplaced();
                    }
                    registration.sendRequest();
                });
        return registration;
    }

    /// @param resumed whether the session was resumed, so the node still has the acknowledged
    ///     registrations
    void onConnected(boolean resumed) {
        boolean isMove = connected;
        connected = true;
        inFlight.clear();
        for (TrackedRegistration registration : List.copyOf(registrations.values())) {
            if (!resumed || !registration.settled) {
                registration.isMoving = isMove;
                registration.sendRequest();
            }
        }
    }

    void onDisconnected() {
        connected = false;
        inFlight.clear();
        List<CompletableFuture<Void>> waiting = List.copyOf(drains.values());
        drains.clear();
        waiting.forEach(
                drain ->
                        drain.completeExceptionally(
                                new RefusedException(
                                        "The connection was lost before the node responded.")));
    }

    /// Fails all pending futures, because no more responses will arrive.
    void close() {
        closed = true;
        onDisconnected();
        List<TrackedRegistration> remaining = List.copyOf(registrations.values());
        registrations.clear();
        remaining.forEach(registration -> registration.reject(CLOSED));
    }

    /// Returns whether the node has responded to every request, and no instance is drained.
    boolean isSettled() {
        return drains.isEmpty()
                && registrations.values().stream().allMatch(each -> each.settled && !each.drained);
    }

    boolean isEmpty() {
        return registrations.isEmpty();
    }

    /// Removes all instances from traffic until the connection closes.
    void drain(CompletableFuture<Void> done) {
        if (!connected) {
            done.completeExceptionally(new RefusedException("No node is connected."));
            return;
        }
        long drainedAtMs = nextChangeMs();
        for (TrackedRegistration registration : registrations.values()) {
            registration.drained = true;
            registration.changedAtMs = drainedAtMs;
        }
        long requestId = ++lastRequestId;
        drains.put(requestId, done);
        sender.accept(
                ClientFrame.newBuilder()
                        .setDrain(
                                Drain.newBuilder()
                                        .setRequestId(requestId)
                                        .setChangedAtMs(drainedAtMs))
                        .build());
    }

    private long nextChangeMs() {
        lastChangeMs = Math.max(lastChangeMs + 1, loop.wallMs());
        return lastChangeMs;
    }

    void onResult(Result result) {
        CompletableFuture<Void> drained = drains.remove(result.getRequestId());
        if (drained != null) {
            drained.complete(null);
            return;
        }
        TrackedRegistration registration = inFlight.remove(result.getRequestId());
        if (registration != null && registration.requestId == result.getRequestId()) {
            registration.onResponse(result);
        }
    }

    void onLeasesLost(Lost lost) {
        for (Lost.Key key : lost.getInstancesList()) {
            TrackedRegistration registration =
                    registrations.get(
                            new Key(
                                    key.getService().toLowerCase(java.util.Locale.ROOT),
                                    key.getInstanceId()));
            if (registration != null && !registration.cancelled) {
                LOG.info(
                        "Lease of {}/{} expired; registering the instance again",
                        key.getService(),
                        key.getInstanceId());
                registration.sendRequest();
            }
        }
    }

    /// The desired state of one instance: registered as `instance`, or cancelled.
    private final class TrackedRegistration implements Registration {
        private final Key key;

        // The latest state set by a caller, visible immediately. Writes are guarded by this.
        private volatile Instance instance;
        private volatile CompletableFuture<Void> acknowledged = new CompletableFuture<>();

        // The state that the event loop has picked up so far.
        private Instance desired;
        private CompletableFuture<Void> promise = acknowledged;
        private volatile boolean settled;
        private volatile boolean rejected;
        private volatile boolean cancelled;

        /// Still registered through the previous node, while the new one has not responded.
        private volatile boolean isMoving;

        /// Stays out of traffic until the next change, even after a reconnect.
        private boolean drained;

        private long requestId;

        /// The time of the last update, drain or cancel; 0 until it is first sent.
        private long changedAtMs;

        TrackedRegistration(Instance instance) {
            this.instance = instance;
            this.desired = instance;
            this.key = new Key(instance.service(), instance.instanceId());
        }

        /// Sends the current desired state to the node.
        void sendRequest() {
            settled = false;
            if (!connected) {
                return;
            }
            requestId = ++lastRequestId;
            if (changedAtMs == 0) {
                changedAtMs = nextChangeMs();
            }
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            if (cancelled) {
                frame.setCancel(
                        Cancel.newBuilder()
                                .setChangedAtMs(changedAtMs)
                                .setRequestId(requestId)
                                .setService(ProtoConverter.service(key.service()))
                                .setInstanceId(key.instanceId()));
            } else {

                frame.setRegister(
                        Register.newBuilder()
                                .setChangedAtMs(changedAtMs)
                                .setRequestId(requestId)
                                .setInstance(
                                        ProtoConverter.instance(
                                                drained
                                                        ? desired.withStatus(
                                                                InstanceStatus.OUT_OF_SERVICE)
                                                        : desired)));
            }
            ClientFrame request = frame.build();
            if (request.getSerializedSize() > MAX_FRAME_BYTES) {
                // The node would close the stream, which would drop all other registrations too.
                reject(
                        "Registration too large: %d bytes, the node's limit is %d."
                                .formatted(request.getSerializedSize(), MAX_FRAME_BYTES));
                return;
            }
            inFlight.put(requestId, this);
            sender.accept(request);
        }

        void onResponse(Result result) {
            switch (result.getCode()) {
                case DONE, NOT_FOUND -> {
                    rejected = false;
                    settled = true;
                    if (cancelled) {
                        registrations.remove(key, this);
                    }
                    promise.complete(null);
                }
                case INVALID, LIMIT -> {
                    rejected = true;
                    settled = true;
                    LOG.warn(
                            "Registration of {}/{} rejected: {}",
                            key.service(),
                            key.instanceId(),
                            result.getMessage());
                    promise.completeExceptionally(new RefusedException(result.getMessage()));
                    if (result.getCode() == Result.Code.LIMIT) {
                        scheduleRetry(LIMIT_RETRY_MS);
                    }
                }
                case UNAVAILABLE, UNKNOWN, CODE_UNSPECIFIED, UNRECOGNIZED -> {
                    scheduleRetry(RETRY_MS / 2 + (long) (loop.random() * RETRY_MS));
                }
            }
            isMoving = false;
        }

        /// Resends the request after a delay, unless a newer one was sent in the meantime.
        private void scheduleRetry(long inMs) {
            long last = requestId;
            loop.schedule(
                    inMs,
                    () -> {
                        if (requestId == last && registrations.get(key) == this) {
                            sendRequest();
                        }
                    });
        }

        void onReplaced() {
            reject("Replaced by a newer registration of the same instance.");
        }

        void reject(String reason) {
            settled = true;
            rejected = true;
            requestId = 0;
            promise.completeExceptionally(new RefusedException(reason));
        }

        /// Callers see the change immediately, so the next change builds on it. Guarded by this.
        private CompletableFuture<Void> change(Runnable change) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            acknowledged = done;
            if (closed) {
                done.completeExceptionally(new RefusedException(CLOSED));
                return done;
            }
            loop.execute(
                    () -> {
                        if (registrations.get(key) != this) {
                            done.completeExceptionally(
                                    new RefusedException("The registration was cancelled."));
                            return;
                        }
                        CompletableFuture<Void> previous = promise;
                        promise = done;
                        // Callers waiting for the superseded change get the result of this one.
                        done.whenComplete(
                                (ok, e) -> {
                                    if (e == null) {
                                        previous.complete(null);
                                    } else {
                                        previous.completeExceptionally(e);
                                    }
                                });
                        boolean wasCancelled = cancelled;
                        change.run();
                        if (drained || cancelled != wasCancelled) {
                            changedAtMs = 0;
                        }
                        drained = false;
                        sendRequest();
                    });
            return done;
        }

        @Override
        public Instance instance() {
            return instance;
        }

        @Override
        public synchronized CompletableFuture<Void> status(InstanceStatus status) {
            return update(instance.withStatus(status));
        }

        @Override
        public synchronized CompletableFuture<Void> update(Instance other) {
            if (!other.service().equals(key.service())
                    || !other.instanceId().equals(key.instanceId())) {
                throw new IllegalArgumentException(
                        "An update cannot change the service or instance id (%s/%s); register a new instance instead."
                                .formatted(key.service(), key.instanceId()));
            }
            instance = other;
            return change(
                    () -> {
                        cancelled = false;
                        changedAtMs = other.equals(desired) ? changedAtMs : 0;
                        desired = other;
                    });
        }

        @Override
        public CompletableFuture<Void> acknowledged() {
            return acknowledged.copy();
        }

        @Override
        public boolean registered() {
            return (settled || isMoving) && !cancelled && !rejected && acknowledged.isDone();
        }

        @Override
        public synchronized CompletableFuture<Void> cancel() {
            return change(() -> cancelled = true);
        }

        @Override
        public void close() {
            cancel();
        }
    }

    /// Returns the desired instances, for tests and debugging.
    List<Instance> desiredInstances() {
        List<Instance> all = new ArrayList<>();
        registrations.values().stream()
                .filter(registration -> !registration.cancelled)
                .forEach(w -> all.add(w.desired));
        return all;
    }
}
