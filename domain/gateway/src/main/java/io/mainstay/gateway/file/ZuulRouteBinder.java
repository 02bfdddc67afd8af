package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.match.AntPathPredicate;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.ServiceLocator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Translates Zuul's keys to routes, and adds a note with the result for each route.
///
/// The order is Zuul's: ignored patterns, the routes of the file, a route for each registered
/// service, and finally the route for `/**`.
final class ZuulRouteBinder {

    private static final List<String> DEFAULT_SENSITIVE =
            List.of("Cookie", "Set-Cookie", "Authorization");

    private static final Pattern IMPLEMENTED =
            Pattern.compile(
                    "routes|prefix|stripprefix|retryable|sensitiveheaders|addhostheader"
                            + "|ignored(headers|patterns|services)|ignorelocalservice");

    private static final Pattern HARMLESS =
            Pattern.compile(
                    "host|ribbon|ribbonisolationstrategy|semaphore|threadpool|debug|addproxyheaders"
                            + "|includedebugheader|tracerequestbody|setcontentlength|decodeurl"
                            + "|forceoriginalquerystringencoding|initialstreambuffersize|servletpath"
                            + "|ignoresecurityheaders|sslhostnamevalidationenabled"
                            + "|removesemicoloncontent|senderrorfilter");

    private static final Pattern ROUTE_KEYS =
            Pattern.compile(
                    "id|path|serviceid|url|stripprefix|retryable|(custom)?sensitiveheaders");

    private final PropertyNode root;
    private final PropertyNode zuul;
    private final ServerListBinder servers;
    private final FileDiagnostics diagnostics;

    /// Either empty, or with a leading slash and no trailing slash.
    private final String prefix;

    ZuulRouteBinder(PropertyNode root, ServerListBinder servers, FileDiagnostics diagnostics) {
        this.root = root;
        this.zuul = root.child("zuul");
        this.servers = servers;
        this.diagnostics = diagnostics;
        this.prefix = withoutTrailingSlash(absolute(zuul.child("prefix").text("")));
    }

    /// @param settings receives the settings for the routes to registered services
    /// @param discovers whether registered services get routes. Zuul keys left over from a
    ///     migration to Spring Cloud Gateway must not expose every service
    List<RouteDefinition> bind(SortedMap<String, String> settings, boolean discovers) {
        if (zuul.values().isEmpty() && !zuul.child("sensitive-headers").exists()) {
            return List.of();
        }
        checkKeys();
        // A later route with the same path replaces the earlier one.
        Map<String, RouteDefinition> byPath = new LinkedHashMap<>();
        if (zuul.child("routes").hasValue()) {
            diagnostics.problem(zuul.child("routes").line(), "zuul.routes must be a map of routes");
        }
        zuul.child("routes").children().forEach(route -> addRoute(route, byPath));
        RouteDefinition last = byPath.remove("/**");
        List<RouteDefinition> routes = new ArrayList<>(ignoredPatterns());
        routes.addAll(byPath.values());
        if (last != null) {
            routes.add(last);
        }
        if (discovers) {
            bindDiscovery(settings);
        }
        return routes;
    }

    private void checkKeys() {
        for (PropertyNode child : zuul.children()) {
            String name = PropertyNode.uniform(child.name());
            boolean off = name.equals("ratelimit") && !child.child("enabled").flag(false);
            if (off || isDisabledFilter(child) || HARMLESS.matcher(name).matches()) {
                child.values().stream()
                        .filter(
                                leaf ->
                                        !PropertyNode.uniform(leaf.name())
                                                .endsWith("timeoutmillis"))
                        .forEach(diagnostics::ignored);
            } else if (!IMPLEMENTED.matcher(name).matches() && !child.values().isEmpty()) {
                diagnostics.unsupported(
                        child,
                        "it may affect routing or access. Correct its name, or remove it if it does not");
            }
        }
    }

    /// `zuul.NAME.pre.disable: true` disables an application filter. Those never run here anyway.
    private static boolean isDisabledFilter(PropertyNode filter) {
        return !PropertyNode.uniform(filter.name())
                        .matches("routes|predecorationfilter|sendresponsefilter")
                && !filter.leaves().isEmpty()
                && filter.leaves().entrySet().stream()
                        .allMatch(
                                leaf ->
                                        leaf.getKey().matches("(pre|post|error)\\.disable")
                                                && leaf.getValue().flag(false));
    }

    private static String absolute(String path) {
        return path.startsWith("/") ? path : "/" + path;
    }

    private static String withoutTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /// Builds a clause whose arguments may contain commas.
    private static Clause clause(String name, List<String> values) {
        LinkedHashMap<String, String> args = new LinkedHashMap<>();
        values.forEach(value -> args.put(Clause.positionalKey(args.size()), value));
        return new Clause(name, args);
    }

    private List<RouteDefinition> ignoredPatterns() {
        PropertyNode ignored = zuul.child("ignored-patterns");
        List<String> patterns = ignored.texts().stream().map(ZuulRouteBinder::absolute).toList();
        if (patterns.isEmpty()) {
            return List.of();
        }
        return List.of(
                diagnostics.recordLine(
                        ignored.line(),
                        new RouteDefinition(
                                "zuul-ignored-patterns",
                                "no://op",
                                Integer.MIN_VALUE,
                                List.of(
                                        diagnostics.recordLine(
                                                ignored.line(), clause("Path", patterns))),
                                List.of(Clause.of("Respond=404")),
                                new TreeMap<>(Map.of(AntPathPredicate.SYNTAX, "ant")))));
    }

    private void addRoute(PropertyNode route, Map<String, RouteDefinition> byPath) {
        int line = route.line();
        String name = route.name();
        for (PropertyNode child : route.children()) {
            if (route.hasValue()
                    || !ROUTE_KEYS.matcher(PropertyNode.uniform(child.name())).matches()) {
                diagnostics.unsupported(
                        child,
                        "a Zuul route is either just a path, or has the keys path, service-id, url, strip-prefix, retryable, sensitive-headers");
            }
        }
        // The short form is PATH or PATH=LOCATION.
        String[] shortForm = route.value().split("=", 2);
        String path =
                absolute(
                        route.child("path")
                                .text(route.hasValue() ? shortForm[0].strip() : name + "/**"));
        String service =
                route.child("service-id").text(shortForm.length > 1 ? shortForm[1].strip() : name);
        String location =
                SpringRouteBinder.withoutUserInfo(
                        route.child("url").text(service), line, diagnostics);
        List<Clause> filters = new ArrayList<>();
        addStripFilter(
                route.child("strip-prefix").flag(true) ? routeSegments(path, line) : 0, filters);
        String uri;
        String base = "";
        TreeMap<String, String> metadata = new TreeMap<>();
        if (location.startsWith("forward:")) {
            uri = "forward:/";
            base = absolute(location.substring("forward:".length()));
        } else if (location.contains("://")) {
            int slash = location.indexOf('/', location.indexOf("://") + 3);
            uri = slash < 0 ? location : location.substring(0, slash);
            base = location.substring(uri.length());
            metadata.putAll(timeouts(service));
            put(metadata, "connect-timeout", zuul.child("host.connect-timeout-millis"));
            put(metadata, "response-timeout", zuul.child("host.socket-timeout-millis"));
        } else {
            uri = "lb://" + location;
            service = location;
            metadata.putAll(timeouts(service));
        }
        if (!withoutTrailingSlash(base).isEmpty()) {
            filters.add(clause("PrefixPath", List.of(withoutTrailingSlash(base))));
        }
        PropertyNode own = route.child("sensitive-headers");
        addHeaderFilters(
                route.child("custom-sensitive-headers").flag(own.exists())
                        ? own.texts()
                        : sensitiveHeaders(),
                filters);
        addRetryFilter(route.child("retryable"), service, filters);
        if (path.equals("/**")) {
            metadata.put(ServiceLocator.AFTER_DISCOVERY, "true");
        }
        filters.forEach(filter -> diagnostics.recordLine(line, filter));
        List<Clause> predicates =
                List.of(diagnostics.recordLine(line, clause("Path", List.of(prefix + path))));
        RouteDefinition definition =
                new RouteDefinition(name, uri, 0, predicates, filters, metadata);
        RouteDefinition replaced = byPath.put(path, diagnostics.recordLine(line, definition));
        diagnostics.note(
                line,
                "Zuul's route '%s' became Path=%s to %s%s"
                        .formatted(
                                name,
                                prefix + path,
                                uri.replaceFirst("//.*@", "//"),
                                replaced == null
                                        ? ""
                                        : ", replacing '"
                                                + replaced.id()
                                                + "' with the same path"));
    }

    /// Counts the segments before the first `*`, which Zuul strips; a path without one keeps all.
    private int routeSegments(String path, int line) {
        int star = path.indexOf('*');
        if (star <= 1) {
            return 0;
        }
        String literal = path.substring(0, star);
        if (!literal.endsWith("/") || literal.contains("{") || literal.contains("?")) {
            diagnostics.problem(
                    line,
                    "the prefix of '%s' does not consist of whole, literal segments and cannot be stripped: set strip-prefix: false"
                            .formatted(path));
        }
        return segments(literal);
    }

    private static int segments(String path) {
        return (int) Pattern.compile("[^/]+").matcher(path).results().count();
    }

    private void addStripFilter(int routeSegmentCount, List<Clause> filters) {
        int prefixSegmentCount = segments(prefix);
        if (prefixSegmentCount == 0 || zuul.child("strip-prefix").flag(true)) {
            if (prefixSegmentCount + routeSegmentCount > 0) {
                filters.add(Clause.of("StripPrefix=" + (prefixSegmentCount + routeSegmentCount)));
            }
        } else if (routeSegmentCount > 0) {
            filters.add(
                    Clause.of(
                            "RewritePath=^((?:/[^/]+){%d})(?:/[^/]+){%d}, $1"
                                    .formatted(prefixSegmentCount, routeSegmentCount)));
        }
    }

    private List<String> sensitiveHeaders() {
        PropertyNode all = zuul.child("sensitive-headers");
        return all.exists() ? all.texts() : DEFAULT_SENSITIVE;
    }

    /// Zuul removes sensitive and ignored headers in both directions.
    private void addHeaderFilters(List<String> sensitive, List<Clause> filters) {
        List<String> names = new ArrayList<>(sensitive);
        names.addAll(zuul.child("ignored-headers").texts());
        for (String name : names) {
            if (!name.equalsIgnoreCase("Set-Cookie")) {
                filters.add(Clause.of("RemoveRequestHeader=" + name));
            }
            if (!name.equalsIgnoreCase("Cookie")) {
                filters.add(Clause.of("RemoveResponseHeader=" + name));
            }
        }
        if (zuul.child("add-host-header").flag(false)) {
            filters.add(Clause.of("PreserveHostHeader"));
        }
    }

    private void addRetryFilter(PropertyNode retryable, String service, List<Clause> filters) {
        String retries = servers.ribbon(service, "MaxAutoRetriesNextServer").text("1");
        if (retryable.flag(zuul.child("retryable").flag(false)) && !retries.equals("0")) {
            filters.add(Clause.of("Retry=" + retries));
        }
    }

    private TreeMap<String, String> timeouts(String service) {
        TreeMap<String, String> metadata = new TreeMap<>();
        put(metadata, "connect-timeout", servers.ribbon(service, "ConnectTimeout"));
        put(metadata, "response-timeout", servers.ribbon(service, "ReadTimeout"));
        return metadata;
    }

    private static void put(Map<String, String> metadata, String key, PropertyNode value) {
        if (!value.text("").isEmpty()) {
            metadata.put(key, value.text(""));
        }
    }

    /// Writes the settings from which [ServiceLocator] creates a route for a registered service.
    private void bindDiscovery(SortedMap<String, String> settings) {
        List<String> ignored = new ArrayList<>(zuul.child("ignored-services").texts());
        if (ignored.contains("*")) {
            settings.put(ServiceLocator.ZUUL_ENABLED, "false");
            return;
        }
        String self = root.child("spring.application.name").unresolved();
        if (self.matches("[\\w.-]+") && zuul.child("ignore-local-service").flag(true)) {
            ignored.add(self);
        }
        String keyPrefix = ServiceLocator.ZUUL + ".";
        settings.put(ServiceLocator.ZUUL_ENABLED, "true");
        settings.put(keyPrefix + "prefix", prefix);
        settings.put(keyPrefix + "ignored-services", String.join(",", ignored));
        List<Clause> filters = new ArrayList<>();
        addStripFilter(1, filters);
        addHeaderFilters(sensitiveHeaders(), filters);
        addRetryFilter(zuul.child("retryable"), "", filters);
        settings.put(
                keyPrefix + "filters",
                String.join("\n", filters.stream().map(Clause::text).toList()));
        discoveryMetadata("")
                .forEach((key, value) -> settings.put(keyPrefix + "metadata." + key, value));
        for (String service : servers.ribbonClients()) {
            String own = keyPrefix + "services." + service.toLowerCase(Locale.ROOT) + ".";
            discoveryMetadata(service).forEach((key, value) -> settings.put(own + key, value));
        }
        diagnostics.note(
                zuul.line(),
                "as in Zuul, every registered service%s is reachable at %s/NAME/**; zuul.ignored-services: '*' turns that off"
                        .formatted(
                                ignored.isEmpty() ? "" : " except " + String.join(", ", ignored),
                                prefix));
    }

    private Map<String, String> discoveryMetadata(String service) {
        TreeMap<String, String> metadata = timeouts(service);
        List<String> listed = servers.serversOf(service);
        if (!listed.isEmpty()) {
            metadata.put(LoadBalancingPolicy.SERVERS, String.join(",", listed));
        }
        return metadata;
    }
}
