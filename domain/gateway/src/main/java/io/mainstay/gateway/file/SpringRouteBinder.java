package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Binds the routes and default filters of Spring Cloud Gateway, under any of its current or former
/// prefixes.
final class SpringRouteBinder {

    static final List<String> PREFIXES =
            List.of(
                    "spring.cloud.gateway.server.webflux",
                    "spring.cloud.gateway.server.webmvc",
                    "spring.cloud.gateway.mvc",
                    "spring.cloud.gateway");

    private static final Set<String> ROUTE_KEYS =
            Set.of("id", "uri", "order", "enabled", "predicates", "filters", "metadata");

    private static final Set<String> WITH_BEANS =
            Set.of("RequestRateLimiter", "Quota", "Pace", "Share");

    private static final Pattern USER_INFO = Pattern.compile("^([\\w:+.-]+://)[^/]*@");
    private static final Pattern TEMPLATE = Pattern.compile("([\\w:]+://[^/{]+)/[^{]*\\{.*");
    private static final Pattern CLAUSE = Pattern.compile("(?s)[A-Z][A-Za-z0-9]*=.*");
    private static final Pattern FLAG =
            Pattern.compile("cors\\.allowcredentials|zonefirst|connectahead|requiretoken");

    private final PropertyNode root;
    private final FileDiagnostics diagnostics;
    private final Set<String> generatedIds = new HashSet<>();

    SpringRouteBinder(PropertyNode root, FileDiagnostics diagnostics) {
        this.root = root;
        this.diagnostics = diagnostics;
    }

    List<Clause> defaultFilters() {
        return clauses(underOnePrefix("default-filters"));
    }

    List<RouteDefinition> routes() {
        // A file that is a bare list holds route definitions, in the format of Nacos and the
        // actuator.
        boolean bare = root.child("0").child("uri").exists() && root.child("0").isBracketed();
        PropertyNode prefixed = underOnePrefix("routes");
        if (bare && prefixed.exists()) {
            diagnostics.problem(
                    prefixed.line(),
                    "the file also has a top-level list of routes: keep only one list");
        }
        PropertyNode list = bare ? root : prefixed;
        List<@Nullable RouteDefinition> routes = new ArrayList<>();
        if (list.lastDocument().hasValue()) {
            list.texts().forEach(text -> routes.add(shortForm(text, list.line())));
        }
        for (PropertyNode element : list.elements()) {
            routes.add(route(element, "route-" + (element.index() + 1)));
            element.release();
        }
        for (PropertyNode named : underOnePrefix("routes-map").children()) {
            routes.add(route(named, named.name()));
        }
        List<RouteDefinition> enabled = new ArrayList<>();
        for (RouteDefinition route : routes) {
            if (route != null) {
                enabled.add(route);
            }
        }
        if (root.child("spring.cloud.gateway.routes").exists()) {
            noteTrailingSlash(enabled);
        }
        return enabled;
    }

    /// Returns the ids that [#routes] gave to routes without one.
    Set<String> generatedIds() {
        return generatedIds;
    }

    /// Each version of Spring Cloud Gateway reads one prefix, so a list under two is ambiguous.
    private PropertyNode underOnePrefix(String name) {
        PropertyNode found = root.child(PREFIXES.getFirst()).child(name);
        for (String prefix : PREFIXES.subList(1, PREFIXES.size())) {
            PropertyNode other = root.child(prefix).child(name);
            if (!found.exists()) {
                found = other;
            } else if (other.exists()) {
                diagnostics.problem(
                        other.line(),
                        "%s and %s (line %d) are both set, and Spring reads only one: keep one prefix"
                                .formatted(other.key(), found.key(), found.line()));
            }
        }
        return found;
    }

    /// The prefix `spring.cloud.gateway.routes` belongs to versions before 5, which matched a
    /// trailing slash by default.
    private void noteTrailingSlash(List<RouteDefinition> routes) {
        routes.stream()
                .flatMap(route -> route.predicates().stream())
                .filter(clause -> clause.name().equals("Path"))
                .filter(clause -> clause.args().values().stream().noneMatch(this::isBoolean))
                .filter(clause -> clause.args().values().stream().anyMatch(this::isExact))
                .findFirst()
                .ifPresent(
                        clause ->
                                diagnostics.note(
                                        diagnostics.line(clause),
                                        "as in Spring Cloud Gateway 5, Path=/a does not match /a/, which earlier versions did; Path=/a, true matches both"));
    }

    private boolean isBoolean(String argument) {
        return argument.equalsIgnoreCase("true") || argument.equalsIgnoreCase("false");
    }

    private boolean isExact(String pattern) {
        return !pattern.endsWith("/**") && !pattern.endsWith("/") && !pattern.contains("{*");
    }

    /// Parses `id=uri,Predicate=argument,...`.
    private @Nullable RouteDefinition shortForm(String text, int line) {
        int equals = text.indexOf('=');
        if (equals <= 0) {
            diagnostics.problem(line, "a route needs id, uri and predicates, or the form id=uri");
            return null;
        }
        List<String> parts = List.of(text.substring(equals + 1).split(",", -1));
        return diagnostics.recordLine(
                line,
                new RouteDefinition(
                        text.substring(0, equals),
                        withoutUserInfo(parts.getFirst().strip(), line, diagnostics),
                        0,
                        parts.stream()
                                .skip(1)
                                .map(part -> diagnostics.recordLine(line, Clause.of(part)))
                                .toList(),
                        List.of(),
                        new TreeMap<>()));
    }

    private @Nullable RouteDefinition route(PropertyNode route, String defaultId) {
        if (route.hasValue()) {
            return shortForm(route.text(""), route.line());
        }
        for (PropertyNode child : route.children()) {
            if (!ROUTE_KEYS.contains(PropertyNode.uniform(child.name()))) {
                diagnostics.problem(
                        child.line(),
                        "unknown route key '%s', allowed: id, uri, order, predicates, filters, metadata"
                                .formatted(child.name()));
            }
        }
        if (!route.child("enabled").flag(true)) {
            return null;
        }
        String id = route.child("id").text(defaultId);
        if (!route.child("id").hasValue() && id.matches("route-\\d+")) {
            generatedIds.add(id);
        }
        PropertyNode uri = route.child("uri");
        if (uri.text("").isEmpty()) {
            diagnostics.problem(route.line(), "route '" + id + "' needs a uri to send requests to");
            return null;
        }
        return diagnostics.recordLine(
                route.line(),
                new RouteDefinition(
                        id,
                        withoutTemplate(
                                withoutUserInfo(uri.text(""), uri.line(), diagnostics), uri.line()),
                        order(route.child("order")),
                        clauses(route.child("predicates")),
                        clauses(route.child("filters")),
                        metadata(route.child("metadata"))));
    }

    /// Boolean flags are stored as `true` or `false`, whichever of Spring's spellings the file
    /// uses.
    private TreeMap<String, String> metadata(PropertyNode metadata) {
        TreeMap<String, String> values = new TreeMap<>(map(metadata));
        metadata.leaves()
                .forEach(
                        (key, leaf) -> {
                            if (leaf.hasValue()
                                    && FLAG.matcher(PropertyNode.uniform(key)).matches()) {
                                values.put(key, String.valueOf(leaf.flag(false)));
                            }
                        });
        return values;
    }

    /// Drops a path with `{variables}`: it is not a valid URI, and Spring ignores a route's path.
    private String withoutTemplate(String uri, int line) {
        Matcher matcher = TEMPLATE.matcher(uri);
        if (!matcher.matches()) {
            return uri;
        }
        diagnostics.note(
                line, "as in Spring, the path of a route's uri has no effect; SetPath sets one");
        return matcher.group(1);
    }

    /// Drops `user:password@`, which Spring Cloud Gateway does not send either.
    static String withoutUserInfo(String uri, int line, FileDiagnostics diagnostics) {
        Matcher matcher = USER_INFO.matcher(uri);
        if (!matcher.find() || TargetUrl.hasGroup(uri)) {
            return uri;
        }
        diagnostics.note(
                line,
                "the user name and password in the address are not sent; SetRequestHeader=Authorization, Basic ... sends credentials");
        return matcher.replaceFirst("$1");
    }

    private int order(PropertyNode order) {
        String text = order.text("0");
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException notANumber) {
            diagnostics.problem(order.line(), "order is '" + text + "', allowed: a number");
            return 0;
        }
    }

    private LinkedHashMap<String, String> map(PropertyNode map) {
        if (map.hasValue()) {
            diagnostics.problem(map.line(), map.key() + " must be a map of names and values");
        }
        LinkedHashMap<String, String> values = new LinkedHashMap<>();
        map.leaves().forEach((key, leaf) -> values.put(key, leaf.value()));
        return values;
    }

    private List<Clause> clauses(PropertyNode list) {
        List<Clause> clauses = new ArrayList<>();
        for (String text : split(list.lastDocument().value())) {
            clauses.add(shortClause(text, list.line()));
        }
        for (PropertyNode element : list.elements()) {
            Clause clause =
                    element.hasValue()
                            ? shortClause(element.text(""), element.line())
                            : longClause(element);
            if (clause != null) {
                clauses.add(clause);
            }
        }
        clauses.forEach(this::rejectExpressions);
        return clauses;
    }

    static boolean takesBeans(Clause clause) {
        return WITH_BEANS.contains(clause.name());
    }

    /// Spring evaluates `#{...}` arguments as SpEL. Only bean names in rate limit arguments are
    /// supported here.
    private void rejectExpressions(Clause clause) {
        if (!takesBeans(clause)
                && clause.args().values().stream().anyMatch(arg -> arg.strip().startsWith("#{"))) {
            diagnostics.problem(
                    diagnostics.line(clause),
                    clause.name()
                            + " has a SpEL expression, which is not evaluated: replace it with its value");
        }
    }

    /// Splits a list that is written as one value. Spring splits at every comma and fails on a part
    /// that is not a clause; here such a part stays an argument of the preceding clause.
    private static List<String> split(String list) {
        List<StringBuilder> clauses = new ArrayList<>();
        // After this filter, an argument looks like the name of a custom filter.
        boolean ambiguous = false;
        for (String part : list.split(",", -1)) {
            String text = part.strip();
            if (text.isEmpty()) {
                continue;
            }
            if (clauses.isEmpty()
                    || CLAUSE.matcher(text).matches()
                    || FilterFactory.names().contains(text)
                    || (ambiguous && Character.isUpperCase(text.charAt(0)))) {
                clauses.add(new StringBuilder(text));
                ambiguous = !text.contains("=") || text.startsWith("RemoveJsonAttributes");
            } else if (clauses.getLast().indexOf("=") < 0) {
                clauses.add(new StringBuilder(text));
            } else {
                clauses.getLast().append(',').append(text);
            }
        }
        return clauses.stream().map(StringBuilder::toString).toList();
    }

    private Clause shortClause(String text, int line) {
        Clause clause = Clause.of(text);
        if (clause.name().equals("CircuitBreaker")
                && clause.args().values().stream().anyMatch(arg -> arg.contains("="))) {
            LinkedHashMap<String, String> args = new LinkedHashMap<>(clause.args());
            // Spring treats this as a relative path, which no request can reach.
            boolean dropped =
                    args.size() == 2 && args.lastEntry().getValue().matches("fallbackUri=[^:]*");
            if (dropped) {
                args.pollLastEntry();
            }
            diagnostics.note(
                    line,
                    "the short form has no argument names: as in Spring, the circuit breaker is called '%s'%s. Write CircuitBreaker=NAME, forward:/PATH"
                            .formatted(
                                    args.firstEntry().getValue(),
                                    dropped ? " and has no fallback" : ""));
            clause = new Clause(clause.name(), args);
        }
        return diagnostics.recordLine(line, clause);
    }

    private @Nullable Clause longClause(PropertyNode clause) {
        String name = clause.child("name").text("");
        if (name.isEmpty()) {
            String first =
                    clause.children().isEmpty() ? "Name" : clause.children().getFirst().name();
            diagnostics.problem(
                    clause.line(),
                    "%s has no name: write %s=arguments, or use name and args"
                            .formatted(clause.key(), first));
            return null;
        }
        for (PropertyNode child : clause.children()) {
            if (!PropertyNode.uniform(child.name()).matches("name|args")) {
                diagnostics.problem(
                        child.line(),
                        "'" + child.name() + "' is not a known key here, allowed: name, args");
            }
        }
        return diagnostics.recordLine(clause.line(), new Clause(name, map(clause.child("args"))));
    }
}
