package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// `/api/v1/messaging/connections`, `channels` and `consumers`: lists the clients of all nodes, and
/// closes connections and channels.
final class ConnectionCalls {

    private static final String BASE = "/api/v1/messaging/";
    private static final String CONNECTION = BASE + "connections/{connection}";
    private static final String DEFAULT_REASON = "closed through the admin API";
    private static final int MAX_REASON_LENGTH = 200;

    /// The client properties that identify a client, the most specific first.
    private static final List<String> CLIENT_NAME_PROPERTIES =
            List.of("connection_name", "product");

    private final CounterRateTracker rates;
    private final ListPager<ClientConnection> connections;
    private final ListPager<Channel> channels;
    private final ListPager<Consumer> consumers;

    private record Channel(
            ClientConnection findConnection, ConnectionInfo connectionInfo, ChannelInfo info) {}

    private record Consumer(Channel channel, ConsumerInfo info, Messaging messaging) {}

    /// @param rates confined to this head's event loop
    ConnectionCalls(CounterRateTracker rates) {
        this.rates = rates;
        this.connections =
                new ListPager<>(
                        ConnectionCalls::searchText,
                        Map.of(
                                "name",
                                Comparator.comparing(c -> c.info().name()),
                                "user",
                                Comparator.comparing(c -> c.info().user()),
                                "channels",
                                Comparator.comparingInt(c -> c.channels().size()),
                                "connectedAtMs",
                                Comparator.comparingLong(c -> c.info().connectedAtMs())),
                        this::toJson);
        this.channels =
                new ListPager<>(
                        channel -> channel.info.name() + " " + channel.connectionInfo.user(),
                        Map.of(
                                "name",
                                Comparator.comparing(c -> c.info.name()),
                                "unacked",
                                Comparator.comparingLong(c -> c.info.unacked())),
                        ConnectionCalls::toJson);
        this.consumers =
                new ListPager<>(
                        consumer -> consumer.info.tag() + " " + consumer.info.queue(),
                        Map.of("tag", Comparator.comparing(c -> c.info.tag())),
                        ConnectionCalls::toJson);
    }

    /// Handles a request, given the connections of all nodes.
    private interface ConnectionsHandler {
        void run(AdminRequest request, Messaging messaging, List<ClientConnection> all)
                throws BadRequestException;
    }

    private static MessagingCallSupport.MessagingHandler withAllConnections(
            ConnectionsHandler handler) {
        return (request, messaging) ->
                messaging
                        .clients()
                        .clusterConnections()
                        .thenAccept(
                                request.onLoop(
                                        all -> {
                                            try {
                                                handler.run(request, messaging, all);
                                            } catch (BadRequestException invalid) {
                                                request.reject(invalid);
                                            }
                                        }));
    }

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.route(
                        HttpMethod.GET,
                        BASE + "connections",
                        AdminPermission.READ,
                        withAllConnections(this::list)),
                support.route(
                        HttpMethod.GET,
                        CONNECTION,
                        AdminPermission.READ,
                        withAllConnections(this::show)),
                support.route(
                        HttpMethod.DELETE,
                        CONNECTION,
                        AdminPermission.CHANGE,
                        withAllConnections(ConnectionCalls::close)),
                support.route(
                        HttpMethod.DELETE,
                        CONNECTION + "/channels/{channel}",
                        AdminPermission.CHANGE,
                        withAllConnections(ConnectionCalls::closeChannel)),
                support.route(
                        HttpMethod.GET,
                        BASE + "channels",
                        AdminPermission.READ,
                        withAllConnections(
                                (request, messaging, all) ->
                                        channels.respond(
                                                request, channels(request, all).toList()))),
                support.route(
                        HttpMethod.GET,
                        BASE + "consumers",
                        AdminPermission.READ,
                        withAllConnections(this::consumers)));
    }

    /// A search matches a client's address, user and self-reported name.
    private static String searchText(ClientConnection connection) {
        ConnectionInfo info = connection.info();
        return info.name() + " " + info.user() + " " + clientName(info.clientProperties());
    }

    /// Returns the connections of the virtual host in the query, or all if it names none.
    private static List<ClientConnection> filterByVhost(
            AdminRequest request, List<ClientConnection> all) throws BadRequestException {
        String vhost = request.query("vhost", "");
        List<ClientConnection> found = new ArrayList<>();
        for (ClientConnection connection : all) {
            if (vhost.isEmpty() || connection.info().vhost().equals(vhost)) {
                found.add(connection);
            }
        }
        return found;
    }

    private void list(AdminRequest request, Messaging messaging, List<ClientConnection> all)
            throws BadRequestException {
        connections.respond(request, filterByVhost(request, all));
    }

    private void consumers(AdminRequest request, Messaging messaging, List<ClientConnection> all)
            throws BadRequestException {
        String queue = request.query("queue", "");
        consumers.respond(
                request,
                channels(request, all)
                        .flatMap(channel -> consumers(channel, messaging))
                        .filter(each -> queue.isEmpty() || each.info.queue().equals(queue))
                        .toList());
    }

    private static Stream<Channel> channels(AdminRequest request, List<ClientConnection> all)
            throws BadRequestException {
        return filterByVhost(request, all).stream().flatMap(ConnectionCalls::channels);
    }

    private static Stream<Channel> channels(ClientConnection connection) {
        ConnectionInfo info = connection.info();
        return connection.channels().stream()
                .map(channel -> new Channel(connection, info, channel));
    }

    private static Stream<Consumer> consumers(Channel channel, Messaging messaging) {
        return channel.info.consumers().stream()
                .map(info -> new Consumer(channel, info, messaging));
    }

    /// Returns the connection named in the path. Responds with 404 and returns `null` if it does
    /// not exist.
    private static @Nullable ClientConnection findConnection(
            AdminRequest request, List<ClientConnection> all) {
        for (ClientConnection connection : all) {
            if (connection.id().equals(request.pathParam(0))) {
                return connection;
            }
        }
        request.respondError(
                404, "no-connection", "connection not found: " + request.pathParam(0), "");
        return null;
    }

    private void show(AdminRequest request, Messaging messaging, List<ClientConnection> all) {
        ClientConnection connection = findConnection(request, all);
        if (connection != null) {
            Map<String, @Nullable Object> fields = toJson(connection);
            ConnectionInfo info = connection.info();
            fields.put("clientProperties", AdminFieldTableJson.toJson(info.clientProperties()));
            fields.put("authMechanism", info.authMechanism());
            fields.put("channelMax", info.channelMax());
            fields.put("frameMax", info.frameMax());
            fields.put("heartbeatSeconds", info.heartbeatSeconds());
            fields.put(
                    "channelItems",
                    channels(connection)
                            .map(
                                    channel -> {
                                        Map<String, @Nullable Object> each = toJson(channel);
                                        each.put(
                                                "consumerItems",
                                                consumers(channel, messaging)
                                                        .map(ConnectionCalls::toJson)
                                                        .toList());
                                        return each;
                                    })
                            .toList());
            request.respond(200, fields);
        }
    }

    private static void close(AdminRequest request, Messaging messaging, List<ClientConnection> all)
            throws BadRequestException {
        String reason = parseReason(request);
        ClientConnection connection = findConnection(request, all);
        if (connection != null) {
            AdminAuditLog.log(
                    request.principal(),
                    "closing of connection %s of user %s"
                            .formatted(connection.info().name(), connection.info().user()),
                    reason);
            connection.close(reason);
            request.respond(200, Map.of("changed", true));
        }
    }

    private static void closeChannel(
            AdminRequest request, Messaging messaging, List<ClientConnection> all)
            throws BadRequestException {
        String reason = parseReason(request);
        ClientConnection connection = findConnection(request, all);
        if (connection == null) {
            return;
        }
        ChannelInfo channel =
                connection.channels().stream()
                        .filter(
                                open ->
                                        Integer.toString(open.number())
                                                .equals(request.pathParam(1)))
                        .findFirst()
                        .orElse(null);
        if (channel == null) {
            request.respondError(
                    404,
                    "no-channel",
                    "connection %s has no channel %s"
                            .formatted(request.pathParam(0), request.pathParam(1)),
                    "");
        } else {
            AdminAuditLog.log(request.principal(), "closing of channel " + channel.name(), reason);
            connection.closeChannel(channel.number(), reason);
            request.respond(200, Map.of("changed", true));
        }
    }

    private static String parseReason(AdminRequest request) throws BadRequestException {
        String reason = request.query("reason", DEFAULT_REASON);
        if (reason.length() > MAX_REASON_LENGTH) {
            throw new BadRequestException(
                    "reason", "the reason is too long", MAX_REASON_LENGTH + " characters");
        }
        return reason;
    }

    private static String clientName(FieldTable properties) {
        for (String name : CLIENT_NAME_PROPERTIES) {
            if (properties.get(name) instanceof String text && !text.isEmpty()) {
                return text;
            }
        }
        return "";
    }

    private Map<String, @Nullable Object> toJson(ClientConnection connection) {
        ConnectionInfo info = connection.info();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", connection.id());
        fields.put("node", connection.node());
        fields.put("name", info.name());
        fields.put("client", clientName(info.clientProperties()));
        fields.put("user", info.user());
        fields.put("vhost", info.vhost());
        fields.put("protocol", info.protocol());
        fields.put("tls", info.tls());
        fields.put("state", info.state());
        fields.put("connectedAtMs", info.connectedAtMs());
        fields.put("channels", connection.channels().size());
        fields.put("bytesIn", info.bytesIn());
        fields.put("bytesOut", info.bytesOut());
        fields.put("bytesInRate", rates.rate("in " + connection.id(), info.bytesIn()));
        fields.put("bytesOutRate", rates.rate("out " + connection.id(), info.bytesOut()));
        return fields;
    }

    private static Map<String, @Nullable Object> toJson(Channel channel) {
        ChannelInfo info = channel.info;
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("connection", channel.findConnection.id());
        fields.put("number", info.number());
        fields.put("name", info.name());
        fields.put("user", channel.connectionInfo.user());
        fields.put("vhost", channel.connectionInfo.vhost());
        fields.put("state", info.state());
        fields.put("confirm", info.confirm());
        fields.put("transactional", info.transactional());
        fields.put("prefetch", info.prefetch());
        fields.put("globalPrefetch", info.globalPrefetch());
        fields.put("unacked", info.unacked());
        fields.put("unconfirmed", info.unconfirmed());
        fields.put("published", info.published());
        fields.put("delivered", info.delivered());
        fields.put("acked", info.acked());
        fields.put("consumers", info.consumers().size());
        return fields;
    }

    /// Returns the stats of the consumer's queue.
    private static QueueStats queueStats(Consumer consumer) {
        VhostView vhost =
                consumer.messaging.topology().view().vhost(consumer.channel.connectionInfo.vhost());
        QueueView queue = vhost == null ? null : vhost.queue(consumer.info.queue());
        return queue == null ? QueueStats.NONE : consumer.messaging.stats(queue);
    }

    private static Map<String, @Nullable Object> toJson(Consumer consumer) {
        Channel channel = consumer.channel;
        ConsumerInfo info = consumer.info;
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("tag", info.tag());
        fields.put("queue", info.queue());
        fields.put("vhost", channel.connectionInfo.vhost());
        fields.put("connection", channel.findConnection.id());
        fields.put("connectionName", channel.connectionInfo.name());
        fields.put("client", clientName(channel.connectionInfo.clientProperties()));
        fields.put("user", channel.connectionInfo.user());
        fields.put("channel", channel.info.number());
        fields.put("channelUnacked", channel.info.unacked());
        fields.put("autoAck", info.autoAck());
        fields.put("exclusive", info.exclusive());
        fields.put("prefetch", info.prefetch());
        fields.put("active", info.active());
        if (info.nextOffset() >= 0) {
            fields.put("nextOffset", info.nextOffset());
            fields.put("lag", info.lag(queueStats(consumer)));
        }
        fields.put("arguments", AdminFieldTableJson.toJson(info.arguments()));
        return fields;
    }
}
