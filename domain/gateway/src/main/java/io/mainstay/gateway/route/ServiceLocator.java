package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.PathTokens;
import io.mainstay.gateway.match.AntPathPredicate;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Defines a route for each registered service, whose name is a segment of the path: Spring Cloud
/// Gateway's discovery locator, or Zuul's routes from the registry. Immutable.
public final class ServiceLocator {

    /// The prefix of Zuul's settings: `enabled`, `prefix`, `ignored-services`, `filters` (one on
    /// each line), `metadata.KEY` and `services.NAME.KEY`.
    public static final String ZUUL = "zuul.discovery";

    public static final String ZUUL_ENABLED = ZUUL + ".enabled";

    /// The metadata key of a route that yields to the routes of registered services.
    public static final String AFTER_DISCOVERY = "after-discovery";

    private final PlanSettings zuul;
    private final boolean enabled;
    private final boolean lowerCase;
    private final String prefix;
    private final PathTokens prefixTokens;
    private final List<String> ignored;
    private final List<Clause> filters;

    ServiceLocator(PlanSettings settings) {
        boolean fromZuul = settings.flag(ZUUL_ENABLED, false);
        zuul = fromZuul ? settings.withPrefix(ZUUL) : new PlanSettings(Map.of());
        enabled = fromZuul || settings.flag("discovery.locator.enabled", false);
        lowerCase = fromZuul || settings.flag("discovery.locator.lower-case-service-id", false);
        prefix = zuul.text("prefix", "");
        prefixTokens = PathTokens.of(prefix + "/");
        ignored =
                zuul.texts("ignored-services").stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();
        filters = zuul.text("filters", "StripPrefix=1").lines().map(Clause::of).toList();
    }

    boolean isEnabled() {
        return enabled;
    }

    /// Returns the service that a path names, or `null`; it need not be registered.
    @Nullable String service(PathTokens path) {
        int at = prefixTokens.size();
        if (!enabled || path.size() <= at || path.isSlash(at)) {
            return null;
        }
        for (int i = 0; i < at; i++) {
            if (path.isSlash(i) != prefixTokens.isSlash(i)
                    || !path.get(i).equals(prefixTokens.get(i))) {
                return null;
            }
        }
        String name = path.get(at);
        boolean valid =
                name.equals(
                                lowerCase
                                        ? name.toLowerCase(Locale.ROOT)
                                        : name.toUpperCase(Locale.ROOT))
                        && name.matches("[\\w.-]+")
                        && ignored.stream()
                                .noneMatch(
                                        pattern ->
                                                AntPathPredicate.matchesWildcards(pattern, name));
        return valid ? name : null;
    }

    RouteDefinition definition(String service) {
        TreeMap<String, String> metadata = new TreeMap<>(zuul.withPrefix("metadata").all());
        metadata.putAll(zuul.withPrefix("services." + service).all());
        return new RouteDefinition(
                service,
                "lb://" + service,
                0,
                List.of(Clause.of("Path=" + prefix + "/" + service + "/**")),
                filters,
                metadata);
    }

    /// Returns one definition for each variant of the Zuul settings, so that errors are found at
    /// import.
    List<RouteDefinition> samples() {
        return zuul.isEmpty()
                ? List.of()
                : Stream.concat(
                                Stream.of("registered-service"),
                                zuul.withPrefix("services").all().keySet().stream()
                                        .map(key -> key.substring(0, key.lastIndexOf('.'))))
                        .distinct()
                        .map(this::definition)
                        .toList();
    }
}
