package io.mainstay.head.grpc;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.registry.session.RegistrySessionManager;

import java.io.IOException;
import java.util.List;

/// Plugs the service registry's gRPC streaming protocol into the node.
public final class GrpcHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort("grpc", 8701, "the streaming client", Encryption.WITH_CERTIFICATE);

    /// Serves TLS while `tls.allow-plaintext` keeps the main port in plaintext.
    private static final HeadPort TLS =
            new HeadPort(
                    "grpc-tls",
                    8702,
                    "the streaming client over TLS, for a migration",
                    Encryption.ALWAYS,
                    false);

    /// Maximum streaming clients per node, including those in their grace period.
    private static final int MAX_SESSIONS = 50_000;

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT, TLS);
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.WHILE_CLOSED;
    }

    /// The second port is disabled whenever the main port is.
    @Override
    public boolean isEnabled(SettingValues values) {
        return PORT.isEnabled(values);
    }

    @Override
    public boolean servesConfiguration() {
        return true;
    }

    /// Without a majority, it serves its last registry to clients that find no better node, see [StreamFailover].
    @Override
    public boolean keepsClientsDuring(NodeOutage outage) {
        return outage == NodeOutage.NO_MAJORITY;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        var services = context.services();
        NodeStatus node = services.get(NodeStatus.class);
        ServiceRegistry registry = services.get(ServiceRegistry.class);
        RegistrySessionManager sessions =
                new RegistrySessionManager(
                        registry,
                        services.get(RegistryService.class)::evict,
                        context.platform().clock(),
                        MAX_SESSIONS);
        TlsKeyFiles tls = PORT.acceptsPlaintext(context.settings()) ? null : context.tls();
        GrpcHead head =
                GrpcHead.start(
                        new GrpcHeadConfig(
                                context.host(),
                                PORT.port(context.settings()),
                                tls == null ? null : tls.certificate(),
                                tls == null ? null : tls.key(),
                                TlsSettings.clientCa(context.settings()),
                                context.node().cluster(),
                                context.node().id()),
                        registry,
                        sessions,
                        services.get(PushEngine.class),
                        services.get(ClientBalancer.class),
                        () -> node.outage() == NodeOutage.NO_MAJORITY,
                        PortAuthenticator.of(context, AuthPort.GRPC),
                        context.platform(),
                        context.traffic("grpc"),
                        // Documents are secrets: they need a login even if the port is open for the
                        // registry.
                        DocumentWatchCall.service(
                                services.get(Documents.class),
                                context.authenticator(ClientProtocol.GRPC),
                                context.node().cluster()));
        if (TLS.isEnabled(context.settings())) {
            head.listen(
                    TLS.id(),
                    context.host(),
                    TLS.port(context.settings()),
                    context.tls(),
                    TlsSettings.clientCa(context.settings()));
        }
        context.meters()
                .gauge(
                        Metric.of("mainstay.push.streams", "Open gRPC registry streams"),
                        head::streams);
        return head;
    }
}
