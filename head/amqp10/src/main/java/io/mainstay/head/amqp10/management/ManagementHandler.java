package io.mainstay.head.amqp10.management;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.head.amqp10.message.FieldValues;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.api.QueuePlacement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.client.DirectReplyRouter;

import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Executes management requests, with RabbitMQ's paths and status codes.
public final class ManagementHandler {

    private static final Pattern RESOURCE =
            Pattern.compile("/(queues|exchanges)/([^/?]+)(/messages)?");

    private final BrokerClient client;
    private final String nodeName;

    public ManagementHandler(BrokerClient client, String nodeName) {
        this.client = client;
        this.nodeName = nodeName;
    }

    /// Fails only if a permission is missing, for which RabbitMQ's clients expect the session to end.
    public CompletableFuture<ManagementResponse> handle(
            String method, String path, @Nullable Object body) {
        CompletableFuture<ManagementResponse> response;
        try {
            response =
                    path.startsWith(BindingRequestHandler.PATH)
                            ? new BindingRequestHandler(client).handle(method, path, body)
                            : route(method, path, body);
        } catch (ClientException error) {
            response = CompletableFuture.failedFuture(error);
        }
        return response.exceptionallyCompose(
                failure -> {
                    ClientException error = ClientException.of(failure);
                    boolean isReservedName = path.contains("/amq.");
                    return error.kind() == Kind.ACCESS_REFUSED && !isReservedName
                            ? CompletableFuture.failedFuture(error)
                            : completedFuture(
                                    new ManagementResponse(
                                            status(method, error), error.getMessage()));
                });
    }

    private static int status(String method, ClientException error) {
        return switch (error.kind()) {
            case NOT_FOUND -> method.equals("POST") ? 400 : 404;
            case INVALID -> method.equals("PUT") && !(error instanceof Amqp10Exception) ? 409 : 400;
            case QUEUE_LOCKED, UNSUPPORTED -> 400;
            case ACCESS_REFUSED, LIMIT_REACHED, LOGIN_REFUSED, VHOST_REFUSED -> 403;
            case UNAVAILABLE, UNKNOWN, FORCED, SHUTDOWN -> 503;
        };
    }

    private CompletableFuture<ManagementResponse> route(
            String method, String path, @Nullable Object body) throws ClientException {
        Matcher resource = RESOURCE.matcher(path);
        if (!resource.matches()) {
            throw unsupported(method, path);
        }
        String name = NodeAddress.decode(resource.group(2));
        if (name.contains("\n") || name.contains("\r")) {
            throw Amqp10Exception.invalidField("A name must not contain a line break");
        }
        ClientTopology topology = client.topology();
        return switch (method
                + " "
                + resource.group(1)
                + Objects.requireNonNullElse(resource.group(3), "")) {
            case "GET queues" ->
                    DirectReplyRouter.isReplyKey(name)
                            ? describeReplyKey(name)
                            : topology.queue(name).thenCompose(queue -> describe(200, queue));
            case "PUT queues" -> declareQueue(name, body);
            case "DELETE queues" ->
                    topology.deleteQueue(name, false, false)
                            .thenApply(ManagementHandler::messageCount);
            case "DELETE queues/messages" ->
                    topology.purgeQueue(name).thenApply(ManagementHandler::messageCount);
            case "PUT exchanges" -> declareExchange(name, body);
            case "DELETE exchanges" ->
                    topology.change(
                                    new TopologyChange.DeleteExchange(
                                            client.vhostName(), name, false))
                            .thenApply(_ -> ManagementResponse.NO_CONTENT);
            default -> throw unsupported(method, path);
        };
    }

    static ClientException unsupported(String method, String path) {
        return new ClientException(
                Kind.UNSUPPORTED, "Unsupported management request: %s %s".formatted(method, path));
    }

    private CompletableFuture<ManagementResponse> declareQueue(String name, @Nullable Object body)
            throws ClientException {
        ManagementFields fields =
                ManagementFields.of(body, "durable", "exclusive", "auto_delete", "arguments");
        return client.topology()
                .change(
                        new TopologyChange.DeclareQueue(
                                client.vhostName(),
                                name,
                                fields.flag("durable", true),
                                fields.flag("auto_delete", false),
                                fields.flag("exclusive", false) ? client.id() : "",
                                fields.arguments()))
                .thenCompose(
                        done ->
                                describe(
                                        done.changed() ? 201 : 200,
                                        Check.present(
                                                done.queue(), "declare result contains no queue")));
    }

    private CompletableFuture<ManagementResponse> declareExchange(
            String name, @Nullable Object body) throws ClientException {
        ManagementFields fields =
                ManagementFields.of(
                        body, "type", "durable", "auto_delete", "internal", "arguments");
        return client.topology()
                .change(
                        new TopologyChange.DeclareExchange(
                                client.vhostName(),
                                name,
                                fields.has("type") ? fields.text("type") : "direct",
                                fields.flag("durable", true),
                                fields.flag("auto_delete", false),
                                fields.flag("internal", false),
                                fields.arguments()))
                .thenApply(_ -> ManagementResponse.NO_CONTENT);
    }

    /// Responders use this to check whether a requester still waits.
    private CompletableFuture<ManagementResponse> describeReplyKey(String key) {
        CompletableFuture<Boolean> exists = new CompletableFuture<>();
        client.replies().find(key, exists::complete);
        Map<String, Object> fields =
                Map.of(
                        "name",
                        key,
                        "vhost",
                        client.vhostName(),
                        "type",
                        "rabbit_volatile_queue",
                        "durable",
                        false,
                        "auto_delete",
                        true,
                        "exclusive",
                        true,
                        "arguments",
                        Map.of(),
                        "message_count",
                        UnsignedLong.ZERO,
                        "consumer_count",
                        UnsignedInteger.ONE);
        return exists.thenApply(
                found ->
                        found
                                ? new ManagementResponse(200, fields)
                                : new ManagementResponse(
                                        404,
                                        "no queue '%s' in vhost '%s'"
                                                .formatted(key, client.vhostName())));
    }

    private static ManagementResponse messageCount(long messages) {
        return new ManagementResponse(200, Map.of("message_count", UnsignedLong.valueOf(messages)));
    }

    private CompletableFuture<ManagementResponse> describe(int status, QueueView queue) {
        return client.topology()
                .inspect(queue.name())
                .thenApply(stats -> new ManagementResponse(status, describe(queue, stats)));
    }

    private Map<String, @Nullable Object> describe(QueueView queue, QueueStats stats) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", queue.name());
        fields.put("vhost", queue.vhost());
        fields.put("type", queue.type().name().toLowerCase(Locale.ROOT));
        fields.put("durable", queue.durable());
        fields.put("auto_delete", queue.autoDelete());
        fields.put("exclusive", queue.isExclusive());
        fields.put("arguments", FieldValues.fromField(queue.arguments()));
        fields.put("message_count", UnsignedLong.valueOf(stats.ready()));
        fields.put("consumer_count", UnsignedInteger.valueOf(stats.consumers()));
        QueuePlacement placement = client.messaging().placement(queue);
        fields.put("leader", placement == null ? nodeName : placement.leader());
        fields.put(
                "replicas",
                (placement == null ? List.of(nodeName) : placement.members())
                        .toArray(String[]::new));
        return fields;
    }
}
