package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.common.Result;
import io.mainstay.head.web.PathSegments;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.MessageTopics;
import io.mainstay.transactions.api.TransactionBranch;

import tools.jackson.databind.json.JsonMapper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The routes for message topics. dtm stores topics in a key-value table and exposes them that way:
/// the category is `topics`, and the value is the subscribers as a JSON string.
final class MessageTopicCalls {

    private static final String CATEGORY = "topics";
    private static final int MAX_LIMIT = 1_000;

    private final GlobalTransactionCoordinator transactions;
    private final QueueBranchAuthorizer authorizer;

    MessageTopicCalls(GlobalTransactionCoordinator transactions, QueueBranchAuthorizer authorizer) {
        this.transactions = transactions;
        this.authorizer = authorizer;
    }

    private MessageTopics topics(DtmExchange exchange) {
        return transactions.in(exchange.namespace()).topics();
    }

    List<DtmRoute> routes() {
        return List.of(
                new DtmRoute(GET, "/api/dtmsvr/subscribe", Action.WRITE, this::subscribe),
                new DtmRoute(GET, "/api/dtmsvr/unsubscribe", Action.WRITE, this::unsubscribe),
                new DtmRoute(DELETE, "/api/dtmsvr/topic/{name}", Action.OPERATE, this::delete),
                new DtmRoute(GET, "/api/dtmsvr/queryKV", Action.READ, this::query),
                new DtmRoute(GET, "/api/dtmsvr/scanKV", Action.READ, this::scan));
    }

    private void subscribe(DtmHttpExchange request) throws InvalidDtmRequestException {
        subscribe(request, request.query("topic"), request.query("url"), request.query("remark"));
    }

    private void unsubscribe(DtmHttpExchange request) throws InvalidDtmRequestException {
        unsubscribe(request, request.query("topic"), request.query("url"));
    }

    private void delete(DtmHttpExchange request) {
        String path = request.http().path();
        topics(request)
                .delete(PathSegments.of(path == null ? "" : path).getLast(), responder(request));
    }

    /// Handles a gRPC request, with the fields that [DtmGrpcConverter#topic] produces.
    void subscribe(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmJsonObject fields = DtmJsonObject.parse("The request message", json);
        subscribe(exchange, fields.string("topic"), fields.string("url"), fields.string("remark"));
    }

    void unsubscribe(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmJsonObject fields = DtmJsonObject.parse("The request message", json);
        unsubscribe(exchange, fields.string("topic"), fields.string("url"));
    }

    void delete(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        topics(exchange)
                .delete(
                        required(
                                "topic",
                                DtmJsonObject.parse("The request message", json).string("topic")),
                        responder(exchange));
    }

    /// Checks permissions at subscription, because later publishers to the topic do not need the
    /// subscriber's permissions.
    private void subscribe(DtmExchange exchange, String topic, String url, String remark)
            throws InvalidDtmRequestException {
        String address = address(url);
        authorizer.check(
                exchange.principal(),
                "",
                List.of(
                        new TransactionBranch(
                                "01", "", List.of(), BranchLeg.to(address), BranchLeg.to(""))));
        topics(exchange).subscribe(required("topic", topic), address, remark, responder(exchange));
    }

    private void unsubscribe(DtmExchange exchange, String topic, String url)
            throws InvalidDtmRequestException {
        topics(exchange).unsubscribe(required("topic", topic), address(url), responder(exchange));
    }

    private static String required(String name, String value) throws InvalidDtmRequestException {
        if (value.isEmpty()) {
            throw new InvalidDtmRequestException("%s is missing".formatted(name));
        }
        return value;
    }

    /// An address without a scheme is called with gRPC, whichever protocol subscribed it.
    private static String address(String url) throws InvalidDtmRequestException {
        return BranchProtocol.GRPC.toStoredAddress(required("url", url));
    }

    private static String toClientAddress(String address) {
        return BranchProtocol.ofAddress(address) == BranchProtocol.GRPC
                ? BranchProtocol.toClientAddress(address)
                : address;
    }

    private static Consumer<Result<Result.Empty>> responder(DtmExchange exchange) {
        return exchange.onLoop(result -> exchange.onResult(result, _ -> exchange.succeed()));
    }

    private void query(DtmHttpExchange request) throws InvalidDtmRequestException {
        String key = request.query("key");
        request.whenRead(
                topicsInCategory(request),
                all -> {
                    var found =
                            all.stream().filter(topic -> key.isEmpty() || topic.name().equals(key));
                    request.respond(Map.of("kv", found.map(topic -> row(topic, request)).toList()));
                });
    }

    private void scan(DtmHttpExchange request) throws InvalidDtmRequestException {
        String after = request.query("position");
        int limit = (int) request.number("limit", 100, MAX_LIMIT);
        request.whenRead(
                topicsInCategory(request), all -> respondWithPage(request, all, after, limit));
    }

    private static void respondWithPage(
            DtmHttpExchange request, List<MessageTopic> all, String after, int limit) {
        List<MessageTopic> page =
                all.stream()
                        .filter(topic -> topic.name().compareTo(after) > 0)
                        .limit(limit)
                        .toList();

        Map<String, Object> response = new LinkedHashMap<>();
        response.put("kv", page.stream().map(topic -> row(topic, request)).toList());
        response.put(
                "next_position",
                page.isEmpty() || page.size() < limit ? "" : page.getLast().name());
        request.respond(response);
    }

    private CompletableFuture<List<MessageTopic>> topicsInCategory(DtmHttpExchange request)
            throws InvalidDtmRequestException {
        String category = request.query("cat");
        return category.isEmpty() || category.equals(CATEGORY)
                ? topics(request).all()
                : CompletableFuture.completedFuture(List.of());
    }

    private static Map<String, Object> row(MessageTopic topic, DtmHttpExchange request) {
        SecretRedactor redactor = SecretRedactor.of(request.principal());
        List<Map<String, String>> subscribers =
                topic.subscribers().stream()
                        .map(
                                each ->
                                        Map.of(
                                                "url",
                                                redactor.url(toClientAddress(each.address())),
                                                "remark",
                                                each.remark()))
                        .toList();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cat", CATEGORY);
        fields.put("k", topic.name());
        fields.put("v", JsonMapper.shared().writeValueAsString(subscribers));
        fields.put("version", topic.version());
        return fields;
    }
}
