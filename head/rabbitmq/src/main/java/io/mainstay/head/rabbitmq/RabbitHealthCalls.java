package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.NodeStatus.PeerAlarm;
import io.mainstay.head.rabbitmq.RabbitNodeInfo.Listener;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Handles `/api/health/checks/…`, which respond with 200 if healthy and 503 otherwise, and the
/// aliveness test, which publishes a message and fetches it.
final class RabbitHealthCalls {

    private static final String CHECKS = "/api/health/checks/";

    /// Since RabbitMQ 4.1.
    private static final String LEADER_CHECKS = CHECKS + "quorum-queues-without-elected-leaders/";

    private static final String PROBE_QUEUE = "aliveness-test";

    private RabbitHealthCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        CHECKS + "alarms",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkAlarms),
                ManagementRoute.get(
                        CHECKS + "local-alarms",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkLocalAlarms),
                ManagementRoute.get(
                        CHECKS + "port-listener/{port}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkPortListener),
                ManagementRoute.get(
                        CHECKS + "protocol-listener/{protocol}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkProtocolListener),
                ManagementRoute.get(
                        CHECKS + "certificate-expiration/{within}/{unit}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkCertificateExpiration),
                ManagementRoute.get(
                        CHECKS + "virtual-hosts",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkReady),
                ManagementRoute.get(
                        CHECKS + "is-in-service",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkReady),
                ManagementRoute.get(
                        CHECKS + "ready-to-serve-clients",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkReady),
                ManagementRoute.get(
                        LEADER_CHECKS + "all-vhosts",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkQueueLeaders),
                ManagementRoute.get(
                        LEADER_CHECKS + "all-vhosts/pattern/{pattern}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkQueueLeaders),
                ManagementRoute.get(
                        LEADER_CHECKS + "vhost/{vhost}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkQueueLeaders),
                ManagementRoute.get(
                        LEADER_CHECKS + "vhost/{vhost}/pattern/{pattern}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkQueueLeaders),
                ManagementRoute.get(
                        CHECKS + "metadata-store/initialized",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkReady),
                ManagementRoute.get(
                        CHECKS + "metadata-store/initialized/with-data",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkReady),
                ManagementRoute.get(
                        CHECKS + "below-node-connection-limit",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkConnectionLimit),
                ManagementRoute.get(
                        CHECKS + "node-is-quorum-critical",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkQuorumCritical),
                ManagementRoute.get(
                        CHECKS + "node-is-mirror-sync-critical",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkMirrorSyncCritical),
                ManagementRoute.get(
                        "/api/healthchecks/node",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkNode),
                ManagementRoute.get(
                        "/api/healthchecks/node/{node}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::checkNode),
                ManagementRoute.get(
                        "/api/aliveness-test/{vhost}",
                        RequiredUserTag.MANAGEMENT,
                        RabbitHealthCalls::runAlivenessTest));
    }

    private static RabbitNodeInfo nodeInfo(RabbitRequest request) {
        return request.services().config().nodeInfo().get();
    }

    private static Map<String, Object> ok() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", "ok");
        return fields;
    }

    private static Map<String, Object> failed(String reason) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", "failed");
        fields.put("reason", reason);
        return fields;
    }

    private static void checkAlarms(RabbitRequest request) {
        respondWithAlarms(request, nodeInfo(request).peerAlarms(), "in the cluster");
    }

    private static void checkLocalAlarms(RabbitRequest request) {
        respondWithAlarms(request, List.of(), "on the node");
    }

    private static void respondWithAlarms(
            RabbitRequest request, List<PeerAlarm> peers, String where) {
        RabbitNodeInfo info = nodeInfo(request);
        List<Map<String, Object>> alarms = new ArrayList<>();
        addAlarms(alarms, request.services().config().node(), info.memoryAlarm(), info.diskAlarm());
        peers.forEach(
                peer ->
                        addAlarms(
                                alarms,
                                RabbitQueueJson.rabbitNodeName(peer.node()),
                                peer.memoryLow(),
                                peer.diskLow()));
        if (alarms.isEmpty()) {
            request.respond(200, ok());
            return;
        }
        Map<String, Object> fields = failed("There are alarms in effect " + where);
        fields.put("alarms", alarms);
        request.respond(503, fields);
    }

    private static void addAlarms(
            List<Map<String, Object>> alarms, String node, boolean memory, boolean disk) {
        if (memory) {
            alarms.add(Map.of("node", node, "resource", "memory"));
        }
        if (disk) {
            alarms.add(Map.of("node", node, "resource", "disk"));
        }
    }

    private static void checkPortListener(RabbitRequest request) throws ManagementApiException {
        int port;
        try {
            port = Integer.parseInt(request.pathParam("port"));
        } catch (NumberFormatException e) {
            throw ManagementApiException.badRequest(
                    "Port must be a number, but is '" + request.pathParam("port") + "'");
        }
        List<Integer> ports = nodeInfo(request).listeners().stream().map(Listener::port).toList();
        respondWithListenerCheck(request, "port", "ports", port, ports);
    }

    private static void checkProtocolListener(RabbitRequest request) {
        List<String> protocols =
                nodeInfo(request).listeners().stream().map(Listener::protocol).toList();
        respondWithListenerCheck(
                request,
                "protocol",
                "protocols",
                canonicalProtocol(request.pathParam("protocol")),
                protocols);
    }

    /// Maps RabbitMQ's aliases of the supported protocols to listener names.
    private static String canonicalProtocol(String protocol) {
        String lower = protocol.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "amqp091", "amqp0.9.1", "amqp0-9-1", "amqp0_9_1", "amqp10", "amqp1.0" -> "amqp";
            case "web-stomp", "web_stomp" -> "http/web-stomp";
            case "web-mqtt", "web_mqtt" -> "http/web-mqtt";
            case "amqps" -> "amqp/ssl";
            case "http1", "http1.1", "http_api", "management", "management_ui", "ui" -> "http";
            default -> lower;
        };
    }

    private static <T> void respondWithListenerCheck(
            RabbitRequest request, String one, String pluralField, T expected, List<T> active) {
        if (active.contains(expected)) {
            Map<String, Object> fields = ok();
            fields.put(one, expected);
            request.respond(200, fields);
        } else {
            Map<String, Object> fields = failed("No active listener");
            fields.put("missing", expected);
            fields.put(pluralField, active);
            request.respond(503, fields);
        }
    }

    /// Checks whether the server certificate expires within the given period.
    private static void checkCertificateExpiration(RabbitRequest request)
            throws ManagementApiException {
        long withinMs = withinMs(request.pathParam("within"), request.pathParam("unit"));
        RabbitNodeInfo info = nodeInfo(request);
        RabbitNodeInfo.Certificate certificate = info.certificate();
        long now = request.services().clock().wallMs();
        if (certificate == null || certificate.expiresMs() - now >= withinMs) {
            request.respond(200, ok());
            return;
        }
        Map<String, Object> fields = failed("Certificates expiring");
        List<Map<String, Object>> expired = new ArrayList<>();
        for (Listener listener : info.listeners()) {
            if (listener.tls()) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("node", request.services().config().node());
                one.put("protocol", listener.protocol());
                one.put("interface", listener.host());
                one.put("port", listener.port());
                one.put("certfile", certificate.file());
                one.put("cacertfile", "");
                one.put(
                        "certfile_expires_on",
                        List.of(
                                DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
                                        .withZone(ZoneOffset.UTC)
                                        .format(Instant.ofEpochMilli(certificate.expiresMs()))));
                one.put("cacertfile_expires_on", List.of());
                expired.add(one);
            }
        }
        fields.put("expired", expired);
        request.respond(503, fields);
    }

    private static long withinMs(String within, String unit) throws ManagementApiException {
        long days =
                switch (unit.toLowerCase(Locale.ROOT)) {
                    case "days" -> 1;
                    case "weeks" -> 7;
                    case "months" -> 30;
                    case "years" -> 365;
                    default ->
                            throw ManagementApiException.badRequest(
                                    "Time unit not recognised. Supported units: days, weeks, months, years.");
                };
        try {
            return Math.multiplyExact(days * 86_400_000L, Integer.parseInt(within));
        } catch (NumberFormatException | ArithmeticException e) {
            throw ManagementApiException.badRequest("Invalid expiration value.");
        }
    }

    private static void checkReady(RabbitRequest request) {
        if (nodeInfo(request).ready()) {
            request.respond(200, ok());
        } else {
            request.respond(
                    503,
                    failed("A raft group has no leader, or the journal is not accepting writes"));
        }
    }

    /// Checks the quorum queues of all nodes.
    private static void checkQueueLeaders(RabbitRequest request) throws ManagementApiException {
        List<Map<String, @Nullable Object>> leaderless = new ArrayList<>();
        for (VhostView vhost : request.requestedVhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (queue.type() == QueueView.Type.QUORUM
                        && !request.services().messaging().isAvailable(queue)) {
                    Map<String, @Nullable Object> item = new LinkedHashMap<>();
                    item.put("name", queue.name());
                    item.put("virtual_host", queue.vhost());
                    leaderless.add(item);
                }
            }
        }
        leaderless =
                RabbitListQuery.matchingNames(
                        leaderless,
                        RabbitListQuery.compileFilter(
                                request.pathParams().getOrDefault("pattern", "")));
        if (leaderless.isEmpty()) {
            request.respond(200, ok());
            return;
        }
        Map<String, Object> fields = failed("Detected quorum queues without an elected leader");
        fields.put("queues", leaderless);
        request.respond(503, fields);
    }

    private static void checkConnectionLimit(RabbitRequest request) {
        long max = nodeInfo(request).maxClients();
        long now = request.services().messaging().clients().connections().size();
        if (now < max) {
            request.respond(200, ok());
            return;
        }
        Map<String, Object> fields = failed("node connection limit is reached");
        fields.put("limit", max);
        fields.put("connections", now);
        request.respond(503, fields);
    }

    /// Fails if a raft group would lose its quorum without this node. As in RabbitMQ, a single node
    /// passes.
    private static void checkQuorumCritical(RabbitRequest request) {
        request.await(
                request.services().config().stopCheck().get().toCompletableFuture(),
                check -> {
                    if (check.isOnlyNode()) {
                        Map<String, Object> fields = ok();
                        fields.put("reason", "single node cluster");
                        request.respond(200, fields);
                    } else if (check.isSafe()) {
                        request.respond(200, ok());
                    } else {
                        Map<String, Object> fields =
                                failed("Is this node safe to stop? " + check.message());
                        // RabbitMQ lists the affected queues here; the check covers whole raft
                        // groups.
                        fields.put("queues", List.of());
                        request.respond(503, fields);
                    }
                });
    }

    /// Always passes, because there are no mirrored queues.
    private static void checkMirrorSyncCritical(RabbitRequest request) {
        request.respond(200, ok());
    }

    private static void checkNode(RabbitRequest request) throws ManagementApiException {
        String requested = request.pathParams().get("node");
        if (requested != null && !requested.equals(request.services().config().node())) {
            throw ManagementApiException.notFound();
        }
        RabbitNodeInfo info = nodeInfo(request);
        request.respond(
                200,
                info.ready() && !info.memoryAlarm() && !info.diskAlarm()
                        ? ok()
                        : failed("The node is not ready, or an alarm is in effect"));
    }

    private static void runAlivenessTest(RabbitRequest request) throws ManagementApiException {
        String vhost = request.pathParam(ManagementRoute.VHOST);
        for (Operation operation : Operation.values()) {
            request.checkPermission(operation, PROBE_QUEUE);
        }
        request.changeTopology(
                new TopologyChange.DeclareQueue(
                        vhost, PROBE_QUEUE, false, false, "", FieldTable.EMPTY),
                done -> {
                    QueueView queue = request.vhost().queue(PROBE_QUEUE);
                    ExchangeView exchange = request.vhost().exchange("");
                    if (queue == null || exchange == null) {
                        throw ManagementApiException.unavailable(
                                "The aliveness test queue was deleted during the test");
                    }
                    publishProbe(request, queue);
                });
    }

    private static void publishProbe(RabbitRequest request, QueueView queue) {
        ComposedMessage message =
                new ComposedMessage(
                        "",
                        queue.name(),
                        MessageProperties.NONE,
                        PROBE_QUEUE.getBytes(StandardCharsets.UTF_8),
                        -1,
                        null);
        RabbitQueueCalls.client(request)
                .publish(
                        message,
                        List.of(queue),
                        request.guarded(outcome -> onProbePublished(request, queue, outcome)));
    }

    private static void onProbePublished(
            RabbitRequest request, QueueView queue, PublishOutcome outcome)
            throws ManagementApiException {
        if (outcome != PublishOutcome.CONFIRMED) {
            throw ManagementApiException.unavailable(
                    "The aliveness test message was not confirmed: " + outcome);
        }
        RabbitQueueCalls.client(request)
                .take(
                        queue,
                        request.<GetOutcome>guarded(
                                result -> {
                                    if (!(result instanceof GetOutcome.Fetched)) {
                                        throw ManagementApiException.unavailable(
                                                "The aliveness test message could not be fetched");
                                    }
                                    request.respond(200, ok());
                                }));
    }
}
