package io.mainstay.head.messaging;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;

/// The entry of a [MessagingConnection] in the node's connection list, through which management APIs
/// read and close it. Thread-safe.
public final class ListedConnection implements ClientConnection {
    private static final int MAX_NAME_CHARS = 255;

    private final MessagingConnection connection;
    private final String id;
    private final MessagingUser user;
    private final String mechanism;
    private final String vhost;
    private final ClientDetails details;
    private final FrameLimits limits;
    private final boolean tls;
    private final long connectedAtMs;
    private final InetSocketAddress remote;
    private final InetSocketAddress local;

    /// See [ConnectionInfo#state].
    private volatile String backpressure = "running";

    private volatile boolean closing;

    /// The limits that the client has negotiated.
    public record FrameLimits(int channelMax, long frameMax) {
        static final FrameLimits NONE = new FrameLimits(0, 0);
    }

    /// Creates an entry that is not [listed][MessagingConnection#register] yet.
    public ListedConnection(
            MessagingConnection connection,
            Principal principal,
            String mechanism,
            String vhost,
            ClientDetails details,
            FrameLimits limits) {
        MessagingListener listener = connection.listener();
        this.connection = connection;
        this.id = listener.nodeName() + "." + Secrets.text(12);
        this.user = new MessagingUser(listener.authenticator(), principal, vhost);
        this.mechanism = mechanism;
        this.vhost = vhost;
        this.details = details;
        this.limits = limits;
        this.tls = TcpServer.tlsSession(connection.channel()) != null;
        this.connectedAtMs = listener.clock().wallMs();
        this.remote = toInetAddress(connection.channel().remoteAddress());
        this.local = toInetAddress(connection.channel().localAddress());
    }

    /// Falls back to a placeholder, because a broken socket has no address.
    private static InetSocketAddress toInetAddress(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet
                : InetSocketAddress.createUnresolved("unknown", 0);
    }

    void register() {
        connection.listener().messaging().clients().onOpened(this);
        connection.traffic().countMemory(connection::heldBytes);
        connection
                .traffic()
                .identify(new ClientIdentity(user.name(), "", vhost, info().clientName(), id));
        // A deletion just before the registration would go unnoticed.
        if (!user.exists()) {
            recheckPermissions();
        }
    }

    /// Returns the user, which is confined to the event loop.
    public MessagingUser user() {
        return user;
    }

    void setBackpressure(boolean blocked, boolean flow) {
        String unblocked = flow ? "flow" : "running";
        backpressure = blocked ? "blocked" : unblocked;
    }

    void setClosing() {
        closing = true;
    }

    private String state() {
        return closing ? "closing" : backpressure;
    }

    @Override
    public String id() {
        return id;
    }

    /// See [ConnectionInfo#name].
    public String name() {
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
                vhost,
                details.protocol(),
                mechanism,
                tls,
                remote.getHostString(),
                remote.getPort(),
                local.getHostString(),
                local.getPort(),
                limits.channelMax(),
                limits.frameMax(),
                details.heartbeatSeconds(),
                connectedAtMs,
                state(),
                properties,
                connection.activity.bytesIn.get(),
                connection.activity.bytesOut.get());
    }

    @Override
    public List<ChannelInfo> channels() {
        return connection.channelInfos(name(), state());
    }

    @Override
    public void close(String reason) {
        closing = true;
        connection.execute(() -> connection.fail(new ClientException(Kind.FORCED, reason)));
    }

    @Override
    public void closeChannel(int number, String reason) {
        connection.execute(() -> connection.closeChannel(number, reason));
    }

    @Override
    public void recheckPermissions() {
        connection.execute(
                () -> {
                    if (connection.isClosing()) {
                        return;
                    }
                    try {
                        checkUserExists();
                        connection.recheckPermissions();
                    } catch (ClientException denied) {
                        connection.fail(denied);
                    }
                });
    }

    private void checkUserExists() throws ClientException {
        if (!user.exists()) {
            throw new ClientException(Kind.FORCED, user.describeRevocation());
        }
    }

    String vhostName() {
        return vhost;
    }

    void onAlarmChanged() {
        connection.execute(
                () -> {
                    if (!connection.isClosing()) {
                        connection.blocker().update();
                        connection.onAlarmChanged();
                        connection.scheduleFlush();
                    }
                });
    }
}
