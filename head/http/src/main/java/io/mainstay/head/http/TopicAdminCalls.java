package io.mainstay.head.http;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChangeOutcome;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Manages topics and consumer groups under `/api/v1/messaging`.
///
/// @param logs `null` if this node serves no topics, as is `groups`
record TopicAdminCalls(@Nullable TopicStore logs, @Nullable ConsumerGroupAdmin groups) {

    private static final String TOPICS = "/api/v1/messaging/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final String RECORDS = TOPIC + "/partitions/{partition}/records";
    private static final String GROUPS = "/api/v1/messaging/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String GROUP_OFFSETS = GROUP + "/topics/{topic}";

    private interface ServiceHandler<T> {
        void run(AdminRequest request, T service) throws BadRequestException;
    }

    List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        TOPICS,
                        AdminPermission.READ,
                        logs,
                        TopicAdminCalls::listTopics),
                route(
                        HttpMethod.GET,
                        TOPIC,
                        AdminPermission.READ,
                        logs,
                        TopicAdminCalls::showTopic),
                route(HttpMethod.PUT, TOPIC, AdminPermission.CHANGE, logs, TopicAdminCalls::put),
                route(
                        HttpMethod.DELETE,
                        TOPIC,
                        AdminPermission.CHANGE,
                        logs,
                        TopicAdminCalls::delete),
                route(
                        HttpMethod.GET,
                        RECORDS,
                        AdminPermission.CHANGE,
                        logs,
                        TopicRecordCalls::browse),
                route(
                        HttpMethod.GET,
                        GROUPS,
                        AdminPermission.READ,
                        groups,
                        TopicAdminCalls::groups),
                route(
                        HttpMethod.GET,
                        GROUP,
                        AdminPermission.READ,
                        groups,
                        TopicAdminCalls::showGroup),
                route(
                        HttpMethod.PUT,
                        GROUP_OFFSETS,
                        AdminPermission.CHANGE,
                        groups,
                        this::resetOffsets));
    }

    private static <T> AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            @Nullable T service,
            ServiceHandler<T> handler) {
        return new AdminRoute(
                method,
                path,
                permission,
                request -> {
                    if (service == null) {
                        request.respondError(
                                503, "topics", "topics are not available on this node", "");
                    } else {
                        handler.run(request, service);
                    }
                });
    }

    private static void listTopics(AdminRequest request, TopicStore logs) {
        List<Map<String, Object>> items = new ArrayList<>();
        for (TopicView topic : logs.topics().all()) {
            long records = 0;
            long bytes = 0;
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionOffsets position = logs.localOffsets(topic, i);
                records += position == null ? 0 : position.end() - position.start();
                bytes += position == null ? 0 : position.bytes();
            }
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", topic.name());
            fields.put("partitions", topic.partitions());
            fields.put("records", records);
            fields.put("bytes", bytes);
            items.add(fields);
        }
        request.respond(200, Map.of("items", items));
    }

    private static @Nullable TopicView findTopic(AdminRequest request, TopicStore logs) {
        TopicView topic = logs.topics().topic(request.pathParam(0));
        if (topic == null) {
            request.respondError(
                    404, "no-topic", "topic not found: '" + request.pathParam(0) + "'", "");
        }
        return topic;
    }

    private static void showTopic(AdminRequest request, TopicStore logs) {
        TopicView topic = findTopic(request, logs);
        if (topic == null) {
            return;
        }
        List<Map<String, @Nullable Object>> partitions = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            PartitionOffsets position = logs.localOffsets(topic, i);
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("partition", i);
            fields.put("raftGroup", topic.raftGroups().get(i));
            fields.put("start", position == null ? null : position.start());
            fields.put("end", position == null ? null : position.end());
            fields.put("bytes", position == null ? null : position.bytes());
            partitions.add(fields);
        }
        Map<String, String> settings = new TreeMap<>();
        for (TopicSetting setting : TopicSetting.values()) {
            settings.put(setting.key(), topic.setting(setting));
        }
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("name", topic.name());
        response.put("id", topic.id().toString());
        response.put("partitions", partitions);
        response.put("changed", topic.settings());
        response.put("settings", settings);
        request.respond(200, response);
    }

    /// Creates the topic or, if it exists, adds partitions and applies the given settings.
    private static void put(AdminRequest request, TopicStore logs) {
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                body -> {
                    int partitions = body.intValue("partitions", 1, Integer.MAX_VALUE, 0);
                    Map<String, String> settings = body.stringMap("settings");
                    body.rejectUnknownFields();
                    String name = request.pathParam(0);
                    TopicView existing = logs.topics().topic(name);
                    if (existing == null) {
                        int partitionCount = Math.max(1, partitions);
                        change(
                                request,
                                logs,
                                new TopicChange.Create(name, partitionCount, settings));
                    } else if (partitions != 0 && partitions != existing.partitions()) {
                        change(
                                request,
                                logs,
                                new TopicChange.Grow(name, partitions),
                                () -> configure(request, logs, name, settings));
                    } else {
                        configure(request, logs, name, settings);
                    }
                });
    }

    private static void configure(
            AdminRequest request, TopicStore logs, String name, Map<String, String> settings) {
        change(request, logs, new TopicChange.Configure(name, new TreeMap<>(settings)));
    }

    private static void delete(AdminRequest request, TopicStore logs) {
        if (findTopic(request, logs) != null) {
            change(request, logs, new TopicChange.Delete(request.pathParam(0)));
        }
    }

    private static void change(AdminRequest request, TopicStore logs, TopicChange change) {
        change(request, logs, change, () -> request.respond(200, Map.of("name", change.name())));
    }

    private static void change(
            AdminRequest request, TopicStore logs, TopicChange change, Runnable onSuccess) {
        Consumer<TopicChangeOutcome> response =
                request.onLoop(
                        outcome -> {
                            switch (outcome) {
                                case TopicChangeOutcome.Done _ -> onSuccess.run();
                                case TopicChangeOutcome.Rejected(var reason, String message) ->
                                        request.respondError(
                                                status(reason), reason.name(), message, "");
                                case TopicChangeOutcome.Unknown(String message) ->
                                        request.respondError(
                                                503,
                                                "UNKNOWN",
                                                message,
                                                "a retry of the same request");
                            }
                        });
        logs.change(change)
                .thenAccept(
                        outcome -> {
                            AdminAuditLog.log(
                                    request.principal(),
                                    change.toString(),
                                    outcome instanceof TopicChangeOutcome.Done ? "done" : "failed");
                            response.accept(outcome);
                        });
    }

    private static int status(TopicChangeOutcome.Reason reason) {
        return switch (reason) {
            case EXISTS -> 409;
            case NOT_FOUND -> 404;
            case BAD_NAME, BAD_PARTITIONS, BAD_SETTING -> 400;
            case UNAVAILABLE -> 503;
        };
    }

    private static void groups(AdminRequest request, ConsumerGroupAdmin groups) {
        Consumer<List<ConsumerGroupAdmin.Group>> response =
                request.onLoop(
                        all ->
                                request.respond(
                                        200,
                                        Map.of(
                                                "items",
                                                all.stream()
                                                        .map(TopicAdminCalls::groupSummary)
                                                        .toList())));
        respond(request, groups.list(), response);
    }

    private static <T> void respond(
            AdminRequest request, CompletableFuture<T> result, Consumer<T> response) {
        Consumer<Throwable> failed =
                request.onLoop(
                        cause ->
                                request.respondError(
                                        503,
                                        "UNAVAILABLE",
                                        ConsumerGroupAdmin.UNAVAILABLE,
                                        "a retry of the same request"));
        result.whenComplete(
                (value, cause) -> {
                    if (cause == null) {
                        response.accept(value);
                    } else {
                        failed.accept(cause);
                    }
                });
    }

    private static Map<String, Object> groupSummary(ConsumerGroupAdmin.Group group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", group.name());
        fields.put("state", group.state());
        fields.put("protocol", group.protocol());
        return fields;
    }

    private static void showGroup(AdminRequest request, ConsumerGroupAdmin groups) {
        Consumer<ConsumerGroupAdmin.Details> response =
                request.onLoop(
                        details -> {
                            if (details.members().isEmpty() && details.offsets().isEmpty()) {
                                request.respondError(
                                        404,
                                        "no-group",
                                        "consumer group not found: '" + details.name() + "'",
                                        "");
                            } else {
                                request.respond(200, groupDetails(details));
                            }
                        });
        respond(request, groups.describe(request.pathParam(0)), response);
    }

    private void resetOffsets(AdminRequest request, ConsumerGroupAdmin service) {
        TopicView topic = logs == null ? null : logs.topics().topic(request.pathParam(1));
        if (topic == null) {
            request.respondError(
                    404, "no-topic", "topic not found: '" + request.pathParam(1) + "'", "");
            return;
        }
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                body -> {
                    ConsumerGroupAdmin.ResetTarget to = parseTarget(body.requiredString("to"));
                    boolean dryRun = body.booleanValue("dryRun", false);
                    body.rejectUnknownFields();
                    Consumer<ConsumerGroupAdmin.ResetOutcome> response =
                            request.onLoop(
                                    outcome -> onOffsetsReset(request, topic, outcome, dryRun));
                    service.resetOffsets(request.pathParam(0), topic, to, dryRun)
                            .thenAccept(response);
                });
    }

    private static ConsumerGroupAdmin.ResetTarget parseTarget(String to)
            throws BadRequestException {
        if (to.equals("earliest")) {
            return new ConsumerGroupAdmin.ResetTarget.Earliest();
        }
        if (to.equals("latest")) {
            return new ConsumerGroupAdmin.ResetTarget.Latest();
        }
        try {
            return to.matches("\\d+")
                    ? new ConsumerGroupAdmin.ResetTarget.Offset(Long.parseLong(to))
                    : new ConsumerGroupAdmin.ResetTarget.Since(
                            OffsetDateTime.parse(to).toInstant().toEpochMilli());
        } catch (DateTimeParseException | NumberFormatException e) {
            throw new BadRequestException(
                    "bad-target",
                    "'to' has an invalid value: '%s'".formatted(to),
                    "earliest, latest, an offset, or a time such as 2026-12-24T18:00:00Z");
        }
    }

    private static void onOffsetsReset(
            AdminRequest request,
            TopicView topic,
            ConsumerGroupAdmin.ResetOutcome outcome,
            boolean dryRun) {
        if (!dryRun) {
            AdminAuditLog.log(
                    request.principal(),
                    "offset reset of group %s for topic %s"
                            .formatted(request.pathParam(0), topic.name()),
                    outcome instanceof ConsumerGroupAdmin.ResetOutcome.Done ? "done" : "failed");
        }
        switch (outcome) {
            case ConsumerGroupAdmin.ResetOutcome.Rejected(String message) ->
                    request.respondError(409, "not-moved", message, "");
            case ConsumerGroupAdmin.ResetOutcome.Done(
                            List<ConsumerGroupAdmin.OffsetChange> moves) -> {
                List<Map<String, Object>> partitions = new ArrayList<>();
                for (ConsumerGroupAdmin.OffsetChange move : moves) {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    fields.put("partition", move.partition());
                    fields.put("from", move.from());
                    fields.put("to", move.to());
                    partitions.add(fields);
                }
                request.respond(200, Map.of("dryRun", dryRun, "partitions", partitions));
            }
        }
    }

    private static Map<String, Object> groupDetails(ConsumerGroupAdmin.Details details) {
        List<Map<String, Object>> members = new ArrayList<>();
        for (ConsumerGroupAdmin.Member member : details.members()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("id", member.id());
            fields.put("client", member.client());
            fields.put("host", member.host());
            members.add(fields);
        }
        List<Map<String, Object>> positions = new ArrayList<>();
        for (ConsumerGroupAdmin.GroupOffset position : details.offsets()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", position.topic());
            fields.put("partition", position.partition());
            fields.put("offset", position.offset());
            fields.put("end", position.end());
            fields.put("lag", position.lag());
            positions.add(fields);
        }
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("name", details.name());
        response.put("members", members);
        response.put("positions", positions);
        return response;
    }
}
