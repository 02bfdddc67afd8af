package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/// Computes the bindings that give the temporary queue of `mainstay tail` a copy of each message.
///
/// @param collectionPath builds the API path of a collection
/// @param resourcePath builds the API path of one named resource
record TailBindingPlanner(
        AdminClient client,
        UnaryOperator<String> collectionPath,
        BinaryOperator<String> resourcePath) {

    /// This exchange type routes each message to one queue, so an extra binding would take messages
    /// from the other queues.
    private static final String CONSISTENT_HASH = "x-consistent-hash";

    /// Returns bindings for `keys`, or for everything that the exchange routes if there are no
    /// keys.
    List<Map<String, Object>> forExchange(String exchange, List<String> keys) {
        String type = routingType(exchange);
        List<Map<String, Object>> bindings = new ArrayList<>();
        for (String key : keys.isEmpty() ? catchAllKeys(exchange, type) : keys) {
            bindings.add(binding(exchange, key, Map.of()));
        }
        if (bindings.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "no bindings on direct exchange "
                            + TextTable.text(exchange)
                            + ": specify the routing keys with --key");
        }
        return bindings;
    }

    private Iterable<String> catchAllKeys(String exchange, String type) {
        return switch (type) {
            case "topic" -> List.of("#");
            case "direct" -> {
                TreeSet<String> keys = new TreeSet<>();
                for (Object binding : bindings("source", exchange)) {
                    keys.add(String.valueOf(CliJson.member(binding, "routingKey")));
                }
                yield keys;
            }
            // A fanout exchange ignores the key, and a headers binding without arguments matches
            // every message.
            default -> List.of("");
        };
    }

    /// Returns bindings equivalent to those of the queue.
    List<Map<String, Object>> forQueue(String queue) {
        client.get(resourcePath.apply("queues", queue));
        List<Map<String, Object>> mirrored = new ArrayList<>();
        for (Object binding : bindings("destination", queue)) {
            String source = String.valueOf(CliJson.member(binding, "source"));
            routingType(source);
            mirrored.add(
                    binding(
                            source,
                            String.valueOf(CliJson.member(binding, "routingKey")),
                            CliJson.member(binding, "arguments")));
        }
        if (mirrored.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "cannot tail queue "
                            + TextTable.text(queue)
                            + ": it is bound only to the default exchange, whose messages cannot be copied; use 'mainstay peek'");
        }
        return mirrored;
    }

    private List<?> bindings(String side, String name) {
        String path =
                collectionPath.apply("bindings")
                        + "&"
                        + side
                        + "="
                        + AdminClient.encodeSegment(name);
        return CliJson.list(client.get(path), "items");
    }

    /// Returns the routing type of an exchange; for a delayed exchange, its `x-delayed-type`.
    private String routingType(String exchange) {
        Object response = client.get(resourcePath.apply("exchanges", exchange));
        String declared = String.valueOf(CliJson.member(response, "type"));
        String type =
                declared.equals("x-delayed-message")
                        ? String.valueOf(
                                CliJson.member(
                                        CliJson.member(response, "arguments"), "x-delayed-type"))
                        : declared;
        if (type.equals(CONSISTENT_HASH)) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "cannot tail exchange "
                            + TextTable.text(exchange)
                            + ": it routes each message to one queue, so a temporary queue would take messages from the others");
        }
        return type;
    }

    private static Map<String, Object> binding(
            String source, String key, @Nullable Object arguments) {
        Map<String, Object> binding = new LinkedHashMap<>();
        binding.put("source", source);
        binding.put("routingKey", key);
        binding.put("arguments", arguments == null ? Map.of() : arguments);
        return binding;
    }
}
