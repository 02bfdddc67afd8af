package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.NamedJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.GroupAdmission;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lists, describes and deletes consumer groups, and resets their offsets, under
/// `/api/v1/messaging/groups`.
final class ConsumerGroupAdminCalls {
    /// Fits an offset for each partition of the largest topic.
    private static final int MAX_OFFSETS_BODY_BYTES = 1 << 20;

    private static final String GROUPS = "/api/v1/messaging/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String GROUP_OFFSETS = GROUP + "/topics/{topic}";

    private ConsumerGroupAdminCalls() {}

    /// @param namespaces `null` if this node serves no topics
    static List<AdminRoute> routes(@Nullable TopicNamespaces namespaces, AdminContext context) {
        return List.of(
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        GROUPS,
                        Action.MONITOR,
                        ResourceType.CONSUMER_GROUP,
                        ResponseType.pageOf(ConsumerGroupJson.class),
                        namespaces,
                        ConsumerGroupAdminCalls::groups),
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        GROUP,
                        Action.MONITOR,
                        ResourceType.CONSUMER_GROUP,
                        ResponseType.of(ConsumerGroupDetailsJson.class),
                        namespaces,
                        ConsumerGroupAdminCalls::showGroup),
                TopicRouteFactory.route(
                        HttpMethod.PUT,
                        GROUP_OFFSETS,
                        Action.OPERATE,
                        ResourceType.CONSUMER_GROUP,
                        ResponseType.of(OffsetResetJson.class),
                        namespaces,
                        (request, namespace) ->
                                resetOffsets(request, namespace, context.find(Broker.class))),
                TopicRouteFactory.route(
                        HttpMethod.POST,
                        GROUP_OFFSETS,
                        Action.OPERATE,
                        ResourceType.CONSUMER_GROUP,
                        ResponseType.of(OffsetResetJson.class),
                        namespaces,
                        ConsumerGroupAdminCalls::initializeOffsets),
                TopicRouteFactory.route(
                        HttpMethod.DELETE,
                        GROUP,
                        Action.OPERATE,
                        ResourceType.CONSUMER_GROUP,
                        ResponseType.of(NamedJson.class),
                        namespaces,
                        ConsumerGroupAdminCalls::deleteGroup));
    }

    private static void groups(AdminRequest request, TopicNamespace namespace)
            throws BadRequestException {
        String topic = request.query("topic", "");
        CompletableFuture<List<GroupLag>> lags = namespace.lag().ofAll();
        if (topic.isEmpty()) {
            // Only the filter depends on the offsets.
            lags = lags.exceptionally(_ -> List.of());
        }
        var pager = ListPager.of(ConsumerGroupJson.class, ConsumerGroupJson::name);
        respond(
                request,
                namespace
                        .groups()
                        .admin()
                        .list()
                        .thenCombine(lags, (groups, known) -> withLag(groups, known, topic)),
                request.onLoop(all -> pager.respond(request, all)));
    }

    /// @param topic selects the groups that consume it, and their lag in it; empty for all
    private static List<ConsumerGroupJson> withLag(
            List<ConsumerGroupAdmin.Group> groups, List<GroupLag> lags, String topic) {
        Map<String, GroupLag> byName = new HashMap<>();
        for (GroupLag lag : lags) {
            GroupLag selected = topic.isEmpty() ? lag : lag.byTopic().get(topic);
            if (selected != null) {
                byName.put(lag.name(), selected);
            }
        }
        return groups.stream()
                .filter(group -> topic.isEmpty() || byName.containsKey(group.name()))
                .map(group -> ConsumerGroupJson.of(group, byName.get(group.name())))
                .toList();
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

    private static void showGroup(AdminRequest request, TopicNamespace namespace) {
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
                                respondWithLag(request, namespace, details);
                            }
                        });
        respond(request, namespace.groups().admin().describe(request.pathParam(0)), response);
    }

    private static void respondWithLag(
            AdminRequest request, TopicNamespace namespace, ConsumerGroupAdmin.Details details) {
        respond(
                request,
                namespace.lag().of(details),
                request.onLoop(
                        lag -> request.respond(200, ConsumerGroupDetailsJson.of(details, lag))));
    }

    private static void resetOffsets(
            AdminRequest request, TopicNamespace namespace, @Nullable Broker broker) {
        if (!new KafkaAclGuard(namespace.acls())
                .authorizeCommit(request, request.pathParam(0), request.pathParam(1))) {
            return;
        }
        TopicView topic = namespace.store().topics().topic(request.pathParam(1));
        if (topic == null) {
            request.respondError(
                    404, "no-topic", "topic not found: '" + request.pathParam(1) + "'", "");
            return;
        }
        request.readBody(
                MAX_OFFSETS_BODY_BYTES,
                body -> {
                    String target = body.string("to");
                    Map<Integer, Long> offsets = offsetsOf(body, topic);
                    boolean dryRun = body.booleanValue("dryRun", false);
                    body.rejectUnknownFields();
                    if ((target == null) == offsets.isEmpty()) {
                        throw new BadRequestException(
                                "to", "give either 'to' or 'offsets'", "one of the two");
                    }
                    if (target == null && !namespace.canResetPerPartition()) {
                        request.respondError(
                                409,
                                "not-moved",
                                "'offsets' needs a complete upgrade: once all nodes run this release, run 'mainstay cluster finalize'",
                                "");
                        return;
                    }
                    ConsumerGroupAdmin.ResetTarget to =
                            target == null ? perPartition(offsets, topic) : parseTarget(target);
                    Consumer<ConsumerGroupAdmin.ResetOutcome> response =
                            request.onLoop(
                                    outcome -> onOffsetsReset(request, topic, outcome, dryRun));
                    String group = request.pathParam(0);
                    Runnable reset =
                            () ->
                                    namespace
                                            .groups()
                                            .admin()
                                            .resetOffsets(group, topic, to, dryRun)
                                            .thenAccept(response);
                    respond(
                            request,
                            broker == null || dryRun
                                    ? CompletableFuture.completedFuture(false)
                                    : prepareReset(broker, group, topic),
                            request.onLoop(
                                    isRunning -> {
                                        if (isRunning) {
                                            onOffsetsReset(
                                                    request, topic, runningConsumers(group), false);
                                        } else {
                                            withinQuota(request, namespace, group, reset);
                                        }
                                    }));
                });
    }

    /// Commits offsets for the partitions in which the group has none.
    private static void initializeOffsets(AdminRequest request, TopicNamespace namespace) {
        String group = request.pathParam(0);
        if (!new KafkaAclGuard(namespace.acls())
                .authorizeCommit(request, group, request.pathParam(1))) {
            return;
        }
        request.readBody(
                MAX_OFFSETS_BODY_BYTES,
                body -> {
                    TopicView topic = namespace.store().topics().topic(request.pathParam(1));
                    if (topic == null) {
                        request.respondError(
                                404,
                                "no-topic",
                                "topic not found: '" + request.pathParam(1) + "'",
                                "");
                        return;
                    }
                    Map<Integer, Long> offsets = offsetsOf(body, topic);
                    body.rejectUnknownFields();
                    if (offsets.isEmpty()) {
                        throw new BadRequestException(
                                "offsets", "offsets is empty", "at least one");
                    }
                    withinQuota(
                            request,
                            namespace,
                            group,
                            () ->
                                    respond(
                                            request,
                                            commitMissing(namespace, group, topic, offsets),
                                            request.onLoop(
                                                    outcome ->
                                                            onOffsetsReset(
                                                                    request, topic, outcome,
                                                                    false))));
                });
    }

    private static CompletableFuture<ConsumerGroupAdmin.ResetOutcome> commitMissing(
            TopicNamespace namespace, String group, TopicView topic, Map<Integer, Long> offsets) {
        return namespace
                .groupAdmin()
                .describe(group)
                .thenCompose(
                        before -> {
                            Map<Integer, Long> present = new HashMap<>();
                            before.offsets().stream()
                                    .filter(each -> each.topic().equals(topic.name()))
                                    .forEach(each -> present.put(each.partition(), each.offset()));
                            List<ConsumerGroupAdmin.OffsetChange> changes = new ArrayList<>();
                            List<GroupOffsetStore.Commit> commits = new ArrayList<>();
                            offsets.forEach(
                                    (partition, offset) -> {
                                        changes.add(
                                                new ConsumerGroupAdmin.OffsetChange(
                                                        partition,
                                                        present.getOrDefault(
                                                                partition, GroupOffsetStore.NONE),
                                                        present.getOrDefault(partition, offset)));
                                        if (!present.containsKey(partition)) {
                                            commits.add(
                                                    GroupOffsetStore.Commit.ofStart(
                                                            topic.partitionId(partition), offset));
                                        }
                                    });
                            CompletableFuture<String> failure =
                                    commits.isEmpty()
                                            ? CompletableFuture.completedFuture("")
                                            : namespace.groupOffsets().commit(group, commits);
                            return failure.thenApply(
                                    error ->
                                            error.isEmpty()
                                                    ? new ConsumerGroupAdmin.ResetOutcome.Done(
                                                            changes)
                                                    : new ConsumerGroupAdmin.ResetOutcome.Rejected(
                                                            error));
                        });
    }

    private static ConsumerGroupAdmin.ResetOutcome runningConsumers(String group) {
        return new ConsumerGroupAdmin.ResetOutcome.Rejected(
                "Consumer group '%s' has running RocketMQ consumers, which would overwrite the new offsets; stop them first, or use 'mqadmin resetOffsetByTime'"
                        .formatted(group));
    }

    /// Runs an action that creates the group if it is missing, unless that would exceed the quota.
    private static void withinQuota(
            AdminRequest request, TopicNamespace namespace, String group, Runnable action) {
        Consumer<GroupAdmission> next =
                request.onLoop(
                        admission -> {
                            if (admission instanceof GroupAdmission.Admitted) {
                                action.run();
                            } else if (admission
                                    instanceof GroupAdmission.OverQuota(String message)) {
                                request.respondError(409, "QUOTA_EXCEEDED", message, "");
                            } else {
                                request.respondError(
                                        503,
                                        "UNAVAILABLE",
                                        ConsumerGroupAdmin.UNAVAILABLE,
                                        "a retry of the same request");
                            }
                        });
        respond(request, namespace.groupQuota().admit(group), next);
    }

    private static ConsumerGroupAdmin.ResetTarget perPartition(
            Map<Integer, Long> offsets, TopicView topic) throws BadRequestException {
        if (offsets.size() < topic.partitions()) {
            throw new BadRequestException(
                    "offsets",
                    "offsets lacks a partition",
                    "one for each of the topic's " + topic.partitions());
        }
        return new ConsumerGroupAdmin.ResetTarget.PerPartition(List.copyOf(offsets.values()));
    }

    /// Returns the offsets sorted by partition.
    private static Map<Integer, Long> offsetsOf(JsonRequestBody body, TopicView topic)
            throws BadRequestException {
        Map<Integer, Long> offsets = new TreeMap<>();
        for (JsonRequestBody item : body.objects("offsets", topic.partitions())) {
            offsets.put(
                    (int) item.longValue("partition", 0, topic.partitions() - 1),
                    item.longValue("offset", 0, Long.MAX_VALUE));
            item.rejectUnknownFields();
        }
        return offsets;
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

    /// Returns whether running RocketMQ consumers would overwrite the offsets.
    private static CompletableFuture<Boolean> prepareReset(
            Broker broker, String group, TopicView topic) {
        return broker.hasRemotingConsumers(group, topic)
                .thenCompose(
                        isRunning ->
                                isRunning
                                        ? CompletableFuture.completedFuture(true)
                                        : broker.fenceFormerMembers(group, topic)
                                                .thenApply(_ -> false));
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
                                    .formatted(request.pathParam(0), topic.name())
                            + TopicRouteFactory.inNamespace(topic.namespace()),
                    outcome instanceof ConsumerGroupAdmin.ResetOutcome.Done ? "done" : "failed");
        }
        switch (outcome) {
            case ConsumerGroupAdmin.ResetOutcome.Rejected(String message) ->
                    request.respondError(409, "not-moved", message, "");
            case ConsumerGroupAdmin.ResetOutcome.Done(
                            List<ConsumerGroupAdmin.OffsetChange> moves) ->
                    request.respond(
                            200,
                            new OffsetResetJson(
                                    dryRun, moves.stream().map(OffsetChangeJson::of).toList()));
        }
    }

    private static void deleteGroup(AdminRequest request, TopicNamespace namespace) {
        String name = request.pathParam(0);
        if (!new KafkaAclGuard(namespace.acls()).authorizeGroupDeletion(request, name)) {
            return;
        }
        Consumer<Result<Result.Empty>> response =
                request.onLoop(outcome -> onGroupDeleted(request, name, outcome));
        respond(
                request,
                namespace.groups().admin().delete(name),
                outcome -> {
                    AdminAuditLog.log(
                            request.principal(),
                            "deletion of group "
                                    + name
                                    + TopicRouteFactory.inNamespace(namespace.name()),
                            outcome.isApplied() ? "done" : outcome);
                    response.accept(outcome);
                });
    }

    private static void onGroupDeleted(
            AdminRequest request, String name, Result<Result.Empty> outcome) {
        if (outcome.isRejectedAs(Result.Kind.CONFLICT)) {
            request.respondError(409, "group-not-empty", outcome.message(), "");
        } else {
            request.respondTo(outcome, "no-group", _ -> request.respond(200, new NamedJson(name)));
        }
    }
}
