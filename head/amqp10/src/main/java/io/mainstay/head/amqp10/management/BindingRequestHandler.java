package io.mainstay.head.amqp10.management;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.amqp10.message.FieldValues;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Executes the management requests for bindings. To remove a binding with arguments, a client lists the candidates, and then deletes one by its location.
final class BindingRequestHandler {

    static final String PATH = "/bindings";

    /// A binding without its arguments.
    private record Route(String source, String destination, boolean toExchange, String key) {

        static Route of(ManagementFields fields) throws ClientException {
            boolean toExchange = fields.has("dste");
            return new Route(
                    fields.text("src"),
                    fields.text(toExchange ? "dste" : "dstq"),
                    toExchange,
                    fields.text("key"));
        }
    }

    private final BrokerClient client;

    BindingRequestHandler(BrokerClient client) {
        this.client = client;
    }

    CompletableFuture<ManagementResponse> handle(String method, String path, @Nullable Object body)
            throws ClientException {
        String rest = path.substring(PATH.length());
        if (method.equals("POST") && rest.isEmpty()) {
            ManagementFields fields =
                    ManagementFields.of(
                            body,
                            "source",
                            "destination_queue",
                            "destination_exchange",
                            "binding_key",
                            "arguments");
            boolean toExchange = !fields.has("destination_queue");
            return change(
                    new TopologyChange.Bind(
                            client.vhostName(),
                            fields.text("source"),
                            fields.text(destinationField(toExchange)),
                            toExchange,
                            fields.text("binding_key"),
                            fields.arguments()));
        }
        if (method.equals("GET") && rest.startsWith("?")) {
            return find(Route.of(
                            ManagementFields.parse(
                                    rest.substring(1).replace("+", "%20"),
                                    "&",
                                    "src",
                                    "dstq",
                                    "dste",
                                    "key")))
                    .thenApply(
                            bindings ->
                                    new ManagementResponse(
                                            200,
                                            bindings.stream()
                                                    .map(BindingRequestHandler::describe)
                                                    .toList()));
        }
        if (method.equals("DELETE") && rest.startsWith("/")) {
            ManagementFields fields =
                    ManagementFields.parse(
                            rest.substring(1), ";", "src", "dstq", "dste", "key", "args");
            String hash = fields.text("args");
            Route route = Route.of(fields);
            return hash.isEmpty()
                    ? unbind(route, FieldTable.EMPTY)
                    : find(route).thenCompose(bindings -> unbindMatching(route, bindings, hash));
        }
        throw ManagementHandler.unsupported(method, path);
    }

    private CompletableFuture<ManagementResponse> unbind(Route route, FieldTable arguments) {
        return change(
                new TopologyChange.Unbind(
                        client.vhostName(),
                        route.source(),
                        route.destination(),
                        route.toExchange(),
                        route.key(),
                        arguments));
    }

    private CompletableFuture<ManagementResponse> unbindMatching(
            Route route, List<BindingView> candidates, String hash) {
        for (BindingView binding : candidates) {
            if (argumentsHash(binding).equals(hash)) {
                return unbind(route, binding.arguments());
            }
        }
        return completedFuture(ManagementResponse.NO_CONTENT);
    }

    private CompletableFuture<ManagementResponse> change(TopologyChange change) {
        return client.topology().change(change).thenApply(_ -> ManagementResponse.NO_CONTENT);
    }

    private CompletableFuture<List<BindingView>> find(Route route) {
        return client.topology()
                .bindings(route.source(), route.destination(), route.toExchange(), route.key());
    }

    private static String destinationField(boolean toExchange) {
        return toExchange ? "destination_exchange" : "destination_queue";
    }

    private static String argumentsHash(BindingView binding) {
        return binding.arguments().isEmpty()
                ? ""
                : UUID.nameUUIDFromBytes(FieldTableCodec.encode(binding.arguments())).toString();
    }

    private static Map<String, @Nullable Object> describe(BindingView binding) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("source", binding.source());
        fields.put(destinationField(binding.toExchange()), binding.destination());
        fields.put("binding_key", binding.routingKey());
        fields.put("arguments", FieldValues.fromField(binding.arguments()));
        fields.put(
                "location",
                "%s/src=%s;%s=%s;key=%s;args=%s"
                        .formatted(
                                PATH,
                                NodeAddress.encode(binding.source()),
                                binding.toExchange() ? "dste" : "dstq",
                                NodeAddress.encode(binding.destination()),
                                NodeAddress.encode(binding.routingKey()),
                                argumentsHash(binding)));
        return fields;
    }
}
