package io.mainstay.head.http;

import io.mainstay.log.api.ConsumerGroupAdmin;
import io.mainstay.log.api.PartitionOffsets;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.TopicChange;
import io.mainstay.log.api.TopicChangeOutcome;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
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

/// Topics and consumer groups below `/api/v1/messaging`.
///
/// @param logs `null`: this node serves no topics; `groups` likewise
record LogCalls(@Nullable TopicStore logs, @Nullable ConsumerGroupAdmin groups) {

    private static final String TOPICS = "/api/v1/messaging/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final String RECORDS = TOPIC + "/partitions/{partition}/records";
    private static final String GROUPS = "/api/v1/messaging/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String POSITIONS = GROUP + "/topics/{topic}";

    private interface Call<T> {
        void run(AdminRequest request, T served) throws BadRequestException;
    }

    List<Route> routes() {
        return List.of(
                route(HttpMethod.GET, TOPICS, Right.READ, logs, LogCalls::topics),
                route(HttpMethod.GET, TOPIC, Right.READ, logs, LogCalls::topic),
                route(HttpMethod.PUT, TOPIC, Right.CHANGE, logs, LogCalls::put),
                route(HttpMethod.DELETE, TOPIC, Right.CHANGE, logs, LogCalls::delete),
                route(HttpMethod.GET, RECORDS, Right.CHANGE, logs, RecordCalls::look),
                route(HttpMethod.GET, GROUPS, Right.READ, groups, LogCalls::groups),
                route(HttpMethod.GET, GROUP, Right.READ, groups, LogCalls::group),
                route(HttpMethod.PUT, POSITIONS, Right.CHANGE, groups, this::reset));
    }

    private static <T> Route route(
            HttpMethod method, String path, Right right, @Nullable T served, Call<T> call) {
        return new Route(
                method,
                path,
                right,
                request -> {
                    if (served == null) {
                        request.error(503, "topics", "this node serves no topics", "");
                    } else {
                        call.run(request, served);
                    }
                });
    }

    private static void topics(AdminRequest request, TopicStore logs) {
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
        request.answer(200, Map.of("items", items));
    }

    private static @Nullable TopicView found(AdminRequest request, TopicStore logs) {
        TopicView topic = logs.topics().topic(request.name(0));
        if (topic == null) {
            request.error(404, "no-topic", "there is no topic '" + request.name(0) + "'", "");
        }
        return topic;
    }

    private static void topic(AdminRequest request, TopicStore logs) {
        TopicView topic = found(request, logs);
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
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("name", topic.name());
        answer.put("id", topic.id().toString());
        answer.put("partitions", partitions);
        answer.put("changed", topic.settings());
        answer.put("settings", settings);
        request.answer(200, answer);
    }

    /// Makes the topic, or gives one that is there more partitions and the settings that are named.
    private static void put(AdminRequest request, TopicStore logs) {
        request.body(
                MessagingDoor.BODY_BYTES,
                body -> {
                    int partitions = body.number("partitions", 1, Integer.MAX_VALUE, 0);
                    Map<String, String> settings = body.texts("settings");
                    body.noOthers();
                    String name = request.name(0);
                    TopicView present = logs.topics().topic(name);
                    if (present == null) {
                        int many = Math.max(1, partitions);
                        change(request, logs, new TopicChange.Create(name, many, settings));
                    } else if (partitions != 0 && partitions != present.partitions()) {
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
        if (found(request, logs) != null) {
            change(request, logs, new TopicChange.Delete(request.name(0)));
        }
    }

    private static void change(AdminRequest request, TopicStore logs, TopicChange change) {
        change(request, logs, change, () -> request.answer(200, Map.of("name", change.name())));
    }

    private static void change(AdminRequest request, TopicStore logs, TopicChange change, Runnable then) {
        Consumer<TopicChangeOutcome> answer =
                request.onLoop(
                        outcome -> {
                            switch (outcome) {
                                case TopicChangeOutcome.Done _ -> then.run();
                                case TopicChangeOutcome.Rejected(var reason, String message) ->
                                        request.error(status(reason), reason.name(), message, "");
                                case TopicChangeOutcome.Unknown(String message) ->
                                        request.error(
                                                503, "UNKNOWN", message, "the same call again");
                            }
                        });
        logs.change(change)
                .thenAccept(
                        outcome -> {
                            Audit.note(
                                    request.principal(),
                                    change.toString(),
                                    outcome instanceof TopicChangeOutcome.Done ? "done" : "not done");
                            answer.accept(outcome);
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
        Consumer<List<ConsumerGroupAdmin.Group>> answer =
                request.onLoop(
                        all ->
                                request.answer(
                                        200,
                                        Map.of(
                                                "items",
                                                all.stream().map(LogCalls::item).toList())));
        respond(request, groups.list(), answer);
    }

    private static <T> void respond(
            AdminRequest request, CompletableFuture<T> result, Consumer<T> answer) {
        Consumer<Throwable> failed =
                request.onLoop(
                        cause ->
                                request.error(
                                        503,
                                        "UNAVAILABLE",
                                        ConsumerGroupAdmin.UNAVAILABLE,
                                        "the same call again"));
        result.whenComplete(
                (value, cause) -> {
                    if (cause == null) {
                        answer.accept(value);
                    } else {
                        failed.accept(cause);
                    }
                });
    }

    private static Map<String, Object> item(ConsumerGroupAdmin.Group group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", group.name());
        fields.put("state", group.state());
        fields.put("protocol", group.protocol());
        return fields;
    }

    private static void group(AdminRequest request, ConsumerGroupAdmin groups) {
        Consumer<ConsumerGroupAdmin.Details> answer =
                request.onLoop(
                        details -> {
                            if (details.members().isEmpty() && details.offsets().isEmpty()) {
                                request.error(
                                        404,
                                        "no-group",
                                        "there is no consumer group '" + details.name() + "'",
                                        "");
                            } else {
                                request.answer(200, fields(details));
                            }
                        });
        respond(request, groups.describe(request.name(0)), answer);
    }

    private void reset(AdminRequest request, ConsumerGroupAdmin served) {
        TopicView topic = logs == null ? null : logs.topics().topic(request.name(1));
        if (topic == null) {
            request.error(404, "no-topic", "there is no topic '" + request.name(1) + "'", "");
            return;
        }
        request.body(
                MessagingDoor.BODY_BYTES,
                body -> {
                    ConsumerGroupAdmin.ResetTarget to = target(body.neededText("to"));
                    boolean dryRun = body.flag("dryRun", false);
                    body.noOthers();
                    Consumer<ConsumerGroupAdmin.ResetOutcome> answer =
                            request.onLoop(outcome -> moved(request, topic, outcome, dryRun));
                    served.resetOffsets(request.name(0), topic, to, dryRun).thenAccept(answer);
                });
    }

    private static ConsumerGroupAdmin.ResetTarget target(String to) throws BadRequestException {
        if (to.equals("earliest")) {
            return new ConsumerGroupAdmin.ResetTarget.Earliest();
        }
        if (to.equals("latest")) {
            return new ConsumerGroupAdmin.ResetTarget.Latest();
        }
        try {
            return to.matches("\\d+")
                    ? new ConsumerGroupAdmin.ResetTarget.Offset(Long.parseLong(to))
                    : new ConsumerGroupAdmin.ResetTarget.Since(OffsetDateTime.parse(to).toInstant().toEpochMilli());
        } catch (DateTimeParseException | NumberFormatException e) {
            throw new BadRequestException(
                    "bad-target",
                    "'to' is '%s'".formatted(to),
                    "earliest, latest, an offset, or a time such as 2026-12-24T18:00:00Z");
        }
    }

    private static void moved(
            AdminRequest request, TopicView topic, ConsumerGroupAdmin.ResetOutcome outcome, boolean dryRun) {
        if (!dryRun) {
            Audit.note(
                    request.principal(),
                    "offsets of group %s in topic %s".formatted(request.name(0), topic.name()),
                    outcome instanceof ConsumerGroupAdmin.ResetOutcome.Done ? "done" : "not done");
        }
        switch (outcome) {
            case ConsumerGroupAdmin.ResetOutcome.Rejected(String message) ->
                    request.error(409, "not-moved", message, "");
            case ConsumerGroupAdmin.ResetOutcome.Done(List<ConsumerGroupAdmin.OffsetChange> moves) -> {
                List<Map<String, Object>> partitions = new ArrayList<>();
                for (ConsumerGroupAdmin.OffsetChange move : moves) {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    fields.put("partition", move.partition());
                    fields.put("from", move.from());
                    fields.put("to", move.to());
                    partitions.add(fields);
                }
                request.answer(200, Map.of("dryRun", dryRun, "partitions", partitions));
            }
        }
    }

    private static Map<String, Object> fields(ConsumerGroupAdmin.Details details) {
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
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("name", details.name());
        answer.put("members", members);
        answer.put("positions", positions);
        return answer;
    }
}
