package io.mainstay.head.amqp;

import io.mainstay.common.FencingTokenValidator;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.platform.Platform;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// AMQP 0-9-1 on one port, and over TLS on another. Stop it before messaging.
public final class AmqpHead implements Head {

    private final TcpServer<AmqpConnection> server;
    private final List<Endpoint> endpoints = new ArrayList<>();

    private AmqpHead(TcpServer<AmqpConnection> server) {
        this.server = server;
    }

    /// Listens; publishers are never blocked. See the other method.
    public static AmqpHead start(
            AmqpHeadConfig config,
            Messaging messaging,
            Authenticator authenticator,
            Platform platform)
            throws PortUnavailableException {
        return start(
                config,
                messaging,
                authenticator,
                platform,
                PublishAlarm.never(),
                FencingTokenValidator.NONE,
                HalfMessageStore.NONE);
    }

    /// Listens; returns when clients are served.
    ///
    /// @throws PortUnavailableException with a sentence for people; also if certificate or key cannot be used
    public static AmqpHead start(
            AmqpHeadConfig config,
            Messaging messaging,
            Authenticator authenticator,
            Platform platform,
            PublishAlarm alarm,
            FencingTokenValidator fences,
            HalfMessageStore heldMessages)
            throws PortUnavailableException {
        // Beats and the handshake's own time see to silent sockets.
        TcpServer<AmqpConnection> server =
                new TcpServer<>(
                        "amqp",
                        new TcpLimits(
                                config.maxConnections() + AmqpLimits.SPARE_SOCKETS, Duration.ZERO));
        DirectReplyRouter replies = new DirectReplyRouter(messaging.replyForwarder());
        messaging.replyForwarder().registerReceiver(replies);
        AmqpSharedState shared =
                new AmqpSharedState(
                        config,
                        messaging,
                        authenticator,
                        platform.clock(),
                        alarm,
                        replies,
                        server::connectionCount,
                        new NodeUnackedLimit(AmqpLimits.NODE_MAX_UNACKED),
                        new AmqpConnectionQuotas(config.maxConnections()),
                        new ConnectionCleanupTracker(),
                        fences,
                        heldMessages);
        AmqpHead head = new AmqpHead(server);
        boolean started = false;
        try {
            TcpPort plain = new TcpPort("amqp", "amqp", config.host(), config.port(), null);
            head.endpoints.add(server.listen(plain, () -> new AmqpConnection(shared, false)));
            AmqpHeadConfig.Tls tls = config.tls();
            if (tls != null) {
                head.endpoints.add(
                        server.listen(
                                createTlsPort(config.host(), tls),
                                () -> new AmqpConnection(shared, true)));
            }
            started = true;
        } finally {
            if (!started) {
                head.close();
            }
        }
        alarm.addListener(() -> server.forEachConnection(AmqpConnection::onAlarmChanged));
        return head;
    }

    private static TcpPort createTlsPort(String host, AmqpHeadConfig.Tls tls) {
        AmqpHeadConfig.ClientCertificates clients = tls.clients();
        return new TcpPort(
                "amqps",
                "amqps",
                host,
                tls.port(),
                new TcpPort.Tls(
                        new TlsKeyFiles(tls.certificate(), tls.key()),
                        clients == null ? null : clients.ca(),
                        clients != null && clients.required()));
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    /// The port of AMQP that is listened on.
    public int port() {
        return endpoints.getFirst().port();
    }

    /// The port of AMQP over TLS; 0 if there is none.
    public int tlsPort() {
        return endpoints.size() > 1 ? endpoints.get(1).port() : 0;
    }

    /// Sockets that are open now.
    public int connections() {
        return server.connectionCount();
    }

    /// Takes no more connections and tells clients that the node stops. Idempotent; must not be called on an event loop.
    @Override
    public void close() {
        server.close();
    }
}
