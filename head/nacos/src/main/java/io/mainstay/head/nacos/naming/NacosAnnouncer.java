package io.mainstay.head.nacos.naming;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.head.nacos.transport.NacosNamespaceIds;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.session.SelfRegistration;

import java.util.TreeMap;

/// Keeps an address of this node registered, in the namespace that its Nacos id currently means.
final class NacosAnnouncer implements AddressAnnouncer {
    private final NodeServices services;
    private final String namespaceId;
    private final String service;
    private final NacosInstance instance;

    // Guarded by this.
    private String namespace;
    private SelfRegistration registration;

    NacosAnnouncer(
            NodeServices services,
            String namespaceId,
            String service,
            NacosInstanceAddress address) {
        this.services = services;
        this.namespaceId = namespaceId;
        this.service = service;
        this.instance = new NacosInstance(address, "", 1, true, true, true, new TreeMap<>());
        this.namespace = currentNamespace();
        this.registration = newRegistration();
    }

    private String currentNamespace() {
        return NacosNamespaceIds.namespaceOf(
                namespaceId,
                NamespaceName.DEFAULT,
                services.get(NacosDefaultIdStore.class).nacosDefaultId());
    }

    private SelfRegistration newRegistration() {
        return new SelfRegistration(
                services.get(ServiceRegistry.class),
                NacosInstanceMapper.toRegistration(
                        NacosServiceName.of(namespace, "", service),
                        instance,
                        NacosInstanceMapper.NODE_HOLDER,
                        SelfRegistration.LEASE,
                        NacosInstanceMapper.Source.NONE));
    }

    @Override
    public synchronized void tick() {
        if (!currentNamespace().equals(namespace)) {
            registration.close();
            namespace = currentNamespace();
            registration = newRegistration();
        }
        registration.tick();
    }

    @Override
    public synchronized void close() {
        registration.close();
    }
}
