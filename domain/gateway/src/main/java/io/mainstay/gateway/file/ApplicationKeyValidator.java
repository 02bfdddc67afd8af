package io.mainstay.gateway.file;

import io.mainstay.gateway.plan.RouteDefinition;

import java.util.List;
import java.util.regex.Pattern;

/// Checks the keys outside of the gateway's prefixes when a Spring application's configuration is
/// read as a route file. Rejects those that change routing or access in the application and have no
/// equivalent in a route file, such as a servlet context path.
final class ApplicationKeyValidator {

    private static final List<String> BASE_PATHS =
            List.of(
                    "spring.webflux.base-path",
                    "spring.mvc.servlet.path",
                    "server.servlet.context-path",
                    "server.context-path",
                    "server.servlet-path");

    private static final Pattern REQUIRED = Pattern.compile("[,;]\\s*+(?!optional:)");

    private ApplicationKeyValidator() {}

    static void check(
            PropertyNode root,
            List<RouteDefinition> routes,
            PlaceholderResolver placeholders,
            FileDiagnostics diagnostics) {
        checkBasePaths(root, diagnostics);
        checkListener(root.child("server"), routes, diagnostics);
        checkLoadBalancer(root.child("spring.cloud.loadbalancer"), diagnostics);
        if (placeholders.variable("spring.config.import") == null) {
            checkImports(root.child("spring.config.import"), diagnostics);
        }
        for (String key : List.of("security.oauth2", "security.user")) {
            if (!root.child(key).values().isEmpty()) {
                diagnostics.unsupported(root.child(key), "use RequireToken or RequireClient");
            }
        }
        if (root.child("security.basic.enabled").flag(false)) {
            diagnostics.unsupported(
                    root.child("security.basic.enabled"), "use RequireClient=basic");
        }
        for (PropertyNode top : root.children()) {
            String name = PropertyNode.uniform(top.name());
            if (name.startsWith("springcloudgateway") || name.startsWith("springsecurity")) {
                diagnostics.unsupported(top, "in a file, the parts of a key are separated by dots");
            }
        }
    }

    /// Wrong indentation would silently take the default filters, and so a guard, from every route.
    static void rejectMisplacedDefaultFilters(PropertyNode root, FileDiagnostics diagnostics) {
        for (String parent :
                List.of("", "spring.", "spring.cloud.", "spring.gateway.", "cloud.gateway.")) {
            PropertyNode filters = root.child(parent + "default-filters");
            if (!filters.values().isEmpty()) {
                diagnostics.unsupported(
                        filters,
                        "default-filters must be at the same level as routes; check its indentation");
            }
        }
    }

    private static void checkBasePaths(PropertyNode root, FileDiagnostics diagnostics) {
        for (String key : BASE_PATHS) {
            PropertyNode path = root.child(key);
            // The reactive gateway has no servlet context.
            boolean applies =
                    key.contains("webflux")
                            || root.child("zuul").exists()
                            || root.child("spring.cloud.gateway.mvc").exists()
                            || root.child("spring.cloud.gateway.server.webmvc").exists();
            if (applies && !path.text("/").equals("/")) {
                diagnostics.unsupported(path, "put the base path into the path of each route");
            }
        }
    }

    private static void checkListener(
            PropertyNode server, List<RouteDefinition> routes, FileDiagnostics diagnostics) {
        PropertyNode clientAuth = server.child("ssl.client-auth");
        if (clientAuth.text("").equalsIgnoreCase("need")) {
            diagnostics.unsupported(
                    clientAuth,
                    "set gateway-tls.client-ca on the node and the default filter RequireClient=certificate");
        }
        for (String key : List.of("address", "ssl")) {
            if (server.child(key).exists()) {
                diagnostics.note(
                        server.child(key).line(),
                        server.child(key).key()
                                + " has no effect here: the node's configuration sets the gateway's address and TLS");
            }
        }
        boolean byAddress =
                routes.stream()
                        .flatMap(route -> route.predicates().stream())
                        .anyMatch(predicate -> predicate.name().equals("RemoteAddr"));
        for (String key : List.of("forward-headers-strategy", "use-forward-headers")) {
            if (byAddress && !server.child(key).text("none").matches("(?i)none|false")) {
                diagnostics.unsupported(
                        server.child(key),
                        "RemoteAddr would see the proxy's address; use XForwardedRemoteAddr");
            }
        }
    }

    private static void checkLoadBalancer(PropertyNode balancer, FileDiagnostics diagnostics) {
        balancer.leaves()
                .forEach(
                        (key, leaf) -> {
                            String name =
                                    SpringSettingsBinder.pattern(key)
                                            .replaceFirst("^clients\\.[^.]+\\.", "");
                            boolean selects =
                                    name.matches(
                                            "configurations|zone|hint.*|(stickysession|subset|apiversion)\\..*");
                            if (selects
                                    && leaf.hasValue()
                                    && !leaf.value().matches("(?i)default|health-?check|false")) {
                                diagnostics.unsupported(
                                        leaf,
                                        "select instances with the route metadata balance, zone-first and instances");
                            }
                        });
    }

    private static void checkImports(PropertyNode imports, FileDiagnostics diagnostics) {
        for (PropertyNode element : imports.values()) {
            // The address of a config server is often a placeholder, which needs no value here.
            if (element.unresolved().startsWith("optional:")
                    && !REQUIRED.matcher(element.unresolved()).find()) {
                diagnostics.note(
                        element.line(), element.key() + " is ignored: only this file is read");
            } else {
                diagnostics.unsupported(
                        element,
                        "only this file is read. Append the gateway keys of the imported files to it, or confirm that there are none with --set spring.config.import=");
            }
        }
    }
}
