package io.mainstay.registry.session;

import io.mainstay.registry.api.ChangeOutcome;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceRegistration;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One client process. Calls come from its connection, in order; answers on any thread.
public final class RegistrySession {

    private final RegistrySessionManager manager;
    private final LeaseHolder holder;
    private final String secret;
    private final String clientId;
    private final String namespace;
    private final String owner;
    private final RegistrySessionTerms terms;

    /// What the client wants registered, by key. Guarded by this.
    private final Map<InstanceKey, InstanceRegistration> desired = new TreeMap<>();

    /// Of them, registrations that are not answered: they have no lease yet, and nothing is lost. Guarded by this.
    private final Map<InstanceKey, InstanceRegistration> pending = new HashMap<>();

    // Guarded by this.
    private @Nullable RegistrySessionConnection connection;
    private long closedAt;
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
        this.connection = connection;
    }

    public String id() {
        return holder.session();
    }

    /// As leases name it.
    LeaseHolder holder() {
        return holder;
    }

    /// Lets the client, and nobody else, come back to this session.
    public String secret() {
        return secret;
    }

    /// Who beats: the same for a process as long as it lives, also over several sessions.
    public String clientId() {
        return clientId;
    }

    public String namespace() {
        return namespace;
    }

    /// The user whose credentials opened it; empty without users.
    public String owner() {
        return owner;
    }

    public RegistrySessionTerms terms() {
        return terms;
    }

    /// A frame came, whatever it says: every instance of the session is renewed. Returns the instances whose lease is no more: the
    /// client registers them again.
    public List<InstanceKey> renew() {
        List<InstanceKey> lost = List.of();
        synchronized (this) {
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
        }
        lost.forEach(key -> manager.unassign(key, this));
        return lost;
    }

    /// Registers or updates. What is there already, equal and of the same client, is taken over without a change.
    ///
    /// @param registration its holder is this session's client, its lease the session's
    public void register(InstanceRegistration registration, Consumer<ChangeOutcome> done) {
        InstanceKey key = registration.key();
        boolean first;
        synchronized (this) {
            if (ended) {
                done.accept(
                        new ChangeOutcome.Rejected(
                                ChangeOutcome.Reason.UNAVAILABLE, "The session has ended."));
                return;
            }
            first = desired.put(key, registration) == null;
            pending.put(key, registration);
            manager.assign(key, this);
        }
        manager.register(
                registration,
                origin(),
                outcome -> {
                    synchronized (this) {
                        pending.remove(key, registration);
                        if (first
                                && outcome instanceof ChangeOutcome.Rejected
                                && desired.remove(key, registration)) {
                            manager.unassign(key, this);
                        }
                    }
                    done.accept(outcome);
                });
    }

    private synchronized ClientOrigin origin() {
        RegistrySessionConnection current = connection;
        return (current == null ? ClientOrigin.UNKNOWN : current.origin()).withHolder(holder);
    }

    /// Whether one more registration of `key` leaves the session with at most `max` instances.
    public synchronized boolean hasRoomFor(InstanceKey key, int max) {
        return desired.size() < max || desired.containsKey(key);
    }

    public void cancel(InstanceKey key, Consumer<ChangeOutcome> done) {
        synchronized (this) {
            desired.remove(key);
        }
        manager.unassign(key, this);
        manager.cancel(key, done);
    }

    /// Takes all instances out of traffic; the end of the connection then cancels them without a grace.
    ///
    /// @param done told once, when all are out of traffic or one of them could not be taken out
    public void drain(Consumer<ChangeOutcome> done) {
        List<InstanceRegistration> drained = new ArrayList<>();
        synchronized (this) {
            draining = true;
            desired.replaceAll(
                    (key, registration) ->
                            registration.withDeclared(ServiceInstanceStatus.OUT_OF_SERVICE));
            drained.addAll(desired.values());
        }
        if (drained.isEmpty()) {
            done.accept(new ChangeOutcome.Done(0));
            return;
        }
        ChangeOutcomeCombiner combiner = new ChangeOutcomeCombiner(drained.size(), done);
        drained.forEach(registration -> manager.register(registration, origin(), combiner));
    }

    /// The connection is gone; nothing happens if another one has taken its place. Without a grace, or draining, this is the end.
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

    /// The client is back; returns false if the session has ended meanwhile.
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

    /// Ends it if the grace of a broken connection is over; a client that comes back at the same time finds it either as it was or ended.
    /// Returns whether it has ended now.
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

    /// Ends it for good and returns what it held. Guarded by this.
    private List<InstanceKey> end() {
        ended = true;
        List<InstanceKey> existing = List.copyOf(desired.keySet());
        desired.clear();
        return existing;
    }

    /// Whether `existing` is what `desired` asks for, so that nobody needs to be told of a
    /// registration.
    static boolean isUnchanged(RegisteredInstance existing, InstanceRegistration desired) {
        return existing.holder().equals(desired.holder())
                && existing.host().equals(desired.host())
                && existing.ip().equals(desired.ip())
                && existing.port().equals(desired.port())
                && existing.securePort().equals(desired.securePort())
                && existing.vip().equals(desired.vip())
                && existing.secureVip().equals(desired.secureVip())
                && existing.zone().equals(desired.zone())
                && existing.ownerWeight() == desired.weight()
                && existing.labels().equals(desired.labels())
                && existing.metadata().equals(desired.metadata())
                && ownerAttributes(existing).equals(desired.attributes())
                && existing.declared() == desired.declared()
                && existing.lease().equals(desired.lease());
    }

    /// Without what an operator's weight adds.
    private static Map<String, String> ownerAttributes(RegisteredInstance existing) {
        if (!existing.isWeightOverridden()) {
            return existing.attributes();
        }
        Map<String, String> attributes = new HashMap<>(existing.attributes());
        attributes.remove(RegisteredInstance.OWNER_WEIGHT_ATTRIBUTE);
        return attributes;
    }
}
