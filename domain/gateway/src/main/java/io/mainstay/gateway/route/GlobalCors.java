package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.PathPattern;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The CORS rules below `globalcors`. The first pattern that matches a request's path applies.
/// Immutable.
public final class GlobalCors {

    /// Keeps the file's order of the patterns, since settings are stored sorted by key.
    public static final String POSITION = "position";

    static final GlobalCors NONE = new GlobalCors(List.of(), false);

    private record Rule(PathPattern pattern, @Nullable CorsPolicy cors, double position) {}

    private final List<Rule> rules;
    private final boolean withoutRoute;

    private GlobalCors(List<Rule> rules, boolean withoutRoute) {
        this.rules = rules;
        this.withoutRoute = withoutRoute;
    }

    /// @param stored the settings as stored: letter case and dashes matter within a pattern
    static GlobalCors of(Map<String, String> stored, PlanSettings settings)
            throws BadClauseException {
        Map<String, Map<String, String>> byPattern = new TreeMap<>();
        stored.forEach(
                (key, value) -> {
                    int open = key.indexOf('[');
                    int close = key.lastIndexOf("].");
                    if (open > 0
                            && close > open
                            && PlanSettings.normalize(key.substring(0, open))
                                    .equals("globalcors.corsconfigurations.")) {
                        byPattern
                                .computeIfAbsent(
                                        key.substring(open + 1, close), _ -> new HashMap<>())
                                .put(key.substring(close + 2), value);
                    }
                });
        List<Rule> rules = new ArrayList<>();
        for (Map.Entry<String, Map<String, String>> entry : byPattern.entrySet()) {
            PlanSettings ruleSettings = new PlanSettings(entry.getValue());
            rules.add(
                    new Rule(
                            PathPattern.of(entry.getKey()),
                            CorsPolicy.of(ruleSettings),
                            ruleSettings.number(POSITION, 0)));
        }
        rules.sort(Comparator.comparingDouble(Rule::position));
        return new GlobalCors(
                List.copyOf(rules),
                settings.flag("globalcors.add-to-simple-url-handler-mapping", false));
    }

    /// Returns the rule for a request whose path no filter has changed yet, or `null`.
    public @Nullable CorsPolicy find(GatewayRequest request) {
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).pattern.match(request.tokens()) != null) {
                return rules.get(i).cors;
            }
        }
        return null;
    }

    /// Returns whether a preflight request gets a response even if no route matches it.
    public boolean appliesWithoutRoute() {
        return withoutRoute;
    }
}
