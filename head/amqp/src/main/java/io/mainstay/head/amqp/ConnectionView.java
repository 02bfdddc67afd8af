package io.mainstay.head.amqp;

import io.mainstay.head.amqp.AmqpHandshake.Peer;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/// Exposes an AMQP connection to monitoring and management APIs. Thread-safe.
final class ConnectionView implements ClientConnection {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionView.class);

    private final String id;
    private final AmqpConnection connection;
    private final Peer peer;
    private final InetSocketAddress remote;
    private final InetSocketAddress local;
    private volatile List<AmqpChannel> channels = List.of();
    private volatile boolean blocked;
    private volatile boolean flow;
    private volatile boolean closing;

    ConnectionView(String id, AmqpConnection connection, Peer peer) {
        this.id = id;
        this.connection = connection;
        this.peer = peer;
        this.remote = toInetAddress(connection.transport().context().channel().remoteAddress());
        this.local = toInetAddress(connection.transport().context().channel().localAddress());
    }

    /// Falls back to a placeholder, because a broken socket has no address.
    private static InetSocketAddress toInetAddress(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet
                : InetSocketAddress.createUnresolved("unknown", 0);
    }

    void channels(List<AmqpChannel> current) {
        channels = current;
    }

    void setBlocked(boolean value) {
        blocked = value;
    }

    /// Records whether publishes are throttled to let a queue's consumers catch up.
    void setFlow(boolean value) {
        flow = value;
    }

    private String state() {
        if (closing) {
            return "closing";
        }
        if (blocked) {
            return "blocked";
        }
        return flow ? "flow" : "running";
    }

    @Override
    public String id() {
        return id;
    }

    private String name() {
        return "%s:%s -> %s:%s"
                .formatted(
                        remote.getHostString(),
                        remote.getPort(),
                        local.getHostString(),
                        local.getPort());
    }

    @Override
    public ConnectionInfo info() {
        return new ConnectionInfo(
                name(),
                peer.user(),
                peer.vhost(),
                "AMQP 0-9-1",
                peer.mechanism(),
                peer.tls(),
                remote.getHostString(),
                remote.getPort(),
                local.getHostString(),
                local.getPort(),
                peer.tuning().channelMax(),
                peer.tuning().frameMax(),
                peer.tuning().heartbeatSeconds(),
                peer.connectedAtMs(),
                state(),
                peer.clientProperties(),
                connection.bytesIn(),
                connection.bytesOut());
    }

    @Override
    public List<ChannelInfo> channels() {
        String name = name();
        return channels.stream().map(channel -> channel.info(name)).toList();
    }

    @Override
    public void close(String reason) {
        closing = true;
        try {
            connection.runOnEventLoop(
                    () ->
                            connection.close(
                                    ReplyCode.CONNECTION_FORCED,
                                    "CONNECTION_FORCED - " + reason,
                                    0));
        } catch (RejectedExecutionException e) {
            LOG.debug("Event loop shut down before connection {} was closed", id);
        }
    }

    @Override
    public void recheckPermissions() {
        try {
            connection.runOnEventLoop(() -> channels.forEach(AmqpChannel::recheckConsumers));
        } catch (RejectedExecutionException e) {
            LOG.debug("Event loop shut down before connection {} was checked", id);
        }
    }

    @Override
    public void closeChannel(int number, String reason) {
        connection.runOnEventLoop(
                () -> {
                    if (channels.stream().anyMatch(open -> open.number() == number)) {
                        connection.fail(
                                number,
                                0,
                                new AmqpException(
                                        ReplyCode.PRECONDITION_FAILED,
                                        "channel %s closed by an operator: %s"
                                                .formatted(number, reason)));
                    }
                });
    }
}
