package io.mainstay.head.amqp;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.messaging.ConnectionCleanupTracker;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.client.ClientServices;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The AMQP listener, with one plaintext port and an optional TLS port. Stop it before the
/// messaging domain.
public final class AmqpHead implements Head {

    private final TcpServer<AmqpVersionSelector> server;
    private final List<Endpoint> endpoints = new ArrayList<>();

    private AmqpHead(TcpServer<AmqpVersionSelector> server) {
        this.server = server;
    }

    /// Starts a listener that never blocks publishers. See the full overload.
    public static AmqpHead start(
            AmqpHeadConfig config,
            Messaging messaging,
            Authenticator authenticator,
            Platform platform)
            throws PortUnavailableException {
        return start(
                config,
                standaloneListener(config, messaging, authenticator, platform),
                ProtocolTraffic.untracked("amqp"),
                null);
    }

    static MessagingListener standaloneListener(
            AmqpHeadConfig config,
            Messaging messaging,
            Authenticator authenticator,
            Platform platform) {
        return new MessagingListener(
                ClientProtocol.AMQP,
                ClientServices.standalone(
                        messaging,
                        config.maxConnections(),
                        config.messageMaxBytes(),
                        config.transactionMaxBytes()),
                new ConnectionCleanupTracker(),
                authenticator,
                config.loopbackUsers(),
                platform.clock(),
                config.nodeName());
    }

    /// Starts the listener and returns once it accepts clients.
    ///
    /// @param amqp10 `null` to serve only AMQP 0-9-1
    /// @throws PortUnavailableException with a user-facing message, if a port is unavailable or the
    ///     certificate or key is unusable
    public static AmqpHead start(
            AmqpHeadConfig config,
            MessagingListener listener,
            ProtocolTraffic traffic,
            @Nullable Amqp10Factory amqp10)
            throws PortUnavailableException {
        // No idle timeout: heartbeats and the handshake timeout close idle sockets.
        TcpServer<AmqpVersionSelector> server =
                new TcpServer<>(traffic, new TcpLimits(listener.maxSockets(), Duration.ZERO));
        AmqpSharedState shared = new AmqpSharedState(config, listener);
        AmqpHead head = new AmqpHead(server);
        boolean started = false;
        try {
            if (config.port() != AmqpHeadConfig.NO_PORT) {
                TcpPort plain = new TcpPort("amqp", "amqp", config.host(), config.port(), null);
                head.endpoints.add(
                        server.listen(plain, () -> new AmqpVersionSelector(shared, amqp10)));
            }
            AmqpHeadConfig.Tls tls = config.tls();
            if (tls != null) {
                head.endpoints.add(
                        server.listen(
                                createTlsPort(config.host(), tls),
                                () -> new AmqpVersionSelector(shared, amqp10)));
            }
            started = true;
        } finally {
            if (!started) {
                head.close();
            }
        }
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

    /// The first bound port: the plaintext port, if there is one.
    public int port() {
        return endpoints.getFirst().port();
    }

    /// The number of open sockets.
    public int connections() {
        return server.connectionCount();
    }

    /// Stops accepting connections and notifies clients of the shutdown. Idempotent; must not be
    /// called on an event loop.
    @Override
    public void close() {
        server.close();
    }
}
