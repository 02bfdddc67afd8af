package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.ComposeService;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The Kafka listeners of the node in a Compose override. A client reconnects to the address that a
/// listener advertises, so each port for containers and each published port needs its own.
final class ComposeKafkaListeners {
    private static final Pattern LISTENER = Pattern.compile("([\\w-]+)://([^,]*):(\\d{1,5})");
    private static final int FIRST_HOST_LISTENER = 39_092;

    /// The ports for containers, other than the node's default one.
    private final Set<Integer> internal = new TreeSet<>();

    /// The container's port for each published one.
    private final Map<Integer, Integer> published = new TreeMap<>();

    /// @param clients the Kafka clients that reach a replaced broker
    ComposeKafkaListeners(
            int defaultPort, List<ComposeService> brokers, List<MiddlewareClient> clients) {
        Set<Integer> onHost = new TreeSet<>();
        clients.forEach(client -> (client.isOnLoopback() ? onHost : internal).add(client.port()));
        for (ComposeService broker : brokers) {
            Set<Integer> advertised = new TreeSet<>(Set.of(defaultPort));
            broker.environment()
                    .forEach(
                            (name, value) -> {
                                if (name.endsWith("_ADVERTISED_LISTENERS")) {
                                    for (Matcher each = LISTENER.matcher(value); each.find(); ) {
                                        int port = Integer.parseInt(each.group(3));
                                        advertised.add(port);
                                        if (!each.group(2).matches(MiddlewareClient.LOOPBACK)) {
                                            internal.add(port);
                                        }
                                    }
                                }
                            });
            broker.publishedPorts()
                    .forEach(
                            (host, target) -> {
                                if (advertised.contains(host) || advertised.contains(target)) {
                                    onHost.add(host);
                                }
                            });
        }
        internal.remove(defaultPort);
        int next = FIRST_HOST_LISTENER;
        for (int host : onHost) {
            while (next == defaultPort || internal.contains(next)) {
                next++;
            }
            published.put(host, next++);
        }
    }

    Map<Integer, Integer> published() {
        return published;
    }

    /// @param host the node's name in the Compose networks
    Map<String, String> variables(String host, boolean requiresLogin) {
        Map<Integer, String> advertised = new TreeMap<>();
        internal.forEach(port -> advertised.put(port, host + ":" + port));
        published.forEach((hostPort, port) -> advertised.put(port, "127.0.0.1:" + hostPort));
        Map<String, List<String>> lists = new TreeMap<>();
        advertised.forEach(
                (port, address) ->
                        Map.of(
                                        "LISTENERS", "://:" + port,
                                        "ADVERTISED_LISTENERS", "://" + address,
                                        "LISTENER_SECURITY",
                                                requiresLogin ? ":SASL_PLAINTEXT" : ":PLAINTEXT")
                                .forEach(
                                        (key, value) ->
                                                lists.computeIfAbsent(key, _ -> new ArrayList<>())
                                                        .add("P" + port + value)));
        Map<String, String> variables =
                new TreeMap<>(Map.of("MAINSTAY_KAFKA_ADVERTISED_HOST", host));
        lists.forEach(
                (key, values) -> variables.put("MAINSTAY_KAFKA_" + key, String.join(",", values)));
        return variables;
    }
}
