package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.ClientConnections.Listing;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Handles `/api/connections`, `/api/channels` and `/api/consumers`. Users without the `monitoring`
/// tag see only their own connections.
final class RabbitConnectionCalls {

    private static final String DEFAULT_REASON = "Closed via management plugin";
    private static final int MAX_REASON_LENGTH = 200;

    private RabbitConnectionCalls() {}

    /// Handles a request, given the connections that the caller may see.
    private interface ConnectionsHandler {
        void run(RabbitRequest request, List<ClientConnection> visible)
                throws ManagementApiException;
    }

    private static ManagementRoute.RouteHandler withConnections(ConnectionsHandler handler) {
        return request ->
                request.await(
                        request.services().messaging().clients().clusterConnections(),
                        all ->
                                handler.run(
                                        request,
                                        visibleConnections(request, requireComplete(all))));
    }

    /// RabbitMQ's responses have no field that marks them as partial.
    static List<ClientConnection> requireComplete(Listing listing) throws ManagementApiException {
        if (!listing.hasAllReachable()) {
            throw ManagementApiException.unavailable(String.join(" ", listing.warnings()));
        }
        return listing.connections();
    }

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        "/api/connections",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listConnections)),
                ManagementRoute.get(
                        "/api/vhosts/{vhost}/connections",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listConnections)),
                ManagementRoute.get(
                        "/api/connections/username/{user}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listUserConnections)),
                ManagementRoute.delete(
                        "/api/connections/username/{user}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::closeUserConnections)),
                ManagementRoute.get(
                        "/api/connections/{connection}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::show)),
                ManagementRoute.delete(
                        "/api/connections/{connection}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::close)),
                ManagementRoute.get(
                        "/api/connections/{connection}/channels",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listConnectionChannels)),
                ManagementRoute.get(
                        "/api/channels",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listChannels)),
                ManagementRoute.get(
                        "/api/vhosts/{vhost}/channels",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::listChannels)),
                ManagementRoute.get(
                        "/api/channels/{channel}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::showChannel)),
                ManagementRoute.get(
                        "/api/consumers",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::consumers)),
                ManagementRoute.get(
                        "/api/consumers/{vhost}",
                        RequiredUserTag.MANAGEMENT,
                        withConnections(RabbitConnectionCalls::consumers)));
    }

    /// Returns the connections that the caller may see, restricted to the virtual host in the path
    /// if there is one.
    private static List<ClientConnection> visibleConnections(
            RabbitRequest request, List<ClientConnection> all) {
        String vhost = request.pathParams().get(ManagementRoute.VHOST);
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

    private static void listConnections(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        request.respondList(visible.stream().map(c -> toJson(request, c)).toList());
    }

    private static Map<String, @Nullable Object> toJson(
            RabbitRequest request, ClientConnection connection) {
        return RabbitJsonViews.connection(
                connection.info(),
                connection.channels().size(),
                nodeName(request, connection),
                request.services());
    }

    /// Returns the name of the connection's node in RabbitMQ's format.
    private static String nodeName(RabbitRequest request, ClientConnection connection) {
        return connection.node().isEmpty()
                ? request.services().config().node()
                : RabbitQueueJson.rabbitNodeName(connection.node());
    }

    private static List<ClientConnection> filterByUser(
            RabbitRequest request, List<ClientConnection> visible) {
        return visible.stream()
                .filter(connection -> connection.info().user().equals(request.pathParam("user")))
                .toList();
    }

    private static void listUserConnections(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        request.respondList(
                filterByUser(request, visible).stream().map(c -> toJson(request, c)).toList());
    }

    private static void closeUserConnections(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        for (ClientConnection connection : filterByUser(request, visible)) {
            close(request, connection);
        }
        request.respondEmpty(204);
    }

    private static ClientConnection findConnection(
            RabbitRequest request, List<ClientConnection> visible) throws ManagementApiException {
        for (ClientConnection connection : visible) {
            if (connection.info().name().equals(request.pathParam("connection"))) {
                return connection;
            }
        }
        throw ManagementApiException.notFound();
    }

    private static void show(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        request.respondItem(toJson(request, findConnection(request, visible)));
    }

    private static void close(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        close(request, findConnection(request, visible));
        request.respondEmpty(204);
    }

    /// Only an administrator may close the connections of other users.
    private static void close(RabbitRequest request, ClientConnection connection)
            throws ManagementApiException {
        if (!request.caller().isAdministrator()
                && !connection.info().user().equals(request.caller().name())) {
            throw ManagementApiException.notAuthorised("User not authorised to access object");
        }
        String given = request.http().getHeader("X-Reason");
        String reason = given == null || given.isBlank() ? DEFAULT_REASON : given;
        AuditLog.log(
                request.caller().name(), "closing connection " + connection.info().name(), reason);
        connection.close(
                reason.length() <= MAX_REASON_LENGTH
                        ? reason
                        : reason.substring(0, MAX_REASON_LENGTH));
    }

    private static void listConnectionChannels(
            RabbitRequest request, List<ClientConnection> visible) throws ManagementApiException {
        request.respondList(channelsToJson(request, List.of(findConnection(request, visible))));
    }

    private static void listChannels(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        request.respondList(channelsToJson(request, visible));
    }

    private static List<Map<String, @Nullable Object>> channelsToJson(
            RabbitRequest request, List<ClientConnection> connections) {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (ClientConnection connection : connections) {
            for (ChannelInfo channel : connection.channels()) {
                items.add(
                        RabbitJsonViews.channel(
                                connection.info(),
                                channel,
                                nodeName(request, connection),
                                request.services()));
            }
        }
        return items;
    }

    private static void showChannel(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        for (ClientConnection connection : visible) {
            for (ChannelInfo channel : connection.channels()) {
                if (channel.name().equals(request.pathParam("channel"))) {
                    Map<String, @Nullable Object> fields =
                            RabbitJsonViews.channel(
                                    connection.info(),
                                    channel,
                                    nodeName(request, connection),
                                    request.services());
                    fields.put(
                            "consumer_details",
                            channel.consumers().stream()
                                    .map(c -> toJson(request, connection, channel, c))
                                    .toList());
                    request.respondItem(fields);
                    return;
                }
            }
        }
        throw ManagementApiException.notFound();
    }

    private static Map<String, @Nullable Object> toJson(
            RabbitRequest request,
            ClientConnection connection,
            ChannelInfo channel,
            ConsumerInfo consumer) {
        ConnectionInfo info = connection.info();
        Map<String, @Nullable Object> fields =
                RabbitJsonViews.consumer(info, channel, consumer, nodeName(request, connection));
        VhostView vhost = request.view().vhost(info.vhost());
        QueueView queue = vhost == null ? null : vhost.queue(consumer.queue());
        fields.put("consumer_timeout", consumerTimeoutMs(request, queue));
        if (consumer.nextOffset() >= 0) {
            QueueStats stats =
                    queue == null ? QueueStats.NONE : request.services().messaging().stats(queue);
            // RabbitMQ uses these field names when it lists stream protocol consumers.
            fields.put("offset", consumer.nextOffset());
            fields.put("offset_lag", consumer.lag(stats));
        }
        return fields;
    }

    /// Returns 0 if there is no timeout, because `rabbitmqadmin` accepts only a number here.
    private static long consumerTimeoutMs(RabbitRequest request, @Nullable QueueView queue) {
        long queueTimeoutMs = queue == null ? -1 : queue.settings().consumerTimeoutMs();
        return queueTimeoutMs < 0
                ? request.services().config().consumerTimeoutMs()
                : queueTimeoutMs;
    }

    private static void consumers(RabbitRequest request, List<ClientConnection> visible)
            throws ManagementApiException {
        request.respondList(consumers(request, visible, null));
    }

    /// Returns all consumers of a queue without filtering by caller. A user that can see the queue
    /// can see its consumers.
    static List<Map<String, @Nullable Object>> consumersOf(
            RabbitRequest request, QueueView queue, List<ClientConnection> all) {
        List<ClientConnection> sameVhost =
                all.stream()
                        .filter(connection -> connection.info().vhost().equals(queue.vhost()))
                        .toList();
        return consumers(request, sameVhost, queue.name());
    }

    private static List<Map<String, @Nullable Object>> consumers(
            RabbitRequest request, List<ClientConnection> connections, @Nullable String queue) {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (ClientConnection connection : connections) {
            for (ChannelInfo channel : connection.channels()) {
                for (ConsumerInfo consumer : channel.consumers()) {
                    if (queue == null || consumer.queue().equals(queue)) {
                        items.add(toJson(request, connection, channel, consumer));
                    }
                }
            }
        }
        return items;
    }
}
