package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.ClientConnections.Listing;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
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

    private final CounterRateTracker rates;
    private final ListPager<ClientConnection, ConnectionJson> connections;
    private final ListPager<Channel, ChannelJson> channels;
    private final ListPager<Consumer, ConsumerJson> consumers;

    private record Channel(
            ClientConnection connection, ConnectionInfo connectionInfo, ChannelInfo info) {}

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
                        connection -> ConnectionJson.of(connection, rates));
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
        void run(AdminRequest request, Messaging messaging, Listing all) throws BadRequestException;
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
                                                handler.run(
                                                        request,
                                                        messaging,
                                                        visible(request, messaging, all));
                                            } catch (BadRequestException invalid) {
                                                request.reject(invalid);
                                            }
                                        }));
    }

    private static Listing visible(AdminRequest request, Messaging messaging, Listing all) {
        BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
        return new Listing(
                all.connections().stream()
                        .filter(connection -> guard.isVisible(connection.info().vhost()))
                        .toList(),
                all.missingNodes(),
                all.hasAllReachable());
    }

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.route(
                        HttpMethod.GET,
                        BASE + "connections",
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(ConnectionListJson.class),
                        withAllConnections(this::list)),
                support.route(
                        HttpMethod.GET,
                        CONNECTION,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(ConnectionDetailsJson.class),
                        withAllConnections(this::show)),
                support.route(
                        HttpMethod.DELETE,
                        CONNECTION,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        withAllConnections(ConnectionCalls::close)),
                support.route(
                        HttpMethod.DELETE,
                        CONNECTION + "/channels/{channel}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        withAllConnections(ConnectionCalls::closeChannel)),
                support.route(
                        HttpMethod.GET,
                        BASE + "channels",
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(ChannelListJson.class),
                        withAllConnections(this::listChannels)),
                support.route(
                        HttpMethod.GET,
                        BASE + "consumers",
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(ConsumerListJson.class),
                        withAllConnections(this::consumers)));
    }

    /// A search matches a client's address, user and self-reported name.
    private static String searchText(ClientConnection connection) {
        ConnectionInfo info = connection.info();
        return info.name() + " " + info.user() + " " + info.clientName();
    }

    /// Returns the connections of the virtual host in the query, or all if it names none.
    private static List<ClientConnection> filterByVhost(AdminRequest request, Listing all)
            throws BadRequestException {
        String vhost = request.query("vhost", "");
        List<ClientConnection> found = new ArrayList<>();
        for (ClientConnection connection : all.connections()) {
            if (vhost.isEmpty() || connection.info().vhost().equals(vhost)) {
                found.add(connection);
            }
        }
        return found;
    }

    private void list(AdminRequest request, Messaging messaging, Listing all)
            throws BadRequestException {
        request.respond(
                200,
                new ConnectionListJson(
                        all.warnings(), connections.page(request, filterByVhost(request, all))));
    }

    private void listChannels(AdminRequest request, Messaging messaging, Listing all)
            throws BadRequestException {
        List<Channel> found = channels(request, all).toList();
        request.respond(200, new ChannelListJson(all.warnings(), channels.page(request, found)));
    }

    private void consumers(AdminRequest request, Messaging messaging, Listing all)
            throws BadRequestException {
        String queue = request.query("queue", "");
        List<Consumer> found =
                channels(request, all)
                        .flatMap(channel -> consumers(channel, messaging))
                        .filter(each -> queue.isEmpty() || each.info.queue().equals(queue))
                        .toList();
        request.respond(200, new ConsumerListJson(all.warnings(), consumers.page(request, found)));
    }

    private static Stream<Channel> channels(AdminRequest request, Listing all)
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
    private static @Nullable ClientConnection findConnection(AdminRequest request, Listing all) {
        for (ClientConnection connection : all.connections()) {
            if (connection.id().equals(request.pathParam(0))) {
                return connection;
            }
        }
        String message = "connection not found: " + request.pathParam(0);
        if (!all.missingNodes().isEmpty()) {
            message += "; no response from " + String.join(", ", all.missingNodes());
        }
        request.respondError(404, "no-connection", message, "");
        return null;
    }

    private void show(AdminRequest request, Messaging messaging, Listing all) {
        ClientConnection connection = findConnection(request, all);
        if (connection != null) {
            List<ChannelDetailsJson> details =
                    channels(connection).map(channel -> toDetails(channel, messaging)).toList();
            request.respond(
                    200,
                    ConnectionDetailsJson.of(
                            ConnectionJson.of(connection, rates), connection.info(), details));
        }
    }

    private static void close(AdminRequest request, Messaging messaging, Listing all)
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
            request.respond(200, new ChangedTopologyJson(true));
        }
    }

    private static void closeChannel(AdminRequest request, Messaging messaging, Listing all)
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
            request.respond(200, new ChangedTopologyJson(true));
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

    private static ChannelDetailsJson toDetails(Channel channel, Messaging messaging) {
        return new ChannelDetailsJson(
                toJson(channel),
                consumers(channel, messaging).map(ConnectionCalls::toJson).toList());
    }

    private static ChannelJson toJson(Channel channel) {
        return ChannelJson.of(channel.connection.id(), channel.connectionInfo, channel.info);
    }

    /// Returns the stats of the consumer's queue.
    private static QueueStats queueStats(Consumer consumer) {
        VhostView vhost =
                consumer.messaging.topology().view().vhost(consumer.channel.connectionInfo.vhost());
        QueueView queue = vhost == null ? null : vhost.queue(consumer.info.queue());
        return queue == null ? QueueStats.NONE : consumer.messaging.stats(queue);
    }

    private static ConsumerJson toJson(Consumer consumer) {
        Channel channel = consumer.channel;
        return ConsumerJson.of(
                channel.connection.id(),
                channel.connectionInfo,
                channel.info,
                consumer.info,
                () -> queueStats(consumer));
    }
}
