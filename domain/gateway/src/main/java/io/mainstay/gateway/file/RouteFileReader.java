package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.FileTextDecoder;
import io.mainstay.configuration.properties.PropertiesParser;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RoutePlanError;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.gateway.route.ServiceLocator;
import io.mainstay.gateway.route.WorstCaseLatency;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Reads a route file of Spring Cloud Gateway or Zuul: an application's whole `application.yml` or
/// `.properties`, or a JSON list of route definitions.
///
/// A key that affects routing or access is either honoured or causes the file to be rejected.
public final class RouteFileReader {

    private RouteFileReader() {}

    /// An error or warning about a route file.
    ///
    /// @param line the 1-based line; 0 if the message has no particular line
    public record Diagnostic(int line, String message) {

        /// Formats the message as `file:line: message`, like a compiler.
        public String format(String file) {
            return line == 0 ? file + ": " + message : file + ":" + line + ": " + message;
        }
    }

    /// @param plan the routes; empty if there are problems
    /// @param problems the errors that make the file unusable, in line order
    /// @param notes warnings about keys that have no effect here, or an unexpected one
    /// @param profiles the active profiles
    /// @param routesInFile the number of routes in the file, excluding those of the base plan
    public record ReadResult(
            RoutePlan plan,
            List<Diagnostic> problems,
            List<Diagnostic> notes,
            List<String> profiles,
            int routesInFile) {}

    /// @param name the file name, whose extension determines the format
    /// @param variables the values for `${NAME}`; `spring.profiles.active` selects profiles
    public static ReadResult read(String name, byte[] bytes, Map<String, String> variables) {
        return read(name, bytes, variables, null);
    }

    /// @param base the plan that the file is added to, or `null` if the file replaces everything
    public static ReadResult read(
            String name, byte[] bytes, Map<String, String> variables, @Nullable RoutePlan base) {
        if (bytes.length > RouteFileLimits.MAX_BYTES) {
            return failed(
                    new Diagnostic(
                            0,
                            "the file has %,d bytes, allowed: %,d%s"
                                    .formatted(
                                            bytes.length,
                                            RouteFileLimits.MAX_BYTES,
                                            RouteFileLimits.ADVICE)));
        }
        boolean properties = name.toLowerCase(Locale.ROOT).endsWith(".properties");
        try {
            String text = FileTextDecoder.decode(bytes);
            if (name.toLowerCase(Locale.ROOT).endsWith(".json") || text.startsWith("[")) {
                // JSON may be indented with tabs, and has none within strings.
                text = text.replace('\t', ' ');
            }
            return read(
                    properties
                            ? PropertiesParser.readStrippingUnicodeSpaces(
                                    text, RouteFileLimits.PROPERTIES)
                            : YamlFlattener.readVerbatimKeys(text, RouteFileLimits.PROPERTIES),
                    variables,
                    base);
        } catch (PropertyFileException e) {
            return failed(new Diagnostic(e.line(), String.valueOf(e.getMessage())));
        } catch (FileDiagnostics.TooLargeException e) {
            return failed(new Diagnostic(0, String.valueOf(e.getMessage())));
        }
    }

    private static ReadResult failed(Diagnostic diagnostic) {
        return new ReadResult(RoutePlan.EMPTY, List.of(diagnostic), List.of(), List.of(), 0);
    }

    private static ReadResult read(
            List<List<PropertyEntry>> documents,
            Map<String, String> variables,
            @Nullable RoutePlan base) {
        FileDiagnostics diagnostics = new FileDiagnostics();
        ProfileSelector.Selection active =
                ProfileSelector.select(documents, variables, diagnostics);
        PlaceholderResolver placeholders = new PlaceholderResolver(variables, active.documents());
        PropertyNode root = PropertyNode.root(active.documents(), placeholders, diagnostics);
        SortedMap<String, String> settings = SpringSettingsBinder.bind(root, diagnostics);
        SpringRouteBinder spring = new SpringRouteBinder(root, diagnostics);
        ServerListBinder servers = new ServerListBinder(root, diagnostics);
        List<RouteDefinition> routes = new ArrayList<>(spring.routes());
        // A file imported with `--add` exposes registered services only if it lists the services to
        // ignore.
        boolean discovers =
                routes.isEmpty()
                        && (base == null
                                || base.isEmpty()
                                || root.child("zuul.ignored-services").exists());
        routes.addAll(new ZuulRouteBinder(root, servers, diagnostics).bind(settings, discovers));
        routes.replaceAll(servers::apply);
        NacosGroupBinder group = new NacosGroupBinder(root, diagnostics);
        routes.replaceAll(group::apply);
        if (Boolean.parseBoolean(settings.get(SpringSettingsBinder.LOCATOR))
                || Boolean.parseBoolean(settings.get(ServiceLocator.ZUUL_ENABLED))) {
            group.rejectWithLocator();
        }
        if (Boolean.parseBoolean(settings.get(SpringSettingsBinder.LOCATOR))) {
            servers.rejectWithLocator();
        }
        renameDuplicates(routes, diagnostics);
        ApplicationKeyValidator.check(root, routes, placeholders, diagnostics);
        RoutePlan plan = new RoutePlan(spring.defaultFilters(), settings, routes);
        boolean hasContent =
                base != null
                        ? !plan.isEmpty()
                        : !routes.isEmpty()
                                || settings.containsKey(SpringSettingsBinder.LOCATOR)
                                || settings.containsKey(ServiceLocator.ZUUL_ENABLED);
        if (!hasContent && diagnostics.problems().isEmpty()) {
            diagnostics.problem(
                    0,
                    "no routes found under spring.cloud.gateway.server.webflux.routes, "
                            + "spring.cloud.gateway.server.webmvc.routes, spring.cloud.gateway.mvc.routes, spring.cloud.gateway.routes or zuul.routes");
        }
        if (plan.defaultFilters().isEmpty()) {
            ApplicationKeyValidator.rejectMisplacedDefaultFilters(root, diagnostics);
        }
        if (base != null) {
            plan = PlanMerger.merge(base, plan, spring.generatedIds(), diagnostics);
        }
        // Every route gets its own instances of the default filters.
        diagnostics.count((long) plan.routes().size() * plan.defaultFilters().size() / 4);
        validate(plan, diagnostics);
        List<Diagnostic> problems = diagnostics.problems();
        return new ReadResult(
                problems.isEmpty() ? plan : RoutePlan.EMPTY,
                problems,
                diagnostics.notes(),
                active.profiles(),
                problems.isEmpty() ? routes.size() : 0);
    }

    /// Spring allows several routes to share an id; here ids are unique.
    private static void renameDuplicates(
            List<RouteDefinition> routes, FileDiagnostics diagnostics) {
        Set<String> usedIds = new HashSet<>();
        routes.forEach(route -> usedIds.add(route.id()));
        Map<String, Integer> uses = new HashMap<>();
        routes.replaceAll(
                route -> {
                    int use = uses.merge(route.id(), 1, Integer::sum);
                    if (use == 1) {
                        return route;
                    }
                    while (!usedIds.add(route.id() + "-" + use)) {
                        use = uses.merge(route.id(), 1, Integer::sum);
                    }
                    String id = route.id() + "-" + use;
                    diagnostics.note(
                            diagnostics.line(route),
                            "duplicate route id '%s': this route is renamed to '%s'"
                                    .formatted(route.id(), id));
                    return diagnostics.recordLine(
                            diagnostics.line(route),
                            new RouteDefinition(
                                    id,
                                    route.uri(),
                                    route.order(),
                                    route.predicates(),
                                    route.filters(),
                                    route.metadata()));
                });
    }

    private static void validate(RoutePlan plan, FileDiagnostics diagnostics) {
        RouterBuilder.Result built = RouterBuilder.check(plan);
        if (built.router() != null) {
            if (diagnostics.problems().isEmpty()) {
                MissingCodeReporter.report(built.router(), diagnostics);
            }
            for (Route route : built.router().routes()) {
                String retryWarning = WorstCaseLatency.truncatedRetriesWarning(route);
                if (!retryWarning.isEmpty() && diagnostics.line(route.definition()) > 0) {
                    diagnostics.note(
                            diagnostics.line(route.definition()),
                            "route '" + route.id() + "': " + retryWarning);
                }
            }
        }
        for (RoutePlanError problem : built.problems()) {
            String route = problem.routeId().isEmpty() ? "" : "route '" + problem.routeId() + "': ";
            diagnostics.problem(diagnostics.line(problem.source()), route + problem.message());
        }
        if (built.problems().isEmpty()) {
            FilterValidator.check(plan, diagnostics);
        }
    }
}
