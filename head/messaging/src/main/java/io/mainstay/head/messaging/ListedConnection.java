package io.mainstay.head.messaging;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTransport;
import io.mainstay.messaging.client.MessagingClient;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Executor;

/// Joins a [MessagingSocket] to its [BrokerClient], and exposes both to management APIs, whose methods are thread-safe.
final class ListedConnection implements ClientConnection, ClientTransport {
    private static final int MAX_NAME_CHARS = 255;

    private final MessagingSocket socket;
    private final MessagingUser user;
    private final ClientDetails details;
    private final String mechanism;
    private final boolean tls;
    private final long connectedAtMs;
    private final InetSocketAddress remote;
    private final InetSocketAddress local;
    final BrokerClient client;

    /// See [ConnectionInfo#state].
    volatile String state = "running";

    ListedConnection(
            MessagingSocket socket,
            Principal principal,
            String mechanism,
            String vhost,
            ClientDetails details)
            throws ClientException {
        MessagingListener listener = socket.listener();
        this.socket = socket;
        this.details = details;
        this.mechanism = mechanism;
        this.user = new MessagingUser(listener.authenticator(), principal, vhost);
        this.tls = TcpServer.tlsSession(socket.channel()) != null;
        this.connectedAtMs = listener.clock().wallMs();
        this.remote = toInetAddress(socket.channel().remoteAddress());
        this.local = toInetAddress(socket.channel().localAddress());
        String id = listener.nodeName() + "." + Secrets.text(12);
        this.client =
                new BrokerClient(
                        listener.services(),
                        new MessagingClient.Identity(id, id, user, vhost),
                        this);
    }

    /// Falls back to a placeholder, because a broken socket has no address.
    private static InetSocketAddress toInetAddress(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet
                : InetSocketAddress.createUnresolved("unknown", 0);
    }

    void register() {
        client.messaging().clients().onOpened(this);
        socket.traffic()
                .countMemory(() -> client.heldBytes() + socket.activity.input.countedBytes());
        socket.traffic()
                .identify(
                        new ClientIdentity(
                                user.name(), "", client.vhostName(), info().clientName(), id()));
        // A deletion just before the registration would go unnoticed.
        if (!user.exists()) {
            recheckPermissions();
        }
    }

    @Override
    public String id() {
        return client.id();
    }

    private String name() {
        return remote.getHostString()
                + ":"
                + remote.getPort()
                + " -> "
                + local.getHostString()
                + ":"
                + local.getPort();
    }

    @Override
    public ConnectionInfo info() {
        String given = details.name();
        FieldTable properties =
                given.isEmpty()
                        ? details.properties()
                        : details.properties()
                                .with(
                                        "connection_name",
                                        given.substring(
                                                0, Math.min(given.length(), MAX_NAME_CHARS)));
        return new ConnectionInfo(
                name(),
                user.name(),
                client.vhostName(),
                details.protocol(),
                mechanism,
                tls,
                remote.getHostString(),
                remote.getPort(),
                local.getHostString(),
                local.getPort(),
                0,
                0,
                details.heartbeatSeconds(),
                connectedAtMs,
                state,
                properties,
                socket.activity.bytesIn.get(),
                socket.activity.bytesOut.get());
    }

    @Override
    public List<ChannelInfo> channels() {
        return client.channelInfos(name(), state);
    }

    @Override
    public void close(String reason) {
        socket.execute(() -> socket.fail(new ClientException(Kind.FORCED, reason)));
    }

    @Override
    public void closeChannel(int number, String reason) {
        if (number == 1) {
            close(reason);
        }
    }

    @Override
    public void recheckPermissions() {
        socket.execute(
                () -> {
                    if (socket.isClosing()) {
                        return;
                    }
                    try {
                        if (!user.exists()) {
                            throw new ClientException(
                                    Kind.FORCED,
                                    user.isRevokedNetworkClient()
                                            ? "access without credentials was closed for this network"
                                            : "user '%s' is deleted".formatted(user.name()));
                        }
                        client.recheckConsumers();
                        socket.checkPermissions();
                    } catch (ClientException denied) {
                        socket.fail(denied);
                    }
                });
    }

    void onAlarmChanged() {
        socket.execute(
                () -> {
                    if (!socket.isClosing()) {
                        socket.onAlarmChanged();
                        socket.scheduleFlush();
                    }
                });
    }

    @Override
    public Executor eventLoop() {
        return socket.channel().eventLoop();
    }

    @Override
    public void scheduleFlush() {
        socket.scheduleFlush();
    }

    @Override
    public void retryAfterCleanup(int attempt, Runnable action) {
        socket.retryAfterCleanup(attempt, action);
    }

    @Override
    public void onRouted(QueueView queue) {
        socket.traffic()
                .flow(
                        queue.type() == QueueView.Type.DELAYED
                                ? FlowKind.DELAYED_WRITE
                                : FlowKind.QUEUE_WRITE,
                        queue.name())
                .add(1);
    }

    @Override
    public void onDelivered(QueueView queue) {
        socket.traffic().flow(FlowKind.QUEUE_READ, queue.name()).add(1);
    }

    @Override
    public MessagingProtocol protocol() {
        return MessagingProtocol.of(details.protocol());
    }
}
