package io.mainstay.head.eureka;

import io.mainstay.access.api.AuthPort;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceRegistry;

import java.io.IOException;
import java.util.List;

/// Adds the Eureka listener and the bridge to existing Eureka servers to a node.
public final class EurekaHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort("eureka", 8761, "Eureka's REST protocol", Encryption.WITH_CERTIFICATE);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "a Eureka server";
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.WHILE_CLOSED;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.LIST,
                        "eureka.peers",
                        "",
                        "Service URLs of Eureka servers to exchange instances with during a migration, such as http://user:password@host:8761/eureka/."));
    }

    /// Replaces the registry service with a replicating wrapper, so that changes made through any
    /// head reach the peers.
    @Override
    public void prepare(HeadContext context) throws IOException {
        EurekaPeerBridge peers;
        try {
            peers =
                    EurekaPeerBridge.start(
                            context.settings().list("eureka.peers"),
                            context.services().get(ServiceRegistry.class),
                            InstanceKey.DEFAULT_NAMESPACE,
                            context.platform(),
                            context.services()
                                    .get(FeatureEventLoops.class)
                                    .of(FeatureEventLoops.Feature.EUREKA));
        } catch (IllegalArgumentException invalid) {
            throw new IOException(String.valueOf(invalid.getMessage()), invalid);
        }
        context.resources().accept(peers);
        InstanceAnnouncer.offer(context.services());
        context.services().register(EurekaPeerBridge.class, peers);
        context.services().register(ServiceRegistry.class, peers.outbound());
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        NodeStatus node = context.services().get(NodeStatus.class);
        return EurekaHead.start(
                new EurekaHeadConfig(
                        WebServerConfig.of(context, PORT),
                        context.address("http"),
                        () -> node.outage() == NodeOutage.NO_MAJORITY),
                context.services().get(EurekaPeerBridge.class),
                PortAuthenticator.of(context, AuthPort.EUREKA),
                context.platform(),
                context.services()
                        .get(FeatureEventLoops.class)
                        .of(FeatureEventLoops.Feature.EUREKA));
    }
}
