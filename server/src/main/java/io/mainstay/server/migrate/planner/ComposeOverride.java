package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.VersionCommand;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A Compose file that adds one Mainstay service with the host names and ports of the replaced
/// services, turns those off, and makes their dependents wait for Mainstay.
public final class ComposeOverride {
    public static final String NAME = "compose.mainstay.yaml";

    private static final String SERVICE = "mainstay";

    private final ComposeProject compose;
    private final List<ComposeService> replaced;
    private final Set<ComposeService> applications;
    private final Map<String, Set<String>> aliasesByNetwork = new TreeMap<>();
    private final Set<String> hostNames = new TreeSet<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<String, String> environment = new TreeMap<>();

    private final @Nullable ComposeKafkaListeners kafka;

    /// @param brokers the replaced services that run Kafka
    /// @param applications the services that wait for the node even without a declared dependency
    ComposeOverride(
            PlanDraft draft,
            ComposeProject compose,
            List<ComposeService> replaced,
            List<ComposeService> brokers,
            List<MiddlewareClient> clients,
            Set<ComposeService> applications) {
        this.compose = compose;
        this.replaced = replaced;
        this.applications = applications;
        replaced.forEach(service -> hostNames.addAll(compose.hostNames(service)));
        kafka =
                draft.replaced.contains(Middleware.KAFKA)
                        ? planKafka(draft, brokers, clients)
                        : null;
        replaced.forEach(service -> takeOver(draft, service));
        publishForHost(draft, clients);
        publishOwnPort(draft, "http.port");
        if (!draft.routes.isEmpty()) {
            publishOwnPort(draft, "gateway.port");
        }
        draft.unstorableSettings().forEach(this::set);
        advertise(draft);
        advertiseInRegistry(draft, clients);
        if (replaced.stream().map(ComposeService::networks).distinct().count() > 1) {
            draft.report.add(
                    Section.MANUAL,
                    "Check that every protocol may be reachable from each of these Compose networks",
                    String.join(", ", aliasesByNetwork.keySet()));
        }
        for (ComposeService service : compose.services()) {
            if (service.name().equals(SERVICE)) {
                draft.report.add(
                        Section.QUESTIONS,
                        "The Compose project already has a service 'mainstay': select other files with --compose");
            }
            if (!replaced.contains(service)) {
                service.list("profiles", "")
                        .forEach(
                                profile ->
                                        draft.report.add(
                                                Section.MANUAL,
                                                "Add --profile NAME to the Compose command for each of these that you use",
                                                profile));
            }
            List<String> shared = new ArrayList<>(service.mapping("volumes_from").keySet());
            shared.add(service.text("network_mode"));
            shared.replaceAll(each -> each.replaceFirst("^(service|container):", ""));
            if (!replaced.contains(service) && shared.stream().anyMatch(this::isReplaced)) {
                draft.report.add(
                        Section.MANUAL,
                        "Remove network_mode or volumes_from, which names a replaced service, from",
                        service.name());
            }
        }
    }

    private ComposeKafkaListeners planKafka(
            PlanDraft draft, List<ComposeService> brokers, List<MiddlewareClient> clients) {
        ComposeKafkaListeners listeners =
                new ComposeKafkaListeners(
                        draft.port(Middleware.KAFKA.portKey()),
                        brokers,
                        clients.stream()
                                .filter(client -> client.server() == Middleware.KAFKA)
                                .filter(
                                        client ->
                                                client.isOnLoopback()
                                                        ? !draft.takenHostPorts.containsKey(
                                                                client.port())
                                                        : hostNames.stream()
                                                                .anyMatch(
                                                                        client.host()
                                                                                ::equalsIgnoreCase))
                                .toList());
        listeners.published().forEach((host, target) -> publish(draft, host, target));
        return listeners;
    }

    /// Publishes the ports of the servers that ran outside of Compose, such as a Eureka module, and those
    /// that clients on the host use.
    private void publishForHost(PlanDraft draft, List<MiddlewareClient> clients) {
        for (Middleware server : draft.replaced) {
            int port = draft.port(server.portKey());
            boolean isNeeded =
                    draft.hostServers.contains(server)
                            || clients.stream()
                                    .anyMatch(
                                            client ->
                                                    client.server() == server
                                                            && (client.isDiscovering()
                                                                    ? !client.isInContainer()
                                                                    : client.isOnLoopback()
                                                                            && client.port()
                                                                                    == port));
            if (!isNeeded || server == Middleware.KAFKA) {
                continue;
            }
            List<Integer> needed =
                    switch (server) {
                        case NACOS -> List.of(port, port + Middleware.NACOS_GRPC_OFFSET);
                        case ROCKETMQ -> List.of(port, draft.port("rocketmq-broker.port"));
                        default -> List.of(port);
                    };
            needed.stream()
                    .filter(
                            each ->
                                    !ports.containsKey(each)
                                            && !draft.takenHostPorts.containsKey(each))
                    .forEach(each -> publish(draft, each, each));
        }
    }

    private void takeOver(PlanDraft draft, ComposeService service) {
        Set<String> names = compose.hostNames(service);
        service.networks()
                .forEach(
                        network ->
                                aliasesByNetwork
                                        .computeIfAbsent(network, _ -> new TreeSet<>())
                                        .addAll(names));
        names.forEach(
                name ->
                        draft.report.add(
                                Section.ADDRESSES,
                                "Host names of the Compose service mainstay",
                                name));
        String source = "service " + service.name();
        Set<Integer> served = servedPorts(draft);
        service.publishedPorts()
                .forEach(
                        (host, target) -> {
                            if (ports.containsKey(host)) {
                                return;
                            }
                            if (served.contains(target)) {
                                publish(draft, host, target);
                            } else {
                                draft.notMoved(source, "port " + target);
                            }
                            if (draft.replaced.contains(Middleware.NACOS)
                                    && target == draft.port("nacos.port")) {
                                publish(
                                        draft,
                                        host + Middleware.NACOS_GRPC_OFFSET,
                                        target + Middleware.NACOS_GRPC_OFFSET);
                            }
                        });
        service.otherPorts().forEach(port -> draft.notMoved(source, "port " + port));
        if (!service.text("network_mode").isEmpty()) {
            draft.notMoved(source, "network_mode");
        }
        if (service.text("networks").contains("_address")) {
            draft.notMoved(source, "its fixed IP address");
        }
    }

    private static Set<Integer> servedPorts(PlanDraft draft) {
        Set<Integer> served = new HashSet<>();
        for (Middleware server : draft.replaced) {
            served.add(draft.port(server.portKey()));
            List<String> listeners =
                    switch (server) {
                        case RABBITMQ ->
                                List.of(
                                        "rabbitmq",
                                        "rabbitmq-metrics",
                                        "stomp",
                                        "stomp-ws",
                                        "mqtt",
                                        "mqtt-ws");
                        case ACTIVEMQ -> List.of("amqp", "stomp", "mqtt");
                        case ROCKETMQ -> List.of("rocketmq-broker", "rocketmq-vip");
                        default -> List.of();
                    };
            listeners.forEach(listener -> served.add(draft.port(listener + ".port")));
        }
        served.add(draft.port("nacos.port") + Middleware.NACOS_GRPC_OFFSET);
        return served;
    }

    private void publishOwnPort(PlanDraft draft, String key) {
        Set<Integer> taken = new HashSet<>(ports.keySet());
        taken.addAll(draft.takenHostPorts.keySet());
        int host = draft.hostPort(key);
        while (taken.contains(host)) {
            host++;
        }
        publish(draft, host, draft.port(key));
    }

    private void publish(PlanDraft draft, int host, int target) {
        ports.put(host, target);
        draft.report.add(
                Section.ADDRESSES,
                "Ports that the Compose service mainstay publishes, only on 127.0.0.1",
                host == target ? "" + host : host + " for " + target);
    }

    private void advertise(PlanDraft draft) {
        ports.forEach(
                (host, target) -> {
                    if (target == draft.port("rocketmq-broker.port")) {
                        environment.put("MAINSTAY_ROCKETMQ_ADVERTISED_HOST", "127.0.0.1:" + host);
                        environment.put("MAINSTAY_ROCKETMQ_DIRECT_IN_SUBNET", "true");
                    }
                });
    }

    /// Chooses the host under which the node registers itself for Config Server's and Seata's clients.
    private void advertiseInRegistry(PlanDraft draft, List<MiddlewareClient> clients) {
        for (Middleware server : draft.replaced) {
            List<MiddlewareClient> discovering =
                    clients.stream()
                            .filter(client -> client.server() == server && client.isDiscovering())
                            .toList();
            if (discovering.stream().anyMatch(MiddlewareClient::isInContainer)) {
                set(server.listener + ".advertised-host", SERVICE);
                discovering.stream()
                        .filter(client -> !client.isInContainer())
                        .forEach(
                                client ->
                                        draft.report.add(
                                                Section.MANUAL,
                                                "With the Compose override, the registry has the host name mainstay for %s. Resolve it to 127.0.0.1 for"
                                                        .formatted(server.title),
                                                client.application()));
            } else if (!discovering.isEmpty()) {
                set(server.listener + ".advertised-host", "127.0.0.1");
            }
        }
    }

    private void set(String key, String value) {
        environment.put(
                "MAINSTAY_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"),
                value.replace("$", "$$"));
    }

    /// Returns the files that precede this one on Compose's command line.
    public List<Path> baseFiles() {
        return compose.files();
    }

    /// @param planFile an absolute path, because Compose resolves others against its first file
    public String render(MigrationPlan plan, Path planFile) {
        StringBuilder yaml =
                new StringBuilder(
                        """
        # Written by 'mainstay migrate'. Needs Docker Compose 2.24.4 or later.
        volumes:
          mainstay-data:
        services:
          mainstay:
            image: ${MAINSTAY_IMAGE:-mainstay:%s}
            entrypoint: [mainstay]
            command: [start, --ready-file, /tmp/ready.json]
            healthcheck:
              test: [CMD-SHELL, test -f /tmp/ready.json]
              interval: 2s
              start_period: 5m
            restart: unless-stopped
            stop_grace_period: 2m
            read_only: true
            tmpfs: ["/tmp:exec"]
            cap_drop: [ALL]
            mem_limit: 1g
            volumes:
              - mainstay-data:/data
              - %s
            environment:
              MAINSTAY_NEW_PASSWORD: ${MAINSTAY_NEW_PASSWORD:?the password of the user %s}
              MAINSTAY_MIGRATION_PLAN: /etc/mainstay-plan.json
              # Applications without credentials may connect from this container's networks.
              MAINSTAY_MIGRATION_OPEN_NETWORKS: attached
        """
                                .formatted(
                                        VersionCommand.version(),
                                        flow(
                                                planFile.toString().replace("$", "$$")
                                                        + ":/etc/mainstay-plan.json:ro,z"),
                                        plan.adminName()));
        if (kafka != null) {
            environment.putAll(
                    kafka.variables(
                            SERVICE,
                            !plan.anonymousListeners().containsKey(Middleware.KAFKA.listener)));
        }
        environment.forEach(
                (name, value) -> yaml.append("      " + name + ": " + flow(value) + "\n"));
        yaml.append("    ports:\n");
        ports.forEach(
                (host, target) -> yaml.append("      - 127.0.0.1:" + host + ":" + target + "\n"));
        yaml.append("    networks:\n");
        aliasesByNetwork.forEach(
                (network, aliases) ->
                        yaml.append(
                                "      "
                                        + flow(network)
                                        + ":\n        aliases: "
                                        + flow(aliases)
                                        + "\n"));

        for (ComposeService service : compose.services()) {
            String changes =
                    replaced.contains(service)
                            ? "    profiles: !override [replaced-by-mainstay]\n"
                            : rewire(service);
            if (!changes.isEmpty()) {
                yaml.append("  " + flow(service.name()) + ":\n" + changes);
            }
        }
        return yaml.toString();
    }

    /// Returns the attributes that replace a service's references to replaced services.
    private String rewire(ComposeService service) {
        StringBuilder yaml = new StringBuilder();
        Map<String, Object> dependencies = service.mapping("depends_on");
        for (String attribute : List.of("links", "external_links")) {
            Set<String> links = service.mapping(attribute).keySet();
            if (links.removeIf(this::isReplaced)) {
                yaml.append("    " + attribute + ": !override " + flow(links) + "\n");
            }
        }
        if (dependencies.keySet().removeIf(this::isReplaced)
                || !yaml.isEmpty()
                || applications.contains(service)) {
            yaml.append(
                    "    depends_on: !override\n      mainstay: {condition: service_healthy}\n");
            for (Map.Entry<String, Object> each : dependencies.entrySet()) {
                String options =
                        each.getValue() instanceof Map<?, ?>
                                ? flow(each.getValue()).replaceAll("\"(true|false)\"", " $1")
                                : "{condition: service_started}";
                yaml.append("      " + flow(each.getKey()) + ": " + options + "\n");
            }
        }
        return yaml.toString();
    }

    private boolean isReplaced(String reference) {
        return hostNames.contains(reference.replaceFirst(":.*", ""));
    }

    /// JSON is YAML in flow style.
    private static String flow(Object value) {
        return ComposeVariables.withPlaceholders(CliJson.write(value));
    }
}
