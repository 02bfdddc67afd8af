package io.mainstay.registry.session;

import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Secrets;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.shard.InstanceSequencer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Manages the registry sessions of this node. Thread-safe. Owns no thread: [#tick] ends the
/// sessions whose client did not reconnect.
public final class RegistrySessionManager {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrySessionManager.class);

    /// The number of random bytes in a session id and in a secret.
    private static final int SECRET_BYTES = 18;

    private final ServiceRegistry registry;
    private final Evictor evictor;
    private final InstanceSequencer sequencer = new InstanceSequencer();
    private final Clock clock;
    private final int maxSessions;
    private final ConcurrentHashMap<String, RegistrySession> sessions = new ConcurrentHashMap<>();

    /// Sessions in their grace period. A tick checks only these, because there may be tens of
    /// thousands of others. Modified under the session's lock.
    private final Set<RegistrySession> disconnected = ConcurrentHashMap.newKeySet();

    /// The session that owns each instance, which is the one that registered it last.
    private final ConcurrentHashMap<InstanceKey, RegistrySession> holders =
            new ConcurrentHashMap<>();

    /// Evicts an instance of the session `ended`, unless its lease has another holder by now, or it
    /// registered again after the given registration.
    @FunctionalInterface
    public interface Evictor {
        void evict(InstanceKey key, long registration, LeaseHolder ended);
    }

    /// @param maxSessions further sessions are rejected
    public RegistrySessionManager(
            ServiceRegistry registry, Evictor evictor, Clock clock, int maxSessions) {
        this.registry = registry;
        this.evictor = evictor;
        this.clock = clock;
        this.maxSessions = maxSessions;
    }

    /// Opens a session. Returns `null` if the session limit is reached.
    ///
    /// @param clientId the id that the client chose for its process
    /// @param owner the authenticated user; empty if there are no users
    public @Nullable RegistrySession open(
            String clientId,
            String namespace,
            String owner,
            RegistrySessionTerms terms,
            RegistrySessionConnection connection) {
        if (sessions.size() >= maxSessions) {
            return null;
        }
        String id = Secrets.text(SECRET_BYTES);
        RegistrySession session =
                new RegistrySession(
                        this,
                        new LeaseHolder(LeaseHolder.NONE.node(), id),
                        Secrets.text(SECRET_BYTES),
                        clientId,
                        namespace,
                        owner,
                        terms,
                        connection);
        sessions.put(id, session);
        return session;
    }

    /// Resumes the session of a client that reconnected, replacing its broken connection.
    public Optional<RegistrySession> resume(
            String id,
            String secret,
            String owner,
            String namespace,
            RegistrySessionConnection connection) {
        return Optional.ofNullable(sessions.get(id))
                .filter(
                        session ->
                                session.matchesSecret(secret)
                                        && session.owner().equals(owner)
                                        && session.namespace().equals(namespace)
                                        && session.resume(connection));
    }

    /// Ends the sessions whose grace period has expired.
    public void tick() {
        long now = clock.nanoTime();
        for (RegistrySession session : disconnected) {
            if (session.endIfGraceExpired(now)) {
                LOG.info(
                        "Client {} did not reconnect within its grace period; evicting its instances",
                        session.clientId());
            }
        }
    }

    /// Returns the number of sessions, including those in their grace period.
    public int count() {
        return sessions.size();
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void onDisconnected(RegistrySession session) {
        disconnected.add(session);
    }

    void onResumed(RegistrySession session) {
        disconnected.remove(session);
    }

    /// Removes an ended session and evicts its instances.
    ///
    /// @param existing the instances that the session held when it ended
    void onEnded(RegistrySession session, List<InstanceKey> existing) {
        disconnected.remove(session);
        sessions.remove(session.id());
        for (InstanceKey key : existing) {
            if (holders.remove(key, session)) {
                registry.instance(key)
                        .filter(instance -> instance.holder().equals(session.clientId()))
                        .ifPresent(
                                instance ->
                                        evictor.evict(
                                                key, instance.registration(), session.holder()));
            }
        }
    }

    /// Returns whether a session of this node renews the instance.
    public boolean isHeld(InstanceKey key) {
        return holders.containsKey(key);
    }

    boolean isHeldBy(InstanceKey key, RegistrySession session) {
        return holders.get(key) == session;
    }

    boolean isPersistent(InstanceKey key) {
        return registry.instance(key)
                .filter(instance -> instance.lease().isPersistent())
                .isPresent();
    }

    /// Returns whether the registry awaits a status that this registration would give it.
    boolean isAwaitingStatus(InstanceRegistration registration) {
        return registry.instance(registration.key())
                .filter(
                        instance ->
                                instance.isAwaitingStatus()
                                        && instance.declared() != registration.declared()
                                        && instance.holder().equals(registration.holder()))
                .isPresent();
    }

    void assign(InstanceKey key, RegistrySession session) {
        holders.put(key, session);
    }

    void unassign(InstanceKey key, RegistrySession session) {
        holders.remove(key, session);
    }

    /// Renews a lease. Returns false if it no longer exists.
    boolean renew(InstanceKey key, ClientOrigin origin) {
        return registry.renew(key, 0, origin) == RenewOutcome.RENEWED;
    }

    Optional<RegisteredInstance> findUnchanged(InstanceRegistration registration) {
        return registry.instance(registration.key()).filter(registration::matches);
    }

    /// @param mayAdopt whether an identical instance makes the registration unnecessary
    void register(
            InstanceRegistration registration,
            ClientOrigin origin,
            boolean mayAdopt,
            Consumer<Result<Long>> done) {
        whenKnown(registration.key(), () -> registerKnown(registration, origin, mayAdopt, done));
    }

    /// Runs the changes of an instance in order, once this node has its state. After a failure to load
    /// it, the change reports the error.
    private void whenKnown(InstanceKey key, Runnable change) {
        if (!registry.isSharded()) {
            change.run();
            return;
        }
        sequencer.run(
                key,
                ended ->
                        registry.load(
                                ReadScope.of(key),
                                _ -> {
                                    try {
                                        change.run();
                                    } finally {
                                        ended.run();
                                    }
                                }));
    }

    private void registerKnown(
            InstanceRegistration registration,
            ClientOrigin origin,
            boolean mayAdopt,
            Consumer<Result<Long>> done) {
        RegisteredInstance existing = registry.instance(registration.key()).orElse(null);
        if (existing == null) {
            registry.register(registration, origin, done);
        } else if (mayAdopt
                && registration.matches(existing)
                && !needsOwnerStamp(existing, registration)
                && renew(registration.key(), origin)) {
            done.accept(new Result.Applied<>(existing.revision()));
        } else {
            registry.register(
                    isBehindOtherClient(existing, registration)
                            ? registration.withoutOwnerStamp()
                            : registration,
                    origin,
                    done);
        }
    }

    /// A change between the two timestamps may still be buffered at a stalled node.
    private static boolean needsOwnerStamp(
            RegisteredInstance existing, InstanceRegistration registration) {
        return existing.ownerStampMs() < registration.ownerStampMs();
    }

    /// Timestamps order the changes of one client. Another client's clock must not prevent a takeover.
    private static boolean isBehindOtherClient(
            RegisteredInstance existing, InstanceRegistration registration) {
        return !existing.holder().equals(registration.holder())
                && existing.ownerStampMs() > registration.ownerStampMs();
    }

    void cancel(InstanceKey key, String holder, long stampMs, Consumer<Result<Long>> done) {
        whenKnown(key, () -> registry.cancelAsOf(key, holder, stampMs, done));
    }
}
