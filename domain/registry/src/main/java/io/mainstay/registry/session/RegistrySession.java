package io.mainstay.registry.session;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseHolder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The registry session of one streaming client process. Calls come from its connection, in order;
/// callbacks run on any thread.
public final class RegistrySession {

    /// While changes are pending, frames renew at most this often. A burst would take quadratic time.
    private static final long BURST_RENEWAL_NANOS = 50_000_000;

    private final RegistrySessionManager manager;
    private final LeaseHolder holder;
    private final String secret;
    private final String clientId;
    private final String namespace;
    private final String owner;
    private final RegistrySessionTerms terms;

    /// The registrations that the client has requested, by key. Guarded by this.
    private final Map<InstanceKey, InstanceRegistration> desired = new LinkedHashMap<>();

    /// The number of pending changes by key. Such an instance may have no lease yet, so it is not
    /// reported as lost. Guarded by this.
    private final Map<InstanceKey, Integer> pending = new HashMap<>();

    // Guarded by this.
    private @Nullable RegistrySessionConnection connection;
    private long closedAt;
    private long renewedAt;
    private boolean draining;
    private boolean ended;

    RegistrySession(
            RegistrySessionManager manager,
            LeaseHolder holder,
            String secret,
            String clientId,
            String namespace,
            String owner,
            RegistrySessionTerms terms,
            RegistrySessionConnection connection) {
        this.manager = manager;
        this.holder = holder;
        this.secret = secret;
        this.clientId = clientId;
        this.namespace = namespace;
        this.owner = owner;
        this.terms = terms;
        this.renewedAt = manager.nanoTime() - BURST_RENEWAL_NANOS;
        this.connection = connection;
    }

    public String id() {
        return holder.session();
    }

    /// Returns this session as a lease holder.
    LeaseHolder holder() {
        return holder;
    }

    /// Returns the secret that the client must present to resume this session.
    public String secret() {
        return secret;
    }

    /// Returns the id of the client process, which stays the same across its sessions.
    public String clientId() {
        return clientId;
    }

    public String namespace() {
        return namespace;
    }

    /// Returns the user that opened the session; empty if there are no users.
    public String owner() {
        return owner;
    }

    public RegistrySessionTerms terms() {
        return terms;
    }

    /// Renews all instances of the session; called for every frame of any type. Returns the
    /// instances whose lease no longer exists, which the client must register again. Restores the
    /// client's status on those whose override was cleared.
    public List<InstanceKey> renew() {
        List<InstanceKey> lost = List.of();
        List<InstanceRegistration> awaitingStatus = new ArrayList<>();
        synchronized (this) {
            long now = manager.nanoTime();
            if (pending.size() > 1 && now - renewedAt < BURST_RENEWAL_NANOS) {
                return lost;
            }
            renewedAt = now;
            ClientOrigin from = origin();
            for (InstanceKey key : desired.keySet()) {
                if (manager.isHeldBy(key, this)
                        && !manager.renew(key, from)
                        && !pending.containsKey(key)) {
                    lost = lost.isEmpty() ? new ArrayList<>() : lost;
                    lost.add(key);
                }
            }
            lost.forEach(desired::remove);
            desired.forEach(
                    (key, registration) -> {
                        if (manager.isAwaitingStatus(registration)
                                && manager.isHeldBy(key, this)
                                && !pending.containsKey(key)) {
                            awaitingStatus.add(registration);
                        }
                    });
        }
        lost.forEach(key -> manager.unassign(key, this));
        // The next renewal retries a failure.
        awaitingStatus.forEach(registration -> register(registration, _ -> {}));
        return lost;
    }

    /// Registers or updates an instance. An identical instance of the same client is adopted
    /// without a change.
    ///
    /// @param registration must have this session's client as its holder, and the session's lease
    ///     terms
    public void register(InstanceRegistration registration, Consumer<Result<Long>> done) {
        InstanceKey key = registration.key();
        InstanceRegistration previous;
        boolean mayAdopt;
        synchronized (this) {
            if (ended) {
                done.accept(
                        new Result.Rejected<>(Result.Kind.UNAVAILABLE, "The session has ended."));
                return;
            }
            previous = desired.put(key, registration);
            // Behind a pending change, the applied state does not show whether this one is needed.
            mayAdopt = pending.merge(key, 1, Integer::sum) == 1;
            manager.assign(key, this);
        }
        manager.register(
                registration,
                origin(),
                mayAdopt,
                outcome -> {
                    synchronized (this) {
                        removePending(key);
                        if (outcome instanceof Result.Rejected<Long> rejected) {
                            onRejected(registration, previous, rejected);
                        }
                    }
                    done.accept(outcome);
                });
    }

    /// Forgets a rejected registration. An update stays desired if a retry can succeed.
    private synchronized void onRejected(
            InstanceRegistration registration,
            @Nullable InstanceRegistration previous,
            Result.Rejected<Long> rejected) {
        InstanceKey key = registration.key();
        if (previous == null) {
            if (desired.remove(key, registration)) {
                manager.unassign(key, this);
            }
        } else if (rejected.kind() != Result.Kind.UNAVAILABLE) {
            desired.replace(key, registration, previous);
        }
    }

    private synchronized void removePending(InstanceKey key) {
        pending.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }

    private synchronized ClientOrigin origin() {
        RegistrySessionConnection current = connection;
        return (current == null ? ClientOrigin.UNKNOWN : current.origin()).withHolder(holder);
    }

    /// Returns whether the session would have at most `max` instances after registering `key`.
    public synchronized boolean hasRoomFor(InstanceKey key, int max) {
        return desired.size() < max || desired.containsKey(key);
    }

    /// Stops renewing an instance without cancelling it, if another session of this node has
    /// registered it since, or if it is persistent by now. Returns whether it was released.
    public synchronized boolean releaseIfTakenOver(InstanceKey key) {
        boolean isTakenOver =
                (manager.isHeld(key) && !manager.isHeldBy(key, this)) || manager.isPersistent(key);
        if (isTakenOver) {
            manager.unassign(key, this);
            desired.remove(key);
        }
        return isTakenOver;
    }

    /// @param stampMs the client's timestamp of this change; 0 if it has none
    public void cancel(InstanceKey key, long stampMs, Consumer<Result<Long>> done) {
        synchronized (this) {
            desired.remove(key);
            pending.merge(key, 1, Integer::sum);
        }
        manager.unassign(key, this);
        manager.cancel(
                key,
                clientId,
                stampMs,
                outcome -> {
                    removePending(key);
                    done.accept(outcome);
                });
    }

    /// Sets all instances to OUT_OF_SERVICE. When the connection then closes, they are removed
    /// without a grace period.
    ///
    /// @param stampMs the client's timestamp of this change; 0 if it has none
    /// @param done called once, with a failure if any instance could not be updated
    public void drain(long stampMs, Consumer<Result<Long>> done) {
        List<InstanceRegistration> drained = new ArrayList<>();
        boolean mayAdopt;
        synchronized (this) {
            draining = true;
            desired.replaceAll((key, registration) -> registration.drained(stampMs));
            drained.addAll(desired.values());
            mayAdopt = pending.isEmpty();
            desired.keySet().forEach(key -> pending.merge(key, 1, Integer::sum));
        }
        if (drained.isEmpty()) {
            done.accept(new Result.Applied<>(0L));
            return;
        }
        ChangeOutcomeCombiner combiner = new ChangeOutcomeCombiner(drained.size(), done);
        for (InstanceRegistration registration : drained) {
            manager.register(
                    registration,
                    origin(),
                    mayAdopt,
                    outcome -> {
                        removePending(registration.key());
                        combiner.accept(outcome);
                    });
        }
    }

    /// Returns whether registering the instances in another session would change nothing. It would,
    /// for example, undo an operator's change of their metadata.
    public synchronized boolean isMovable() {
        return !ended
                && !draining
                && pending.isEmpty()
                && desired.values().stream()
                        .allMatch(registration -> manager.findUnchanged(registration).isPresent());
    }

    public synchronized int instanceCount() {
        return desired.size();
    }

    /// Ends the session and leaves its instances registered, because another session renews them.
    public void leave() {
        List<InstanceKey> existing;
        synchronized (this) {
            connection = null;
            existing = end();
        }
        existing.forEach(key -> manager.unassign(key, this));
        manager.onEnded(this, List.of());
    }

    /// Handles a closed connection, unless another one has replaced it. Ends the session
    /// immediately if it is draining or has no grace period.
    public void onDisconnected(RegistrySessionConnection closedConnection) {
        List<InstanceKey> existing;
        synchronized (this) {
            if (connection != closedConnection) {
                return;
            }
            connection = null;
            closedAt = manager.nanoTime();
            if (!draining && terms.graceMs() > 0) {
                manager.onDisconnected(this);
                return;
            }
            existing = end();
        }
        manager.onEnded(this, existing);
    }

    /// Attaches the connection of a client that reconnected. Returns false if the session has
    /// already ended.
    boolean resume(RegistrySessionConnection newConnection) {
        RegistrySessionConnection before;
        synchronized (this) {
            if (ended) {
                return false;
            }
            before = connection;
            connection = newConnection;
            manager.onResumed(this);
        }
        if (before != null) {
            before.onReplaced();
        }
        return true;
    }

    boolean matchesSecret(String candidate) {
        return java.security.MessageDigest.isEqual(
                secret.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                candidate.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    /// Ends the session if its grace period has expired, and returns whether it did. A client that
    /// reconnects concurrently finds the session either intact or ended.
    boolean endIfGraceExpired(long nowNanos) {
        List<InstanceKey> existing;
        synchronized (this) {
            if (ended || connection != null || nowNanos - closedAt < terms.graceMs() * 1_000_000L) {
                return false;
            }
            existing = end();
        }
        manager.onEnded(this, existing);
        return true;
    }

    /// Ends the session permanently and returns its instances. The caller must hold this object's
    /// lock.
    private List<InstanceKey> end() {
        ended = true;
        List<InstanceKey> existing = List.copyOf(desired.keySet());
        desired.clear();
        return existing;
    }
}
