package io.mainstay.head.nacos.naming;

import io.mainstay.common.Result;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.session.ChangeOutcomeCombiner;
import io.mainstay.registry.session.RegistrySession;
import io.mainstay.registry.session.RegistrySessionConnection;
import io.mainstay.registry.session.RegistrySessionManager;
import io.mainstay.registry.session.RegistrySessionTerms;
import io.mainstay.registry.shard.InstanceSequencer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The ephemeral instances of one gRPC connection. It has one set per service, which each
/// registration replaces. Confined to the connection's event loop.
final class ConnectionInstances implements RegistrySessionConnection {

    /// An idle client sends a health check every 5 to 10 seconds.
    static final LeaseTerms LEASE = new LeaseTerms(10_000, 20_000);

    private static final int MAX_INSTANCES = 10_000;

    private final NacosConnection connection;
    private final RegistrySessionManager manager;
    private final RegistrySession session;
    private final ServiceRegistry registry;
    private final ClientOrigin origin;
    private final Map<NacosServiceName, ServiceInstances> services = new HashMap<>();
    private final InstanceSequencer sequencer = new InstanceSequencer();
    private int count;

    private static final class ServiceInstances {
        /// The set of the latest request.
        Map<InstanceKey, InstanceRegistration> desired = Map.of();

        /// Also includes earlier instances, until their cancellation succeeds.
        final Set<InstanceKey> registered = new HashSet<>();
    }

    ConnectionInstances(
            NacosConnection connection,
            RegistrySessionManager manager,
            ServiceRegistry registry,
            int graceMs) {
        this.connection = connection;
        this.manager = manager;
        this.registry = registry;
        this.origin = new ClientOrigin(connection.remoteIp());
        // Clients cannot resume a session. With the address as the holder, a client that reconnects
        // adopts its instances without a change.
        RegistrySession opened =
                manager.open(
                        "nacos:" + connection.clientIp(),
                        "",
                        "",
                        new RegistrySessionTerms(LEASE, graceMs),
                        this);
        if (opened == null) {
            throw new NacosException(
                    NacosException.Kind.LIMIT, "Too many clients have instances on this node.");
        }
        this.session = opened;
    }

    InstanceRegistration toRegistration(NacosServiceName service, NacosInstance instance) {
        return NacosInstanceMapper.toRegistration(
                service, instance, session.clientId(), LEASE, NacosInstanceMapper.Source.NONE);
    }

    /// Runs the changes of a service in order, each once this node has its instances, or fails the call.
    void whenKnown(
            NacosCall call, NacosServiceName service, List<ReadScope> scopes, Runnable change) {
        if (!registry.isSharded()) {
            change.run();
            return;
        }
        sequencer.run(
                new InstanceKey(service.namespace(), service.grouped(), ""),
                ended ->
                        ChangeOutcomeCombiner.forEach(
                                scopes,
                                (scope, done) ->
                                        registry.load(
                                                scope, result -> done.accept(result.map(_ -> 0L))),
                                NamingCalls.afterChange(call, change)
                                        .andThen(_ -> connection.execute(ended))));
    }

    /// Registers the new set before it cancels the old one, so that subscribers see no gap.
    void replace(
            NacosCall call,
            NacosServiceName service,
            List<InstanceRegistration> registrations,
            Runnable done) {
        Map<InstanceKey, InstanceRegistration> desired = new LinkedHashMap<>();
        registrations.forEach(registration -> desired.put(registration.key(), registration));
        ServiceInstances instances = track(service, desired.keySet());
        instances.desired = desired;
        ChangeOutcomeCombiner.forEach(
                desired.values(),
                session::register,
                NamingCalls.afterChange(call, () -> cancelObsolete(call, service, done)));
    }

    /// Removes the connection's instances of the service. Also removes `named` if the client
    /// registered it through an earlier connection.
    void deregister(NacosCall call, NacosServiceName service, InstanceKey named, Runnable done) {
        if (!services.containsKey(service)
                && registry.instance(named)
                        .filter(instance -> instance.holder().equals(session.clientId()))
                        .isPresent()) {
            track(service, Set.of(named));
        }
        replace(call, service, List.of(), done);
    }

    private ServiceInstances track(NacosServiceName service, Set<InstanceKey> keys) {
        ServiceInstances instances = services.getOrDefault(service, new ServiceInstances());
        int added = (int) keys.stream().filter(key -> !instances.registered.contains(key)).count();
        if (count + added > MAX_INSTANCES) {
            throw new NacosException(
                    NacosException.Kind.LIMIT,
                    "A connection may register at most %d instances.".formatted(MAX_INSTANCES));
        }
        count += added;
        instances.registered.addAll(keys);
        services.put(service, instances);
        return instances;
    }

    private void cancelObsolete(NacosCall call, NacosServiceName service, Runnable done) {
        ServiceInstances instances = services.get(service);
        // After a disconnect, the client may have registered the same instances elsewhere.
        if (instances == null || !connection.isOpen()) {
            done.run();
            return;
        }
        Map<InstanceKey, InstanceRegistration> desired = instances.desired;
        List<InstanceKey> obsolete =
                instances.registered.stream().filter(key -> !desired.containsKey(key)).toList();
        Runnable forget =
                () -> {
                    // Otherwise a later request cleans up.
                    if (instances.desired == desired) {
                        obsolete.forEach(key -> count -= instances.registered.remove(key) ? 1 : 0);
                        if (instances.registered.isEmpty()) {
                            services.remove(service, instances);
                        }
                    }
                    done.run();
                };
        if (obsolete.isEmpty()) {
            forget.run();
        } else {
            ChangeOutcomeCombiner.forEach(
                    obsolete, this::cancel, NamingCalls.afterChange(call, forget));
        }
    }

    private void cancel(InstanceKey key, Consumer<Result<Long>> done) {
        if (session.releaseIfTakenOver(key)) {
            done.accept(ServiceRegistry.NOT_FOUND);
        } else {
            session.cancel(key, 0, done);
        }
    }

    /// Renews the leases, and registers evicted instances again: the protocol cannot ask the client to.
    void renew() {
        session.renew();
        for (ServiceInstances instances : services.values()) {
            for (InstanceRegistration registration : instances.desired.values()) {
                if (!manager.isHeld(registration.key())) {
                    // The next renewal retries a failure.
                    session.register(registration, _ -> {});
                }
            }
        }
    }

    /// @param isClientGone whether to evict after the grace period, instead of leaving it to the leases
    void close(boolean isClientGone) {
        if (isClientGone) {
            session.onDisconnected(this);
        } else {
            session.leave();
        }
    }

    @Override
    public ClientOrigin origin() {
        return origin;
    }

    @Override
    public void onReplaced() {
        // Sessions are never resumed.
    }
}
