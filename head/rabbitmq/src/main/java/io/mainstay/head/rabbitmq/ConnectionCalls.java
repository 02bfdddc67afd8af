package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `/api/connections`, `/api/channels` and `/api/consumers`. Without the tag `monitoring` one sees one's own.
final class ConnectionCalls {

    private static final String USUAL_REASON = "Closed via management plugin";
    private static final int MAX_REASON_LENGTH = 200;

    private ConnectionCalls() {}

    /// A call on the connections that its caller sees.
    private interface Call {
        void run(RabbitRequest request, List<ClientConnection> visible) throws RefusedException;
    }

    private static Route.Call on(Call call) {
        return request ->
                request.await(
                        request.services().messaging().clients().clusterConnections(),
                        all -> call.run(request, visible(request, all)));
    }

    static List<Route> routes() {
        return List.of(
                Route.get("/api/connections", Need.MANAGEMENT, on(ConnectionCalls::connections)),
                Route.get(
                        "/api/vhosts/{vhost}/connections",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::connections)),
                Route.get(
                        "/api/connections/username/{user}",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::connectionsOfUser)),
                Route.delete(
                        "/api/connections/username/{user}",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::closeOfUser)),
                Route.get(
                        "/api/connections/{connection}",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::show)),
                Route.delete(
                        "/api/connections/{connection}",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::close)),
                Route.get(
                        "/api/connections/{connection}/channels",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::channelsOfConnection)),
                Route.get("/api/channels", Need.MANAGEMENT, on(ConnectionCalls::channels)),
                Route.get(
                        "/api/vhosts/{vhost}/channels",
                        Need.MANAGEMENT,
                        on(ConnectionCalls::channels)),
                Route.get("/api/channels/{channel}", Need.MANAGEMENT, on(ConnectionCalls::channel)),
                Route.get("/api/consumers", Need.MANAGEMENT, on(ConnectionCalls::consumers)),
                Route.get(
                        "/api/consumers/{vhost}", Need.MANAGEMENT, on(ConnectionCalls::consumers)));
    }

    /// Those that the caller may see, of the virtual host that the path names, if it does.
    private static List<ClientConnection> visible(
            RabbitRequest request, List<ClientConnection> all) {
        String vhost = request.names().get(Route.VHOST);
        List<ClientConnection> visible = new ArrayList<>();
        for (ClientConnection connection : all) {
            ConnectionInfo info = connection.info();
            if ((request.caller().isMonitor() || info.user().equals(request.caller().name()))
                    && (vhost == null || info.vhost().equals(vhost))) {
                visible.add(connection);
            }
        }
        return visible;
    }

    private static void connections(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.list(visible.stream().map(c -> shape(request, c)).toList());
    }

    private static Map<String, @Nullable Object> shape(
            RabbitRequest request, ClientConnection connection) {
        return Shapes.connection(
                connection.info(),
                connection.channels().size(),
                node(request, connection),
                request.services());
    }

    /// The node to which it is, as RabbitMQ names it.
    private static String node(RabbitRequest request, ClientConnection connection) {
        return connection.node().isEmpty()
                ? request.services().config().node()
                : QueueShape.rabbit(connection.node());
    }

    private static List<ClientConnection> ofUser(
            RabbitRequest request, List<ClientConnection> visible) {
        return visible.stream()
                .filter(connection -> connection.info().user().equals(request.name("user")))
                .toList();
    }

    private static void connectionsOfUser(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.list(ofUser(request, visible).stream().map(c -> shape(request, c)).toList());
    }

    private static void closeOfUser(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        for (ClientConnection connection : ofUser(request, visible)) {
            close(request, connection);
        }
        request.empty(204);
    }

    private static ClientConnection connection(
            RabbitRequest request, List<ClientConnection> visible) throws RefusedException {
        for (ClientConnection connection : visible) {
            if (connection.info().name().equals(request.name("connection"))) {
                return connection;
            }
        }
        throw RefusedException.notFound();
    }

    private static void show(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.item(shape(request, connection(request, visible)));
    }

    private static void close(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        close(request, connection(request, visible));
        request.empty(204);
    }

    /// Others' connections are closed by an administrator only.
    private static void close(RabbitRequest request, ClientConnection connection)
            throws RefusedException {
        if (!request.caller().isAdministrator()
                && !connection.info().user().equals(request.caller().name())) {
            throw RefusedException.notAuthorised("User not authorised to access object");
        }
        String given = request.http().getHeader("X-Reason");
        String reason = given == null || given.isBlank() ? USUAL_REASON : given;
        Audit.note(request.caller(), "closing connection " + connection.info().name(), reason);
        connection.close(
                reason.length() <= MAX_REASON_LENGTH
                        ? reason
                        : reason.substring(0, MAX_REASON_LENGTH));
    }

    private static void channelsOfConnection(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.list(shapes(request, List.of(connection(request, visible))));
    }

    private static void channels(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.list(shapes(request, visible));
    }

    private static List<Map<String, @Nullable Object>> shapes(
            RabbitRequest request, List<ClientConnection> connections) {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (ClientConnection connection : connections) {
            for (ChannelInfo channel : connection.channels()) {
                items.add(
                        Shapes.channel(
                                connection.info(),
                                channel,
                                node(request, connection),
                                request.services()));
            }
        }
        return items;
    }

    private static void channel(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        for (ClientConnection connection : visible) {
            for (ChannelInfo channel : connection.channels()) {
                if (channel.name().equals(request.name("channel"))) {
                    Map<String, @Nullable Object> fields =
                            Shapes.channel(
                                    connection.info(),
                                    channel,
                                    node(request, connection),
                                    request.services());
                    fields.put(
                            "consumer_details",
                            channel.consumers().stream()
                                    .map(c -> shape(request, connection, channel, c))
                                    .toList());
                    request.item(fields);
                    return;
                }
            }
        }
        throw RefusedException.notFound();
    }

    private static Map<String, @Nullable Object> shape(
            RabbitRequest request,
            ClientConnection connection,
            ChannelInfo channel,
            ConsumerInfo consumer) {
        ConnectionInfo info = connection.info();
        Map<String, @Nullable Object> fields =
                Shapes.consumer(info, channel, consumer, node(request, connection));
        VhostView vhost = request.view().vhost(info.vhost());
        QueueView queue = vhost == null ? null : vhost.queue(consumer.queue());
        fields.put("consumer_timeout", timeout(request, queue));
        if (consumer.nextOffset() >= 0) {
            QueueStats stats =
                    queue == null ? QueueStats.NONE : request.services().messaging().stats(queue);
            // As RabbitMQ calls them where it lists the readers of its streaming protocol.
            fields.put("offset", consumer.nextOffset());
            fields.put("offset_lag", consumer.lag(stats));
        }
        return fields;
    }

    /// In milliseconds; 0: none. Always a number: `rabbitmqadmin` reads nothing else.
    private static long timeout(RabbitRequest request, @Nullable QueueView queue) {
        long own = queue == null ? -1 : queue.settings().consumerTimeoutMs();
        return own < 0 ? request.services().config().consumerTimeoutMs() : own;
    }

    private static void consumers(RabbitRequest request, List<ClientConnection> visible)
            throws RefusedException {
        request.list(consumers(request, visible, null));
    }

    /// All consumers of a queue, whoever asks: who sees the queue sees them.
    static List<Map<String, @Nullable Object>> consumersOf(
            RabbitRequest request, QueueView queue, List<ClientConnection> all) {
        List<ClientConnection> near =
                all.stream()
                        .filter(connection -> connection.info().vhost().equals(queue.vhost()))
                        .toList();
        return consumers(request, near, queue.name());
    }

    private static List<Map<String, @Nullable Object>> consumers(
            RabbitRequest request, List<ClientConnection> connections, @Nullable String queue) {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (ClientConnection connection : connections) {
            for (ChannelInfo channel : connection.channels()) {
                for (ConsumerInfo consumer : channel.consumers()) {
                    if (queue == null || consumer.queue().equals(queue)) {
                        items.add(shape(request, connection, channel, consumer));
                    }
                }
            }
        }
        return items;
    }
}
