package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ProjectFiles;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the code of a gateway that may check access, in its module and in the modules that it uses.
///
/// It matches the names of the frameworks' extension points. It cannot tell a filter that checks a
/// token from one that logs, so it reports both.
final class GatewayCodeScanner {
    private static final Pattern FILTER =
            Pattern.compile(
                    "\\b(?:[A-Z]\\w*Filter|\\w*HandlerDecorator\\w*|\\w*GatewayFilterFactory|\\w*RoutePredicateFactory|HandlerFilterFunction"
                            + "|GenericFilterBean|FilterRegistrationBean|\\w*FilterChain|\\w*HandlerInterceptor\\w*|InterceptorRegistry|RouteLocatorBuilder|GatewayRouterFunctions|RouteDefinition(?:Locator|Repository|Writer)"
                            + "|(?:Server)?HttpSecurity|WebSecurityConfigurerAdapter|Enable\\w*(?:Security|ResourceServer|OAuth2Sso)|ShiroFilterFactoryBean)\\b");
    private static final Pattern CONTROLLER =
            Pattern.compile("@(?:Rest)?Controller\\b|\\bRouterFunction\\b");
    private static final Pattern SECURITY_LIBRARY =
            Pattern.compile(
                    "(?i).*(security|oauth|sa-token|shiro|keycloak|pac4j|okta|auth|sentinel.*gateway).*");

    /// @param obstacles the reasons why the routes alone may admit more callers than the gateway
    /// @param controllers the classes that respond to requests themselves
    record GatewayCode(Set<String> obstacles, Set<String> controllers) {}

    private GatewayCodeScanner() {}

    static GatewayCode scan(ProjectFiles files, BuildModules builds, Path gateway) {
        GatewayCode code = new GatewayCode(new TreeSet<>(), new TreeSet<>());
        // The gateway may depend on any of them.
        files.unreadModules()
                .forEach(module -> code.obstacles().add("unread module " + files.name(module)));
        for (Path module : builds.closure(gateway)) {
            List<Path> sources = files.sources(module);
            if (files.hasUnreadBelow(module) || (sources.isEmpty() && module.equals(gateway))) {
                code.obstacles().add("unread sources of " + files.name(module));
            }
            for (Path source : sources) {
                String text = files.text(source);
                if (FILTER.matcher(text).find()) {
                    code.obstacles().add(String.valueOf(source.getFileName()));
                }
                if (CONTROLLER.matcher(text).find()) {
                    code.controllers().add(String.valueOf(source.getFileName()));
                }
            }
            builds.dependencies(module).stream()
                    .filter(SECURITY_LIBRARY.asMatchPredicate())
                    .forEach(id -> code.obstacles().add("library " + id));
        }
        return code;
    }
}
