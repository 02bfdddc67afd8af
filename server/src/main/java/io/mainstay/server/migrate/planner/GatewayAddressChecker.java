package io.mainstay.server.migrate.planner;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Checks the addresses around a gateway: the targets of its routes, and the callers of its own port.
///
/// @param replacedServices the Compose services that the node replaces
/// @param serverModules the modules that the node replaces
record GatewayAddressChecker(
        PlanDraft draft,
        ComposeProject compose,
        List<ComposeService> replacedServices,
        List<SpringApplication> serverModules,
        List<SpringApplication> applications) {

    /// Returns the ids of the routes that would lead to the node itself, which the gateway forbids.
    List<String> routesToTheNode(List<RouteDefinition> routes) {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Set<Integer> ports = new TreeSet<>();
        draft.replaced.forEach(server -> ports.add(draft.port(server.portKey())));
        serverModules.forEach(module -> names.add(module.name()));
        for (ComposeService service : replacedServices) {
            names.addAll(compose.hostNames(service));
            ports.addAll(service.publishedPorts().keySet());
        }
        return idsOf(
                routes,
                url ->
                        names.contains(url.host())
                                || (isOnLoopback(url) && ports.contains(url.effectivePort())));
    }

    private static boolean isOnLoopback(TargetUrl url) {
        return url.scheme().startsWith("http")
                && url.host().toLowerCase(Locale.ROOT).matches(MiddlewareClient.LOOPBACK);
    }

    private static List<String> idsOf(List<RouteDefinition> routes, Predicate<TargetUrl> filter) {
        return routes.stream()
                .filter(
                        route -> {
                            try {
                                return filter.test(TargetUrl.of(route.uri(), true));
                            } catch (BadClauseException reportedByTheReader) {
                                return false;
                            }
                        })
                .map(RouteDefinition::id)
                .toList();
    }

    /// Reports what must change before a gateway, whose routes move, can be stopped.
    void reportCallers(SpringApplication gateway) {
        String declared = gateway.valueIfResolved("server.port");
        String port = declared.isEmpty() ? "8080" : declared;
        String step =
                "Before you stop gateway %s, send its callers to port %d of Mainstay, or take over its port with gateway.port=%s"
                        .formatted(gateway.name(), draft.hostPort("gateway.port"), port);
        Pattern address =
                Pattern.compile(
                        "(?i)(//[\\w.-]+:%s|//%s)(?![\\w.-])"
                                .formatted(Pattern.quote(port), Pattern.quote(gateway.name())));
        Set<String> callers = new TreeSet<>();
        BiConsumer<String, String> check =
                (place, value) -> {
                    if (address.matcher(value).find()) {
                        callers.add(place);
                    }
                };
        for (SpringApplication caller : applications) {
            if (!caller.module().equals(gateway.module())) {
                caller.environment().activeDocuments().stream()
                        .flatMap(List::stream)
                        .forEach(
                                entry ->
                                        check.accept(
                                                entry.key() + " of " + caller.name(),
                                                entry.value()));
            }
        }
        for (ComposeService service : compose.services()) {
            service.environment()
                    .forEach(
                            (name, value) ->
                                    check.accept(name + " of service " + service.name(), value));
        }
        draft.report.add(
                Section.MANUAL,
                callers.isEmpty()
                        ? step
                        : step + ". Its address is in: " + String.join(", ", callers));
        if (!replacedServices.isEmpty() && !gateway.launch().isInContainer()) {
            draft.report.add(
                    Section.MANUAL,
                    "With the Compose override, the routes of %s reach only addresses that a container can reach, which excludes this machine's localhost"
                            .formatted(gateway.name()));
        }
    }
}
