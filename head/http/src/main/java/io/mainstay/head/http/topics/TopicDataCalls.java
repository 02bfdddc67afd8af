package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.NewRecord;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSelector;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// Scans and produces the records of a whole topic.
record TopicDataCalls(Clock clock, Semaphore scanPermits) {
    private static final String TOPIC = "/api/v1/messaging/topics/{topic}";
    private static final int MAX_RECORDS = 1_000;
    private static final int MAX_HEADERS = 1_000;
    private static final int DEFAULT_COUNT = 50;
    private static final int DEFAULT_FIELD_BYTES = 16 << 10;
    private static final int MAX_FIELD_BYTES = 4 << 20;
    private static final int MAX_SCAN_BODY_BYTES = 1 << 20;
    private static final int MAX_PRODUCE_BODY_BYTES = 8 << 20;

    TopicDataCalls(Clock clock) {
        this(clock, new Semaphore(HeapLimit.TOPIC_SCANS.intValue()));
    }

    private interface TopicHandler {
        void run(AdminRequest request, TopicStore store, TopicView topic, JsonRequestBody body)
                throws BadRequestException;
    }

    List<AdminRoute> routes(@Nullable TopicNamespaces namespaces) {
        return List.of(
                TopicRouteFactory.route(
                        HttpMethod.POST,
                        TOPIC + "/scan",
                        Action.OPERATE,
                        ResourceType.TOPIC,
                        ResponseType.of(ScannedRecordsJson.class),
                        namespaces,
                        guarded(KafkaAcl.READ, "read", MAX_SCAN_BODY_BYTES, this::scan)),
                TopicRouteFactory.route(
                        HttpMethod.POST,
                        TOPIC + "/records",
                        Action.OPERATE,
                        ResourceType.TOPIC,
                        ResponseType.of(ProducedRecordsJson.class),
                        namespaces,
                        guarded(
                                KafkaAcl.WRITE,
                                "write to",
                                MAX_PRODUCE_BODY_BYTES,
                                this::produce)));
    }

    private static TopicRouteFactory.NamespaceHandler guarded(
            byte operation, String verb, int maxBodyBytes, TopicHandler handler) {
        return (request, namespace) -> {
            if (new KafkaAclGuard(namespace.acls())
                    .authorizeTopic(request, operation, verb, request.pathParam(0))) {
                request.readBody(
                        maxBodyBytes,
                        body -> withCurrentTopic(request, namespace.store(), body, handler));
            }
        };
    }

    /// A stale number of partitions would misplace keys, and hide records from a scan.
    private static void withCurrentTopic(
            AdminRequest request, TopicStore store, JsonRequestBody body, TopicHandler handler) {
        Consumer<TopicView> run =
                topic -> {
                    try {
                        handler.run(request, store, topic, body);
                    } catch (BadRequestException invalid) {
                        request.reject(invalid);
                    }
                };
        request.whenDone(
                store.awaitCurrentTopics(),
                isCurrent -> {
                    if (isCurrent) {
                        TopicAdminCalls.withTopic(request, store, run);
                    } else {
                        request.respondError(
                                503,
                                "UNAVAILABLE",
                                "the cluster's metadata has no reachable leader",
                                "a retry of the same request");
                    }
                });
    }

    private void scan(AdminRequest request, TopicStore store, TopicView topic, JsonRequestBody body)
            throws BadRequestException {
        boolean backward = body.booleanValue("backward", false);
        TopicScan scan =
                new TopicScan(
                        topic,
                        body.intValue("partition", 0, topic.partitions() - 1, -1),
                        parseStart(topic, body, backward),
                        backward,
                        !body.booleanValue("uncommitted", false),
                        new RecordSelector(
                                RecordField.parse(body, "key", "keyEncoding"),
                                body.string("contains", ""),
                                body.intValue("bodyBytes", 1, MAX_FIELD_BYTES, DEFAULT_FIELD_BYTES),
                                MAX_HEADERS),
                        body.intValue("count", 1, MAX_RECORDS, DEFAULT_COUNT));
        body.rejectUnknownFields();
        if (!scanPermits.tryAcquire()) {
            request.respondError(
                    503,
                    "UNAVAILABLE",
                    "too many concurrent topic scans: this node's heap allows "
                            + HeapLimit.TOPIC_SCANS.intValue(),
                    "a retry of the same request");
            return;
        }
        CompletableFuture<ScannedRecordsJson> result =
                CompletableFuture.completedFuture(scan)
                        .thenCompose(store::scan)
                        .thenApply(page -> ScannedRecordsJson.of(topic, page));
        // The page is in the heap until its client has received it.
        CompletableFuture<Void> ended = new CompletableFuture<>();
        request.http().response().endHandler(ended::complete);
        var _ =
                CompletableFuture.allOf(result, ended)
                        .whenComplete((_, _) -> scanPermits.release());
        request.whenDone(
                result,
                page -> {
                    if (!page.items().isEmpty()) {
                        audit(request, "browsing records of", topic, page.items().size() + " read");
                    }
                    request.respond(200, page);
                });
    }

    private static TopicScan.Start parseStart(
            TopicView topic, JsonRequestBody body, boolean backward) throws BadRequestException {
        String cursor = body.string("cursor");
        boolean follow = body.booleanValue("follow", false);
        if (cursor != null) {
            if (body.string("from") != null) {
                throw new BadRequestException("from", "from cannot be combined with cursor", "");
            }
            return new TopicScan.Resume(ScanCursorCodec.decode(topic, cursor), follow);
        }
        if (follow) {
            throw new BadRequestException("follow", "follow requires a cursor", "");
        }
        String from = body.string("from", backward ? "latest" : "earliest");
        long timeMs = TopicRecordCalls.parseSinceMs(from);
        return switch (from) {
            case "earliest" -> new TopicScan.AtOffset(0);
            case "latest" -> new TopicScan.AtOffset(Long.MAX_VALUE);
            default ->
                    timeMs < 0
                            ? new TopicScan.AtOffset(Long.parseLong(from))
                            : new TopicScan.AtTime(timeMs);
        };
    }

    private void produce(
            AdminRequest request, TopicStore store, TopicView topic, JsonRequestBody body)
            throws BadRequestException {
        if (TopicNamespace.isInternal(topic.name())) {
            throw new BadRequestException(
                    "topic", "cannot produce to the internal topic '" + topic.name() + "'", "");
        }
        List<NewRecord> records = new ArrayList<>();
        long nowMs = clock.wallMs();
        for (JsonRequestBody record : body.objects("records", MAX_RECORDS)) {
            records.add(parseRecord(topic, record, nowMs));
        }
        body.rejectUnknownFields();
        audit(request, "producing to", topic, records.size() + " requested");
        request.whenDone(
                store.produce(topic, records),
                results ->
                        request.respond(
                                200,
                                new ProducedRecordsJson(
                                        results.stream().map(ProducedRecordJson::of).toList())));
    }

    private static NewRecord parseRecord(TopicView topic, JsonRequestBody body, long nowMs)
            throws BadRequestException {
        List<RecordSearch.Header> headers = new ArrayList<>();
        for (JsonRequestBody header : body.objects("headers", MAX_HEADERS)) {
            String name = header.string("name");
            if (name == null) {
                throw new BadRequestException("name", "a header has no name", "a string");
            }
            headers.add(
                    new RecordSearch.Header(name, RecordField.parse(header, "value", "encoding")));
            header.rejectUnknownFields();
        }
        long timeMs = body.longValue("timeMs", -1, Long.MAX_VALUE, nowMs);
        NewRecord record =
                new NewRecord(
                        body.intValue("partition", 0, topic.partitions() - 1, -1),
                        timeMs,
                        RecordField.parse(body, "key", "keyEncoding"),
                        RecordField.parse(body, "payload", "encoding"),
                        headers);
        body.rejectUnknownFields();
        if (!body.has("payload")) {
            throw new BadRequestException(
                    "payload", "payload is missing", "a string, or null for a tombstone");
        }
        return record;
    }

    private static void audit(
            AdminRequest request, String action, TopicView topic, String outcome) {
        AdminAuditLog.log(
                request.principal(),
                action
                        + " topic "
                        + topic.name()
                        + TopicRouteFactory.inNamespace(topic.namespace()),
                outcome);
    }
}
