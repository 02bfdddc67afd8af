package io.mainstay.head.nacos.naming;

import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.session.ChangeOutcomeCombiner;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Registers the instances that no connection owns: persistent ones, and those with HTTP heartbeats.
record UnconnectedInstances(ServiceRegistry registry, NacosServiceCatalog catalog) {

    void register(
            NacosCall call,
            NacosServiceName service,
            NacosInstance instance,
            LeaseTerms lease,
            ClientOrigin origin,
            Runnable done) {
        InstanceRegistration registration =
                NacosInstanceMapper.toRegistration(
                        service,
                        instance,
                        NacosInstanceMapper.UNCONNECTED_HOLDER,
                        lease,
                        new NacosInstanceMapper.Source(
                                origin.address(),
                                !call.principal().name().isEmpty()
                                        && call.principal().networkClient() == null));
        // If the instance cannot be loaded, the registration fails too, or is provisional.
        registry.load(
                ReadScope.of(registration.key()),
                _ ->
                        call.execute(
                                () -> {
                                    catalog.requireSameKind(registration);
                                    registry.register(
                                            registration,
                                            origin,
                                            NamingCalls.afterChange(call, done));
                                }));
    }

    /// Removes an instance. As in Nacos, the cluster need not match. Succeeds without effect for
    /// one of the other kind, or of a connection.
    void deregister(
            NacosCall call,
            NacosServiceName service,
            NacosInstanceAddress address,
            boolean isPersistent,
            Runnable done) {
        catalog.whenCurrent(
                call,
                address.keyIn(service),
                true,
                () -> {
                    List<InstanceKey> keys =
                            find(service, address, false, isPersistent)
                                    .map(RegisteredInstance::key)
                                    .toList();
                    ChangeOutcomeCombiner.forEach(
                            keys, registry::cancel, NamingCalls.afterChange(call, done));
                });
    }

    /// Returns the instance if its lease was renewed.
    ///
    /// @param hasCluster whether the heartbeat names a cluster; if not, any cluster matches
    Optional<RegisteredInstance> renew(
            NacosServiceName service,
            NacosInstanceAddress address,
            boolean hasCluster,
            ClientOrigin origin) {
        return find(service, address, hasCluster, false)
                .findFirst()
                .filter(
                        instance ->
                                registry.renew(instance.key(), 0, origin) == RenewOutcome.RENEWED);
    }

    /// Returns the instance in the address's cluster, or else, unless `isExact`, those in others.
    private Stream<RegisteredInstance> find(
            NacosServiceName service,
            NacosInstanceAddress address,
            boolean isExact,
            boolean isPersistent) {
        Optional<RegisteredInstance> exact = registry.instance(address.keyIn(service));
        return (isExact || exact.isPresent() ? exact.stream() : catalog.instances(service))
                .filter(
                        instance ->
                                isUnconnected(instance, isPersistent)
                                        && instance.ip().equals(address.ip())
                                        && instance.port().number() == address.port());
    }

    private static boolean isUnconnected(RegisteredInstance instance, boolean isPersistent) {
        return instance.holder().equals(NacosInstanceMapper.UNCONNECTED_HOLDER)
                && instance.lease().isPersistent() == isPersistent;
    }
}
