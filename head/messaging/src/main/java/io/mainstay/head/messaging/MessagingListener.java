package io.mainstay.head.messaging;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.tcp.SocketTrust;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.client.ClientServices;
import io.mainstay.platform.Clock;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;

import javax.net.ssl.SSLSession;

/// The services and login rules of one messaging protocol. All protocols share `services` and `cleanupTracker`.
///
/// @param loopbackUsers users that may connect from localhost only
public record MessagingListener(
        ClientProtocol protocol,
        ClientServices services,
        ConnectionCleanupTracker cleanupTracker,
        Authenticator authenticator,
        Set<String> loopbackUsers,
        Clock clock,
        String nodeName) {

    /// Sockets allowed beyond the connection limit, for clients that are in the handshake or about to be rejected for exceeding the limit.
    private static final int SPARE_SOCKETS = 1024;

    private static final int MAX_LOGGED_CHARS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(MessagingListener.class);

    /// Call it when a head starts, not while it is prepared.
    public static MessagingListener of(HeadContext context, ClientProtocol protocol) {
        MessagingListener shared = context.services().get(MessagingListener.class);
        return new MessagingListener(
                protocol,
                shared.services,
                shared.cleanupTracker,
                context.authenticator(protocol),
                shared.loopbackUsers,
                shared.clock,
                shared.nodeName);
    }

    public Messaging messaging() {
        return services.messaging();
    }

    public int messageMaxBytes() {
        return services.messageMaxBytes();
    }

    public int maxSockets() {
        return services.quotas().maxConnections() + SPARE_SOCKETS;
    }

    MessagingLogin newLogin(Channel channel) {
        SocketTrust trust = SocketTrust.of(channel);
        SocketAddress remote = channel.remoteAddress();
        SSLSession tls = trust == SocketTrust.NONE ? null : TcpServer.tlsSession(channel);
        boolean loopback =
                remote instanceof InetSocketAddress address
                        && address.getAddress().isLoopbackAddress();
        MessagingLogin login =
                new MessagingLogin(
                        authenticator,
                        loopbackUsers,
                        loopback,
                        new ClientLogin(authenticator, remote, tls));
        return trust == SocketTrust.ADDRESS_AND_CERTIFICATE ? login : login.ignoringAddress();
    }

    /// Notifies the connections of all protocols that the resource alarm was raised or cleared.
    public void onAlarmChanged() {
        for (ClientConnection connection : messaging().clients().connections()) {
            if (connection instanceof ListedConnection listed) {
                listed.onAlarmChanged();
            }
        }
    }

    /// Logs an event of a client. The message may quote its input.
    void log(@Nullable SocketAddress client, String message) {
        String shortened = message.substring(0, Math.min(message.length(), MAX_LOGGED_CHARS));
        LOG.info("{} client {}: {}", protocol, client, shortened.replaceAll("\\p{Cntrl}", " "));
    }
}
