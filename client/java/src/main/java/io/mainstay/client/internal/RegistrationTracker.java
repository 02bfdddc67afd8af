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

/// What this process wants registered, and how far the node is with it.
///
/// The wish is kept until it is cancelled; what the node has of it is forgotten with the session. What cannot be taken is not sent again before
/// it changes; what failed for a while is.
final class RegistrationTracker {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationTracker.class);

    private static final long RETRY_MS = 1_000;

    /// A limit may be no more when others have gone.
    private static final long LIMIT_RETRY_MS = 30_000;

    /// What a node reads as one frame.
    private static final int MAX_FRAME_BYTES = 512 << 10;

    private static final String CLOSED = "The client is closed.";

    private final Loop loop;
    private final Consumer<ClientFrame> sender;
    private final Map<Key, TrackedRegistration> registrations = new HashMap<>();
    private final Map<Long, TrackedRegistration> inFlight = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> drains = new HashMap<>();
    private long lastRequestId;
    private boolean connected;
    private volatile boolean closed;

    record Key(String service, String instanceId) {}

    /// @param sender of frames; drops them while there is no connection
    RegistrationTracker(Loop loop, Consumer<ClientFrame> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    /// Any thread.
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
                    TrackedRegistration previous = registrations.put(registration.key, registration);
                    if (previous != null) {
                        previous.onReplaced();
                    }
                    registration.sendRequest();
                });
        return registration;
    }

    /// @param resumed the node still has what it acknowledged in this session
    void onConnected(boolean resumed) {
        connected = true;
        inFlight.clear();
        for (TrackedRegistration registration : List.copyOf(registrations.values())) {
            if (!resumed || !registration.settled) {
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
                                new RefusedException("The connection was lost before the node responded.")));
    }

    /// Nobody waits for what will not be said any more.
    void close() {
        closed = true;
        onDisconnected();
        List<TrackedRegistration> remaining = List.copyOf(registrations.values());
        registrations.clear();
        remaining.forEach(registration -> registration.reject(CLOSED));
    }

    boolean isEmpty() {
        return registrations.isEmpty();
    }

    /// Takes everything out of traffic until the connection ends.
    void drain(CompletableFuture<Void> done) {
        if (!connected) {
            done.completeExceptionally(new RefusedException("No node is connected."));
            return;
        }
        registrations.values().forEach(registration -> registration.drained = true);
        long requestId = ++lastRequestId;
        drains.put(requestId, done);
        sender.accept(
                ClientFrame.newBuilder()
                        .setDrain(Drain.newBuilder().setRequestId(requestId))
                        .build());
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

    /// One instance: wanted as `instance`, or wanted to be gone.
    private final class TrackedRegistration implements Registration {
        private final Key key;

        // What callers want, at once; changed under the lock of this.
        private volatile Instance instance;
        private volatile CompletableFuture<Void> acknowledged = new CompletableFuture<>();

        // What the loop has taken of it.
        private Instance desired;
        private CompletableFuture<Void> promise = acknowledged;
        private volatile boolean settled;
        private volatile boolean rejected;
        private volatile boolean cancelled;

        /// Out of traffic until it is changed, also on another stream.
        private boolean drained;

        private long requestId;

        TrackedRegistration(Instance instance) {
            this.instance = instance;
            this.desired = instance;
            this.key = new Key(instance.service(), instance.instanceId());
        }

        /// Asks for what is wanted now.
        void sendRequest() {
            settled = false;
            if (!connected) {
                return;
            }
            requestId = ++lastRequestId;
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            if (cancelled) {
                frame.setCancel(
                        Cancel.newBuilder()
                                .setRequestId(requestId)
                                .setService(ProtoConverter.service(key.service()))
                                .setInstanceId(key.instanceId()));
            } else {
                frame.setRegister(
                        Register.newBuilder()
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
                // The node would end the stream, and all other registrations with it.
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
        }

        /// Asks once more if nothing else was asked meanwhile.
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

        /// Callers see the change at once, so that the next one builds on it. Guarded by this.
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
                        // Who waits for the wish that this one replaces is answered by this one.
                        done.whenComplete(
                                (ok, e) -> {
                                    if (e == null) {
                                        previous.complete(null);
                                    } else {
                                        previous.completeExceptionally(e);
                                    }
                                });
                        drained = false;
                        change.run();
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
                        desired = other;
                    });
        }

        @Override
        public CompletableFuture<Void> acknowledged() {
            return acknowledged.copy();
        }

        @Override
        public boolean registered() {
            return settled && !cancelled && !rejected && acknowledged.isDone();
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

    /// What is wanted now, for tests and people.
    List<Instance> desiredInstances() {
        List<Instance> all = new ArrayList<>();
        registrations.values().stream().filter(registration -> !registration.cancelled).forEach(w -> all.add(w.desired));
        return all;
    }
}
