package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceName;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Serves the Kafka protocol on all its listeners. Must be stopped before the topics domain.
final class KafkaHead implements Head {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaHead.class);

    /// Kafka's default timeout for idle connections.
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final TcpServer<KafkaConnection> server;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<String> endpointsWithoutLogin;

    private KafkaHead(TcpServer<KafkaConnection> server, KafkaConfig config) {
        this.server = server;
        this.endpointsWithoutLogin =
                config.listeners().stream()
                        .filter(
                                listener ->
                                        listener.authentication()
                                                == KafkaListenerConfig.Authentication.NONE)
                        .map(KafkaListenerConfig::id)
                        .toList();
    }

    /// Opens the listeners. Returns once they accept clients.
    ///
    /// @throws IOException with a message for the operator
    static KafkaHead start(HeadContext context, KafkaConfig config) throws IOException {
        TcpServer<KafkaConnection> server =
                new TcpServer<>(
                        context.traffic("kafka"),
                        new TcpLimits(config.maxConnections(), IDLE_TIMEOUT));
        KafkaHead head = new KafkaHead(server, config);
        AccessControl access = context.services().get(AccessControl.class);
        KafkaRequestDispatcher dispatcher =
                new KafkaRequestDispatcher(config, context.services(), context.platform());
        OAuthBearerLogin oauth = OAuthBearerLogin.start(context);
        boolean started = false;
        try {
            for (KafkaListenerConfig listener : config.listeners()) {
                Authenticator users = authenticator(listener, context, access);
                head.listen(
                        listener,
                        users.policy().certificateName() == null
                                ? null
                                : TlsSettings.clientCa(context.settings()),
                        () -> new KafkaConnection(dispatcher, users, access, oauth, listener));
            }
            head.registerBrokerInfo(context);
            started = true;
        } finally {
            if (!started) {
                head.close();
            }
        }
        return head;
    }

    /// Serves the metric of `kafka_exporter`. Each node reports only itself.
    private void registerBrokerInfo(HeadContext context) {
        if (endpoints.isEmpty()) {
            return;
        }
        TopicStore store =
                context.services().get(TopicNamespaces.class).in(NamespaceName.DEFAULT).store();
        Map<String, String> labels =
                Map.of(
                        "id",
                        Integer.toString(store.nodeId()),
                        "address",
                        endpoints.getFirst().url().replaceFirst(".*://", ""));
        context.meters()
                .gauges(
                        Metric.of(
                                "kafka.broker.info",
                                "Advertised or else bound address of the node's first listener; always 1"),
                        series -> series.accept(labels, 1));
    }

    private static Authenticator authenticator(
            KafkaListenerConfig listener, HeadContext context, AccessControl access) {
        Authenticator users = context.authenticator(ClientProtocol.KAFKA);
        LoginPolicy named = users.policy().withoutNetworks();
        return switch (listener.authentication()) {
            case NODE_DEFAULT -> users;
            case SASL -> new AccessAuthenticator(access, true, named.withoutCertificates());
            case NONE -> {
                LOG.warn(
                        "Kafka listener {} on {}:{} accepts every client without authentication, as User:ANONYMOUS",
                        listener.id(),
                        listener.host(),
                        listener.port());
                yield new AnonymousAuthenticator(new AccessAuthenticator(access, true, named));
            }
        };
    }

    private void listen(
            KafkaListenerConfig listener,
            @Nullable Path clientCa,
            Supplier<KafkaConnection> connections)
            throws IOException {
        TlsKeyFiles keys = listener.tls();
        TcpPort port =
                new TcpPort(
                        listener.id(),
                        keys == null ? "kafka" : "kafka+tls",
                        listener.host(),
                        listener.port(),
                        keys == null ? null : new TcpPort.Tls(keys, clientCa, false));
        try {
            addEndpoint(listener.advertised(), server.listen(port, connections));
        } catch (PortUnavailableException e) {
            if (listener.authentication() == KafkaListenerConfig.Authentication.NODE_DEFAULT) {
                throw e;
            }
            // The original message names a setting that only the default ports have.
            throw new IOException(
                    "Kafka listener %s of %s cannot listen on %s:%d: %s"
                            .formatted(
                                    listener.id(),
                                    ListenerSettings.LISTENERS,
                                    listener.host(),
                                    listener.port(),
                                    e.getCause()),
                    e);
        }
    }

    /// Publishes the advertised address, to which other nodes direct clients.
    private void addEndpoint(@Nullable AdvertisedAddress advertised, Endpoint bound) {
        endpoints.add(
                advertised == null
                        ? bound
                        : new Endpoint(
                                bound.id(),
                                bound.scheme(),
                                advertised.host(),
                                advertised.port() == 0 ? bound.port() : advertised.port()));
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    @Override
    public List<String> endpointsWithoutLogin() {
        return endpointsWithoutLogin;
    }

    @Override
    public void close() {
        server.close();
    }
}
