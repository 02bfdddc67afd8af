package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.NamedJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.ConsumerGroupAdmin.DeleteOutcome;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lists, describes and deletes consumer groups, and resets their offsets, under
/// `/api/v1/messaging/groups`.
///
/// @param logs `null` if this node serves no topics, as is `groups`
record ConsumerGroupAdminCalls(
        @Nullable TopicStore logs, @Nullable ConsumerGroupAdmin groups, KafkaAclGuard acls) {

    private static final String GROUPS = "/api/v1/messaging/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final String GROUP_OFFSETS = GROUP + "/topics/{topic}";

    List<AdminRoute> routes() {
        return List.of(
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        GROUPS,
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.CONSUMER_GROUP),
                        ResponseType.pageOf(ConsumerGroupJson.class),
                        groups,
                        ConsumerGroupAdminCalls::groups),
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        GROUP,
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.CONSUMER_GROUP),
                        ResponseType.of(ConsumerGroupDetailsJson.class),
                        groups,
                        ConsumerGroupAdminCalls::showGroup),
                TopicRouteFactory.route(
                        HttpMethod.PUT,
                        GROUP_OFFSETS,
                        AdminPermission.inDefault(Action.OPERATE, ResourceType.CONSUMER_GROUP),
                        ResponseType.of(OffsetResetJson.class),
                        groups,
                        this::resetOffsets),
                TopicRouteFactory.route(
                        HttpMethod.DELETE,
                        GROUP,
                        AdminPermission.inDefault(Action.OPERATE, ResourceType.CONSUMER_GROUP),
                        ResponseType.of(NamedJson.class),
                        groups,
                        this::deleteGroup));
    }

    private static void groups(AdminRequest request, ConsumerGroupAdmin groups) {
        Consumer<List<ConsumerGroupAdmin.Group>> response =
                request.onLoop(
                        all ->
                                ListPager.of(ConsumerGroupJson.class, ConsumerGroupJson::name)
                                        .respond(
                                                request,
                                                all.stream().map(ConsumerGroupJson::of).toList()));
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
                                request.respond(200, ConsumerGroupDetailsJson.of(details));
                            }
                        });
        respond(request, groups.describe(request.pathParam(0)), response);
    }

    private void resetOffsets(AdminRequest request, ConsumerGroupAdmin service) {
        if (!acls.authorizeCommit(request, request.pathParam(0), request.pathParam(1))) {
            return;
        }
        TopicView topic = logs == null ? null : logs.topics().topic(request.pathParam(1));
        if (topic == null) {
            request.respondError(
                    404, "no-topic", "topic not found: '" + request.pathParam(1) + "'", "");
            return;
        }
        request.readBody(
                TopicRouteFactory.BODY_BYTES,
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
                            List<ConsumerGroupAdmin.OffsetChange> moves) ->
                    request.respond(
                            200,
                            new OffsetResetJson(
                                    dryRun, moves.stream().map(OffsetChangeJson::of).toList()));
        }
    }

    private void deleteGroup(AdminRequest request, ConsumerGroupAdmin service) {
        String name = request.pathParam(0);
        if (!acls.authorizeGroupDeletion(request, name)) {
            return;
        }
        Consumer<DeleteOutcome> response =
                request.onLoop(outcome -> onGroupDeleted(request, name, outcome));
        respond(
                request,
                service.delete(name),
                outcome -> {
                    AdminAuditLog.log(
                            request.principal(),
                            "deletion of group " + name,
                            outcome instanceof DeleteOutcome.Deleted ? "done" : outcome);
                    response.accept(outcome);
                });
    }

    private static void onGroupDeleted(AdminRequest request, String name, DeleteOutcome outcome) {
        switch (outcome) {
            case DeleteOutcome.Deleted() -> request.respond(200, new NamedJson(name));
            case DeleteOutcome.NotFound() ->
                    request.respondError(
                            404, "no-group", "consumer group not found: '" + name + "'", "");
            case DeleteOutcome.HasMembers(String message) ->
                    request.respondError(409, "group-not-empty", message, "");
            case DeleteOutcome.Unknown(String message) ->
                    request.respondError(503, "UNKNOWN", message, "a retry of the same request");
        }
    }
}
