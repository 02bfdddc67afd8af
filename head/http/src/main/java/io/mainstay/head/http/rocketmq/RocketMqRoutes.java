package io.mainstay.head.http.rocketmq;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.rocketmq.admin.DeadLetterQueue;
import io.mainstay.rocketmq.admin.GroupInspector;
import io.mainstay.rocketmq.admin.MessageLookup;
import io.mainstay.rocketmq.admin.MessagePage;
import io.mainstay.rocketmq.admin.MessageTraceBuilder;
import io.mainstay.rocketmq.admin.MetadataImporter;
import io.mainstay.rocketmq.admin.PendingMessages;
import io.vertx.core.http.HttpMethod;

import java.time.Duration;
import java.util.List;

/// Declares the admin API routes under `/api/v1/rocketmq`.
public final class RocketMqRoutes {

    private static final String DEAD_LETTERS = "groups/{group}/dead-letters";
    private static final String PENDING = "topics/{topic}/pending";
    private static final String MESSAGES = "topics/{topic}/messages";
    private static final int DEFAULT_PAGE_SIZE = 50;
    private static final int MAX_PAGE_SIZE = 100;
    private static final int MAX_RESENT = 1_000;
    private static final int MAX_METADATA_BYTES = 4 << 20;

    /// Together with the next, below the console's timeout for reads.
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration PENDING_SEARCH_TIMEOUT = Duration.ofSeconds(1);

    private final RocketMqRequestRunner runner;

    private RocketMqRoutes(AdminContext context) {
        runner = new RocketMqRequestRunner(context);
    }

    public static List<AdminRoute> of(AdminContext context) {
        return new RocketMqRoutes(context).routes();
    }

    private List<AdminRoute> routes() {
        return List.of(
                monitoring("groups", ResponseType.pageOf(RocketMqGroupJson.class), this::groups),
                monitoring(
                        "groups/{group}",
                        ResponseType.of(RocketMqGroupDetailsJson.class),
                        this::group),
                monitoring("topics", ResponseType.pageOf(RocketMqTopicJson.class), this::topics),
                operating(
                        HttpMethod.GET,
                        DEAD_LETTERS,
                        RocketMqMessagesJson.class,
                        this::deadLetters),
                operating(
                        HttpMethod.POST,
                        DEAD_LETTERS,
                        RocketMqDrainedJson.class,
                        this::resendOldest),
                operating(
                        HttpMethod.DELETE, DEAD_LETTERS, RocketMqDrainedJson.class, this::discard),
                operating(HttpMethod.POST, DEAD_LETTERS + "/{id}", EmptyJson.class, this::resend),
                operating(HttpMethod.GET, PENDING, RocketMqMessagesJson.class, this::pending),
                operating(
                        HttpMethod.POST,
                        PENDING + "/{id}/{action}",
                        EmptyJson.class,
                        this::resolve),
                operating(HttpMethod.GET, MESSAGES, RocketMqMatchesJson.class, this::find),
                operating(
                        HttpMethod.GET,
                        MESSAGES + "/{id}/trace",
                        RocketMqTraceJson.class,
                        this::trace),
                operating(
                        HttpMethod.POST,
                        "metadata",
                        RocketMqImportJson.class,
                        this::importMetadata));
    }

    private static AdminRoute monitoring(
            String path, ResponseType response, AdminRoute.RouteHandler handler) {
        return route(HttpMethod.GET, path, Action.INSPECT, response, handler);
    }

    private static AdminRoute operating(
            HttpMethod method,
            String path,
            Class<? extends Record> response,
            AdminRoute.RouteHandler handler) {
        return route(method, path, Action.OPERATE, ResponseType.of(response), handler);
    }

    private static AdminRoute route(
            HttpMethod method,
            String path,
            Action action,
            ResponseType response,
            AdminRoute.RouteHandler handler) {
        ResourceType type =
                path.startsWith("groups") ? ResourceType.CONSUMER_GROUP : ResourceType.TOPIC;
        return new AdminRoute(
                method,
                "/api/v1/rocketmq/" + path,
                AdminPermission.inRequestedNamespace(action, type),
                response,
                handler);
    }

    private void groups(AdminRequest request) {
        runner.run(
                request,
                admin ->
                        new GroupInspector(admin)
                                .all().stream().map(RocketMqGroupJson::of).toList(),
                all ->
                        ListPager.of(RocketMqGroupJson.class, RocketMqGroupJson::name)
                                .respond(request, all));
    }

    private void group(AdminRequest request) {
        String name = request.pathParam(0);
        runner.run(
                request,
                admin -> new GroupInspector(admin).find(name),
                found -> {
                    if (found.isPresent()) {
                        request.respond(200, RocketMqGroupDetailsJson.of(found.get()));
                    } else {
                        request.respondError(
                                404, "no-group", "consumer group not found: '" + name + "'", "");
                    }
                });
    }

    private void topics(AdminRequest request) {
        runner.run(
                request,
                admin ->
                        new PendingMessages(admin)
                                .counts().stream().map(RocketMqTopicJson::of).toList(),
                all ->
                        ListPager.of(RocketMqTopicJson.class, RocketMqTopicJson::name)
                                .respond(request, all));
    }

    private void deadLetters(AdminRequest request) throws BadRequestException {
        String cursor = request.query("cursor", "");
        int limit = request.query("limit", DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE);
        runner.run(
                request,
                admin ->
                        RocketMqMessagesJson.of(
                                new DeadLetterQueue(admin, request.pathParam(0))
                                        .list(MessagePage.Cursor.parse(cursor), limit)));
    }

    private void resendOldest(AdminRequest request) throws BadRequestException {
        int limit = request.query("limit", MAX_RESENT, MAX_RESENT);
        runner.run(
                request,
                admin ->
                        RocketMqDrainedJson.of(
                                new DeadLetterQueue(admin, request.pathParam(0))
                                        .resendOldest(limit)));
    }

    private void discard(AdminRequest request) {
        runner.run(
                request,
                admin ->
                        RocketMqDrainedJson.of(
                                new DeadLetterQueue(admin, request.pathParam(0)).deleteAll()));
    }

    private void resend(AdminRequest request) throws BadRequestException {
        long id = messageId(request);
        runner.run(
                request,
                admin -> {
                    new DeadLetterQueue(admin, request.pathParam(0)).resend(id);
                    return new EmptyJson();
                });
    }

    private void pending(AdminRequest request) throws BadRequestException {
        boolean half = request.queryFlag("half");
        String cursor = request.query("cursor", "");
        int limit = request.query("limit", DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE);
        runner.run(
                request,
                admin ->
                        RocketMqMessagesJson.of(
                                new PendingMessages(admin)
                                        .list(
                                                request.pathParam(0),
                                                half,
                                                MessagePage.Cursor.parse(cursor),
                                                limit)));
    }

    private void resolve(AdminRequest request) throws BadRequestException {
        long id = messageId(request);
        runner.run(
                request,
                admin -> {
                    new PendingMessages(admin)
                            .resolve(request.pathParam(0), id, request.pathParam(2));
                    return new EmptyJson();
                });
    }

    private static long messageId(AdminRequest request) throws BadRequestException {
        return MessageLookup.parseOffsetId(request.pathParam(1))
                .orElseThrow(
                        () ->
                                new BadRequestException(
                                        "id",
                                        "the id is invalid",
                                        "the 16 digits of a listed message's id, or an offset message id"));
    }

    private void find(AdminRequest request) throws BadRequestException {
        String key = request.query("key", "");
        String until = request.query("untilMs", "");
        if (!until.matches("\\d{0,18}")) {
            throw new BadRequestException(
                    "untilMs", "untilMs is invalid", "Unix time in milliseconds");
        }
        long endMs = until.isEmpty() ? Long.MAX_VALUE : Long.parseLong(until);
        boolean isWhole = request.queryFlag("whole");
        boolean searchesPending = request.queryFlag("pending");
        String topic = request.pathParam(0);
        runner.run(
                request,
                admin -> {
                    // In this order, because a message that is released meanwhile must not be
                    // missed.
                    PendingMessages.Matches pending =
                            searchesPending
                                    ? new PendingMessages(admin)
                                            .find(topic, key, PENDING_SEARCH_TIMEOUT)
                                    : new PendingMessages.Matches(List.of(), true);
                    MessageLookup.Result stored =
                            new MessageLookup(admin, SEARCH_TIMEOUT)
                                    .find(topic, key, 0, endMs, MessageLookup.MAX_MESSAGES);
                    return RocketMqMatchesJson.of(pending, stored, isWhole);
                });
    }

    private void trace(AdminRequest request) {
        runner.run(
                request,
                admin ->
                        RocketMqTraceJson.of(
                                new MessageTraceBuilder(admin, SEARCH_TIMEOUT)
                                        .trace(request.pathParam(0), request.pathParam(1))));
    }

    private void importMetadata(AdminRequest request) {
        RequestBodyReader.read(
                request.http(),
                MAX_METADATA_BYTES,
                file ->
                        runner.run(
                                request,
                                admin ->
                                        RocketMqImportJson.of(
                                                runner.context()
                                                        .get(MetadataImporter.class)
                                                        .importFrom(admin, file))));
    }
}
