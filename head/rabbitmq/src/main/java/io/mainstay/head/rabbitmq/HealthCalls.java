package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.NodeStatus.PeerAlarm;
import io.mainstay.head.rabbitmq.NodeFacts.Listener;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// `/api/health/checks/…`: 200 if all is well, 503 if not; and the aliveness test, which sends a message and takes it back.
final class HealthCalls {

    private static final String CHECKS = "/api/health/checks/";

    /// Since RabbitMQ 4.1.
    private static final String LEADERS = CHECKS + "quorum-queues-without-elected-leaders/";

    private static final String PROBE = "aliveness-test";

    private HealthCalls() {}

    static List<Route> routes() {
        return List.of(
                Route.get(CHECKS + "alarms", Need.MANAGEMENT, HealthCalls::alarms),
                Route.get(CHECKS + "local-alarms", Need.MANAGEMENT, HealthCalls::localAlarms),
                Route.get(CHECKS + "port-listener/{port}", Need.MANAGEMENT, HealthCalls::port),
                Route.get(
                        CHECKS + "protocol-listener/{protocol}",
                        Need.MANAGEMENT,
                        HealthCalls::protocol),
                Route.get(
                        CHECKS + "certificate-expiration/{within}/{unit}",
                        Need.MANAGEMENT,
                        HealthCalls::certificate),
                Route.get(CHECKS + "virtual-hosts", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(CHECKS + "is-in-service", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(CHECKS + "ready-to-serve-clients", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(LEADERS + "all-vhosts", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(
                        LEADERS + "all-vhosts/pattern/{pattern}",
                        Need.MANAGEMENT,
                        HealthCalls::ready),
                Route.get(LEADERS + "vhost/{vhost}", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(
                        LEADERS + "vhost/{vhost}/pattern/{pattern}",
                        Need.MANAGEMENT,
                        HealthCalls::ready),
                Route.get(
                        CHECKS + "metadata-store/initialized", Need.MANAGEMENT, HealthCalls::ready),
                Route.get(
                        CHECKS + "metadata-store/initialized/with-data",
                        Need.MANAGEMENT,
                        HealthCalls::ready),
                Route.get(
                        CHECKS + "below-node-connection-limit",
                        Need.MANAGEMENT,
                        HealthCalls::connections),
                Route.get(CHECKS + "node-is-quorum-critical", Need.MANAGEMENT, HealthCalls::single),
                Route.get(
                        CHECKS + "node-is-mirror-sync-critical",
                        Need.MANAGEMENT,
                        HealthCalls::single),
                Route.get("/api/healthchecks/node", Need.MANAGEMENT, HealthCalls::node),
                Route.get("/api/healthchecks/node/{node}", Need.MANAGEMENT, HealthCalls::node),
                Route.get("/api/aliveness-test/{vhost}", Need.MANAGEMENT, HealthCalls::aliveness));
    }

    private static NodeFacts facts(RabbitRequest request) {
        return request.services().config().facts().get();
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

    private static void alarms(RabbitRequest request) {
        answerAlarms(request, facts(request).peerAlarms(), "in the cluster");
    }

    private static void localAlarms(RabbitRequest request) {
        answerAlarms(request, List.of(), "on the node");
    }

    private static void answerAlarms(RabbitRequest request, List<PeerAlarm> peers, String where) {
        NodeFacts facts = facts(request);
        List<Map<String, Object>> alarms = new ArrayList<>();
        addAlarms(
                alarms, request.services().config().node(), facts.memoryAlarm(), facts.diskAlarm());
        peers.forEach(
                peer ->
                        addAlarms(
                                alarms,
                                QueueShape.rabbit(peer.node()),
                                peer.memoryLow(),
                                peer.diskLow()));
        if (alarms.isEmpty()) {
            request.answer(200, ok());
            return;
        }
        Map<String, Object> fields = failed("There are alarms in effect " + where);
        fields.put("alarms", alarms);
        request.answer(503, fields);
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

    private static void port(RabbitRequest request) throws RefusedException {
        int port;
        try {
            port = Integer.parseInt(request.name("port"));
        } catch (NumberFormatException notANumber) {
            throw RefusedException.bad("a port is a number, not '" + request.name("port") + "'");
        }
        List<Integer> ports = facts(request).listeners().stream().map(Listener::port).toList();
        listening(request, "port", "ports", port, ports);
    }

    private static void protocol(RabbitRequest request) {
        List<String> protocols =
                facts(request).listeners().stream().map(Listener::protocol).toList();
        listening(request, "protocol", "protocols", named(request.name("protocol")), protocols);
    }

    /// What listeners are called, of the names that RabbitMQ takes for the protocols that are spoken here.
    private static String named(String protocol) {
        String lower = protocol.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "amqp091", "amqp0.9.1", "amqp0-9-1", "amqp0_9_1" -> "amqp";
            case "amqps" -> "amqp/ssl";
            case "http1", "http1.1", "http_api", "management", "management_ui", "ui" -> "http";
            default -> lower;
        };
    }

    private static <T> void listening(
            RabbitRequest request, String one, String many, T wanted, List<T> present) {
        if (present.contains(wanted)) {
            Map<String, Object> fields = ok();
            fields.put(one, wanted);
            request.answer(200, fields);
        } else {
            Map<String, Object> fields = failed("No active listener");
            fields.put("missing", wanted);
            fields.put(many, present);
            request.answer(503, fields);
        }
    }

    /// Whether a certificate that clients are shown expires so soon.
    private static void certificate(RabbitRequest request) throws RefusedException {
        long withinMs = withinMs(request.name("within"), request.name("unit"));
        NodeFacts facts = facts(request);
        NodeFacts.Certificate certificate = facts.certificate();
        long now = request.services().clock().wallMs();
        if (certificate == null || certificate.endsMs() - now >= withinMs) {
            request.answer(200, ok());
            return;
        }
        Map<String, Object> fields = failed("Certificates expiring");
        List<Map<String, Object>> expired = new ArrayList<>();
        for (Listener listener : facts.listeners()) {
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
                                        .format(Instant.ofEpochMilli(certificate.endsMs()))));
                one.put("cacertfile_expires_on", List.of());
                expired.add(one);
            }
        }
        fields.put("expired", expired);
        request.answer(503, fields);
    }

    private static long withinMs(String within, String unit) throws RefusedException {
        long days =
                switch (unit.toLowerCase(Locale.ROOT)) {
                    case "days" -> 1;
                    case "weeks" -> 7;
                    case "months" -> 30;
                    case "years" -> 365;
                    default ->
                            throw RefusedException.bad(
                                    "Time unit not recognised. Supported units: days, weeks, months, years.");
                };
        try {
            return Math.multiplyExact(days * 86_400_000L, Integer.parseInt(within));
        } catch (NumberFormatException | ArithmeticException notANumber) {
            throw RefusedException.bad("Invalid expiration value.");
        }
    }

    private static void ready(RabbitRequest request) {
        if (facts(request).ready()) {
            request.answer(200, ok());
        } else {
            request.answer(
                    503, failed("A raft group has no leader, or the journal takes no writes"));
        }
    }

    private static void connections(RabbitRequest request) {
        long most = facts(request).maxClients();
        long now = request.services().messaging().clients().connections().size();
        if (now < most) {
            request.answer(200, ok());
            return;
        }
        Map<String, Object> fields = failed("node connection limit is reached");
        fields.put("limit", most);
        fields.put("connections", now);
        request.answer(503, fields);
    }

    private static void single(RabbitRequest request) {
        Map<String, Object> fields = ok();
        fields.put("reason", "single node cluster");
        request.answer(200, fields);
    }

    private static void node(RabbitRequest request) throws RefusedException {
        String asked = request.names().get("node");
        if (asked != null && !asked.equals(request.services().config().node())) {
            throw RefusedException.notFound();
        }
        NodeFacts facts = facts(request);
        request.answer(
                200,
                facts.ready() && !facts.memoryAlarm() && !facts.diskAlarm()
                        ? ok()
                        : failed("the node is not ready, or an alarm is in effect"));
    }

    private static void aliveness(RabbitRequest request) throws RefusedException {
        String vhost = request.name(Route.VHOST);
        for (Operation operation : Operation.values()) {
            request.needs(operation, PROBE);
        }
        request.change(
                new TopologyChange.DeclareQueue(vhost, PROBE, false, false, "", FieldTable.EMPTY),
                done -> {
                    QueueView queue = request.vhost().queue(PROBE);
                    ExchangeView exchange = request.vhost().exchange("");
                    if (queue == null || exchange == null) {
                        throw RefusedException.unavailable("the queue is gone again");
                    }
                    send(request, queue);
                });
    }

    private static void send(RabbitRequest request, QueueView queue) {
        QueueSession session = QueueCalls.open(request);
        ComposedMessage message =
                new ComposedMessage(
                        "",
                        queue.name(),
                        MessageProperties.NONE,
                        PROBE.getBytes(StandardCharsets.UTF_8),
                        -1,
                        null);
        session.publish(
                message,
                List.of(queue),
                (sequence, outcome) ->
                        request.<PublishOutcome>here(known -> sent(request, session, queue, known))
                                .accept(outcome),
                1);
        session.flush();
    }

    private static void sent(
            RabbitRequest request, QueueSession session, QueueView queue, PublishOutcome outcome)
            throws RefusedException {
        if (outcome != PublishOutcome.CONFIRMED) {
            session.close();
            throw RefusedException.unavailable("the message was not kept: " + outcome);
        }
        session.get(
                queue,
                true,
                request.<GetOutcome>here(
                        got -> {
                            session.close();
                            if (!(got instanceof GetOutcome.Fetched)) {
                                throw RefusedException.unavailable("no message came back");
                            }
                            request.answer(200, ok());
                        }));
    }
}
