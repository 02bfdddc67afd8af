package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Determines which servers the clients reach. Asks about a service that only looks like a server, and
/// about separate servers whose data would share one node.
final class ServerInventory {
    private static final String REDIS_MEMBER =
            "(?is).*(replicaof|slaveof|sentinel|cluster.enabled|redis_nodes|replication_mode=(slave|replica)).*";

    private final PlanDraft draft;
    private final ComposeProject compose;
    private final ComposeServiceMatcher matcher;
    private final Set<String> kept;

    /// @param kept the services, hosts and addresses of `--keep`
    ServerInventory(
            PlanDraft draft,
            ComposeProject compose,
            ComposeServiceMatcher matcher,
            Set<String> kept) {
        this.draft = draft;
        this.compose = compose;
        this.matcher = matcher;
        this.kept = kept;
    }

    /// Returns the clients of the servers that are replaced.
    List<MiddlewareClient> select(List<MiddlewareClient> clients) {
        Set<String> unused = new TreeSet<>(kept);
        compose.services().forEach(service -> unused.remove(service.name()));
        List<MiddlewareClient> moving = new ArrayList<>();
        for (MiddlewareClient client : clients) {
            List<String> names = List.of(nameOf(client), client.host(), client.address());
            unused.removeAll(names);
            if (Collections.disjoint(names, kept)) {
                moving.add(client);
            } else {
                draft.report.add(
                        Section.STAYS, client + ", with --keep. Used by", client.application());
            }
        }
        unused.forEach(
                name ->
                        draft.report.add(
                                Section.QUESTIONS,
                                "--keep names no Compose service and no address of a client",
                                name));
        compose.services().forEach(service -> askIfServer(service, moving));
        for (Middleware server : Middleware.values()) {
            if (server.storesData()) {
                askIfSeveral(
                        server,
                        moving.stream().filter(client -> client.server() == server).toList());
            }
        }
        return moving;
    }

    private boolean reaches(MiddlewareClient client, ComposeService service) {
        if (client.isDiscovering()) {
            return matcher.runningServers(service).contains(client.server());
        }
        return client.isOnLoopback()
                ? service.publishedPorts().containsKey(client.port())
                : compose.hostNames(service).stream().anyMatch(client.host()::equalsIgnoreCase);
    }

    /// Returns the service that a client reaches, or else its address.
    private String nameOf(MiddlewareClient client) {
        return compose.services().stream()
                .filter(service -> reaches(client, service))
                .map(ComposeService::name)
                .findFirst()
                .orElse(client.address());
    }

    private void askIfServer(ComposeService service, List<MiddlewareClient> clients) {
        if (!matcher.isUnknown(service)) {
            return;
        }
        for (Middleware server : Middleware.values()) {
            if (server.isSuggestedBy(service)
                    || clients.stream()
                            .anyMatch(
                                    client ->
                                            client.server() == server
                                                    && reaches(client, service))) {
                draft.report.add(
                        Section.QUESTIONS,
                        "Does service %s run %s? Its image is unknown. Pass --service %1$s=%s to replace it, or --keep %1$s"
                                .formatted(service.name(), server.title, server.optionName()));
            }
        }
    }

    /// The addresses in the configuration of one application are taken for the nodes of one cluster.
    private void askIfSeveral(Middleware server, List<MiddlewareClient> clients) {
        List<ComposeService> services =
                compose.services().stream()
                        .filter(service -> matcher.servers(service).contains(server))
                        .toList();
        Map<String, Set<String>> byApplication = new HashMap<>();
        for (MiddlewareClient client : clients) {
            // A development setting for the project's only server.
            boolean isDefault =
                    services.size() == 1
                            && client.isOnLoopback()
                            && client.port() == server.defaultPort;
            byApplication
                    .computeIfAbsent(client.application(), _ -> new TreeSet<>())
                    .add(
                            isDefault && nameOf(client).equals(client.address())
                                    ? services.getFirst().name()
                                    : nameOf(client));
        }
        List<Set<String>> clusters = new ArrayList<>();
        byApplication.values().forEach(names -> join(clusters, names));
        Map<String, Set<String>> byCluster = new HashMap<>();
        services.forEach(
                service ->
                        byCluster
                                .computeIfAbsent(clusterOf(server, service), _ -> new TreeSet<>())
                                .add(service.name()));
        byCluster.forEach(
                (cluster, names) -> {
                    if (!cluster.isEmpty()
                            || clusters.stream()
                                    .anyMatch(each -> !Collections.disjoint(each, names))) {
                        join(clusters, names);
                    }
                });
        if (clusters.size() > 1) {
            draft.merged.add(server);
            draft.report.addRisk(
                    "Separate %s servers would become one, with one set of names, limits and logins%s: %s. Pass --keep NAME for all but one"
                            .formatted(
                                    server.title,
                                    server == Middleware.REDIS ? ", and without eviction" : "",
                                    clusters.stream()
                                            .map(names -> String.join("+", names))
                                            .sorted()
                                            .collect(Collectors.joining(", "))),
                    "merge-" + server.optionName());
        }
    }

    /// Returns a value that the nodes of one cluster share; empty for a node that only follows others.
    private static String clusterOf(Middleware server, ComposeService service) {
        return switch (server) {
            case REDIS ->
                    (service.command() + " " + service.environment()).matches(REDIS_MEMBER)
                            ? ""
                            : service.name();
            case RABBITMQ, ACTIVEMQ ->
                    service.environment().getOrDefault("RABBITMQ_ERLANG_COOKIE", service.name());
            case KAFKA ->
                    service.environment().entrySet().stream()
                            .filter(
                                    each ->
                                            each.getKey()
                                                    .matches(
                                                            "KAFKA_.*(ZOOKEEPER_CONNECT|QUORUM_VOTERS)"))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElse(service.name());
            default -> server.title;
        };
    }

    private static void join(List<Set<String>> clusters, Set<String> names) {
        Set<String> union = new TreeSet<>(names);
        clusters.stream().filter(each -> !Collections.disjoint(each, names)).forEach(union::addAll);
        clusters.removeIf(union::containsAll);
        clusters.add(union);
    }
}
