package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// Chooses the port of each listener, and reports which addresses of the applications must change.
final class AddressPlanner {
    private static final int MIN_UNPRIVILEGED_PORT = 1_024;

    private AddressPlanner() {}

    /// @param services the Compose services of this server
    static void plan(
            PlanDraft draft,
            Middleware server,
            List<MiddlewareClient> clients,
            ComposeProject compose,
            List<ComposeService> services) {
        Set<String> hosts = new TreeSet<>();
        Map<Integer, Integer> published = new TreeMap<>();
        for (ComposeService service : services) {
            compose.hostNames(service).forEach(name -> hosts.add(name.toLowerCase(Locale.ROOT)));
            published.putAll(service.publishedPorts());
        }
        Function<MiddlewareClient, Integer> targetPort =
                client ->
                        client.isOnLoopback()
                                ? published.getOrDefault(client.port(), client.port())
                                : client.port();
        Predicate<MiddlewareClient> isLocal =
                client ->
                        client.isOnLoopback()
                                && (services.isEmpty() || published.containsKey(client.port()));
        int used =
                clients.stream()
                        .filter(isLocal.or(client -> hosts.contains(client.host())))
                        .sorted(Comparator.comparing(MiddlewareClient::isOnLoopback))
                        .map(targetPort)
                        .filter(port -> port >= MIN_UNPRIVILEGED_PORT && isFree(draft, port))
                        .findFirst()
                        .orElse(server.defaultPort);
        draft.settings.putIfAbsent(server.portKey(), "" + used);
        draft.settings.put(server.listener + ".enabled", "true");
        int port = draft.port(server.portKey());
        draft.report.add(Section.MOVES, "Servers", server.title + " on port " + port);
        for (MiddlewareClient client : clients) {
            String outcome = "change it to Mainstay's host and port " + port;
            if (client.isDiscovering()) {
                outcome = "the node registers itself, unless a manual step says otherwise";
            } else if (client.isOnLoopback()
                    && client.isInContainer()
                    && (client.port() == port || isLocal.test(client))) {
                outcome =
                        "a container cannot reach that address, so check its profile, or change it to mainstay:"
                                + port;
            } else if (client.isOnLoopback() && client.port() == port) {
                outcome = "unchanged for a node on the same machine";
            } else if ((isLocal.test(client) || hosts.contains(client.host()))
                    && (targetPort.apply(client) == port
                            || (server == Middleware.KAFKA && !services.isEmpty()))) {
                outcome = "unchanged with the Compose override";
            }
            draft.report.add(
                    Section.ADDRESSES, client + ": " + outcome + ". Used by", client.application());
        }
    }

    private static boolean isFree(PlanDraft draft, int port) {
        return draft.settings.entrySet().stream()
                .noneMatch(
                        setting ->
                                setting.getKey().endsWith(".port")
                                        && setting.getValue().equals("" + port));
    }
}
