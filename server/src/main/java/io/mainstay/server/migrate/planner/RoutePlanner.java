package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedRoutes;
import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plans the routes of a Spring Cloud Gateway or Zuul application.
///
/// The routes of a gateway move all or not at all: without one route, its requests could match
/// another. They are blocked unless all of the gateway's code and configuration was read and has
/// no access check.
final class RoutePlanner {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([\\w.-]+)");

    private static final String NACOS_GROUP = "spring.cloud.nacos.discovery.group";

    private final PlanDraft draft;
    private final SpringApplication gateway;
    private final GatewayAddressChecker addresses;

    /// The lines of the route file, which has the gateway's active configuration.
    private final List<String> lines = new ArrayList<>();

    /// The source of each line.
    private final List<String> origins = new ArrayList<>();

    private RoutePlanner(
            PlanDraft draft, SpringApplication gateway, GatewayAddressChecker addresses) {
        this.addresses = addresses;
        this.draft = draft;
        this.gateway = gateway;
    }

    static void plan(
            PlanDraft draft,
            BuildModules builds,
            List<SpringApplication> applications,
            GatewayAddressChecker addresses) {
        List<SpringApplication> gateways = new ArrayList<>();
        for (SpringApplication each : applications) {
            if (hasRoutes(each)) {
                gateways.add(each);
            } else if (builds.dependencies(each.module()).stream()
                    .anyMatch(id -> id.matches("spring-cloud-starter-(gateway.*|.*zuul)"))) {
                draft.report.add(
                        Section.STAYS,
                        "Applications with a gateway library, but no routes in the files that were read",
                        each.name());
            }
        }
        for (SpringApplication gateway : gateways) {
            new RoutePlanner(draft, gateway, addresses)
                    .plan(
                            GatewayCodeScanner.scan(draft.files, builds, gateway.module()),
                            gateways.size() > 1);
        }
    }

    private static boolean hasRoutes(SpringApplication application) {
        return application.has("zuul")
                || Stream.of("", ".mvc", ".server.webflux", ".server.webmvc")
                        .map(variant -> "spring.cloud.gateway" + variant)
                        .anyMatch(
                                prefix ->
                                        application.has(prefix + ".routes")
                                                || application.has(prefix + ".routes-map")
                                                || application.has(prefix + ".discovery"));
    }

    private void plan(GatewayCodeScanner.GatewayCode code, boolean hasOtherGateways) {
        String name = gateway.name();
        String file = "routes-" + name.replaceAll("[^\\w.-]", "_") + ".yaml";
        String content = writeRouteFile();
        draft.routeFiles.put(file, content);
        RouteFileReader.ReadResult result =
                RouteFileReader.read(file, content.getBytes(StandardCharsets.UTF_8), Map.of());
        List<String> reasons = new ArrayList<>();
        if (!code.obstacles().isEmpty()) {
            reasons.add(
                    "code may check access or change requests: "
                            + String.join(", ", code.obstacles()));
        }
        if (!gateway.unreadSources().isEmpty()) {
            reasons.add(
                    "an access check may be in configuration that was not read: "
                            + String.join(", ", gateway.unreadSources()));
        }
        if (Stream.of(
                        "spring.cloud.gateway",
                        "zuul",
                        "spring.security",
                        "security",
                        "server.ssl",
                        "spring.application.json",
                        "spring.config.location",
                        "spring.config.additional")
                .anyMatch(gateway::hasVariable)) {
            reasons.add("variables or arguments change its routes or its security");
        }
        List<String> toNode = addresses.routesToTheNode(result.plan().routes());
        if (!toNode.isEmpty()) {
            reasons.add(
                    "no route may lead to the node itself, so remove those to the servers that it replaces: "
                            + String.join(", ", toNode));
        }
        if (hasOtherGateways) {
            reasons.add("the routes of several gateways would share one port");
        }
        if (!result.problems().isEmpty()) {
            int more = result.problems().size() - 1;
            reasons.add(
                    describe(result.problems().getFirst())
                            + (more > 0
                                    ? " (and %d more, which 'route import --dry-run' lists)"
                                            .formatted(more)
                                    : ""));
        }
        reportOwnEndpoints(code);
        if (reasons.isEmpty()) {
            move(file, content, result);
            return;
        }
        reasons.forEach(
                reason ->
                        draft.report.add(
                                Section.STAYS,
                                "Gateway %s, whose routes are blocked: %s"
                                        .formatted(name, reason)));
        draft.report.add(
                Section.MANUAL,
                "Keep %s running. To replace it, add its checks to %s of --out as RequireToken, ForwardAuth or RequestScript, run 'mainstay route import%s', and send its clients to port %d"
                        .formatted(
                                name,
                                file,
                                namespace().equals(NamespaceName.DEFAULT)
                                        ? ""
                                        : " --namespace " + namespace(),
                                draft.hostPort("gateway.port")));
    }

    private String namespace() {
        return NacosReferences.namespace(NacosReferences.value(gateway, "discovery", "namespace"));
    }

    private void move(String file, String content, RouteFileReader.ReadResult result) {
        String name = gateway.name();
        List<String> ids = result.plan().routes().stream().map(RouteDefinition::id).toList();
        draft.routes.add(new PlannedRoutes(file, namespace(), ids, content));
        draft.report.add(
                Section.MOVES,
                "Routes of " + name,
                ids.isEmpty() ? "those of the discovery locator" : String.join(", ", ids));
        draft.report.add(
                Section.ADDRESSES,
                "Gateway %s keeps running. Mainstay serves the same routes on port %d"
                        .formatted(name, draft.hostPort("gateway.port")));
        addresses.reportCallers(gateway);
        result.notes().stream()
                .filter(note -> note.line() > 0)
                .forEach(note -> draft.report.add(Section.NOT_MOVED, describe(note)));
    }

    private void reportOwnEndpoints(GatewayCodeScanner.GatewayCode code) {
        String heading =
                "Controllers and pages of %s, which no route of Mainstay replaces"
                        .formatted(gateway.name());
        code.controllers().forEach(each -> draft.report.add(Section.STAYS, heading, each));
        if (!draft.files.below(gateway.module().resolve("src/main/resources/static")).isEmpty()) {
            draft.report.add(Section.STAYS, heading, "static/");
        }
    }

    private String describe(RouteFileReader.Diagnostic diagnostic) {
        int line = diagnostic.line();
        return (line > 0 && line <= origins.size() ? origins.get(line - 1) + ": " : "")
                + diagnostic.message().replaceFirst(", allowed: .{200,}", "");
    }

    /// The profiles are selected, and the imports are part of the file. The settings of clients have passwords, and do not affect routes.
    private static boolean isOmitted(String key, Set<String> referenced) {
        return key.matches("spring\\.(profiles|config\\.import|config\\.activate).*")
                || (key.matches(
                                "spring\\.(data|datasource|redis|rabbitmq|kafka|mail|cloud\\.(nacos|config))\\..*")
                        && !referenced.contains(key));
    }

    private String writeRouteFile() {
        Set<String> referenced =
                gateway.environment().activeDocuments().stream()
                        .flatMap(List::stream)
                        .flatMap(entry -> PLACEHOLDER.matcher(entry.rawValue()).results())
                        .map(match -> SpringEnvironment.normalize(match.group(1)))
                        .collect(Collectors.toSet());
        for (List<PropertyEntry> document : gateway.environment().activeDocuments()) {
            String origin = gateway.originOf(document);
            append("--- # " + TextTable.printableMessage(origin), origin);
            Map<String, PropertyEntry> distinct = new LinkedHashMap<>();
            document.forEach(entry -> distinct.put(entry.key(), entry));
            distinct.keySet()
                    .removeIf(key -> isOmitted(SpringEnvironment.normalize(key), referenced));
            YamlListWriter.write(List.copyOf(distinct.values()))
                    .forEach(line -> append(line.text(), origin + ":" + line.sourceLine()));
        }
        List<String> names =
                PLACEHOLDER
                        .matcher(String.join("\n", lines))
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();
        append("--- # variables", "variables");
        String group = gateway.value(NACOS_GROUP);
        if (!group.isEmpty()) {
            append(NACOS_GROUP + ": " + CliJson.write(group), NACOS_GROUP);
        }
        for (String name : names) {
            if (!name.equals(NACOS_GROUP)
                    && gateway.environment().variable(name) instanceof String value) {
                append(
                        CliJson.write(name)
                                + ": "
                                + CliJson.write(ComposeVariables.withPlaceholders(value)),
                        "variable " + name);
            }
        }
        return String.join("\n", lines) + "\n";
    }

    private void append(String line, String origin) {
        lines.add(line);
        origins.add(origin);
    }
}
