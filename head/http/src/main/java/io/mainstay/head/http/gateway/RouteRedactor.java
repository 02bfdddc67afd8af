package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.script.GatewayScript;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Redacts the values that gateway filters add to upstream requests, such as API keys. Users who
/// can only read routes see just the header and parameter names, and nothing of a script.
enum RouteRedactor {
    /// Redacts nothing.
    NONE,
    VALUES;

    private static final Set<String> SENSITIVE_FILTERS =
            Set.of(
                    "AddRequestHeader",
                    "AddRequestHeadersIfNotPresent",
                    "AddRequestParameter",
                    "RewriteRequestHeader",
                    "RewriteRequestParameter",
                    "SetRequestBodyField",
                    "SetRequestHeader");

    private static final String MASK = "***";
    private static final Pattern HEADER = Pattern.compile("^([+-] [^ :]+: ).*", Pattern.DOTALL);
    private static final Pattern QUERY = Pattern.compile("\\?.*", Pattern.DOTALL);

    static RouteRedactor of(Principal principal) {
        return Authorizer.isAllowed(
                        principal, Action.OPERATE, Resource.global(ResourceType.ROUTE, ""))
                ? NONE
                : VALUES;
    }

    /// Formats a filter, with sensitive values redacted.
    String redactFilter(Clause filter) {
        return redactArguments(filter).text();
    }

    boolean redacts(Clause filter) {
        return this != NONE
                && (SENSITIVE_FILTERS.contains(filter.name()) || GatewayScript.isScript(filter));
    }

    /// Returns a filter with sensitive values redacted.
    Clause redactArguments(Clause filter) {
        if (!redacts(filter)) {
            return filter;
        }
        LinkedHashMap<String, String> args = new LinkedHashMap<>();
        filter.args()
                .forEach(
                        (key, value) -> {
                            boolean isName =
                                    Clause.isPositional(key)
                                            ? args.isEmpty() && value.indexOf(':') < 0
                                            : key.equalsIgnoreCase("name");
                            args.put(key, isName && !GatewayScript.isScript(filter) ? value : MASK);
                        });
        return new Clause(filter.name(), args);
    }

    /// Redacts a filter that is already formatted.
    String redactFilter(String text) {
        return this == NONE ? text : redactFilter(Clause.of(text));
    }

    /// Redacts a filter's changes to a request, given as lines that start with `+` or `-`.
    List<String> redactChanges(List<String> lines) {
        return this == NONE
                ? lines
                : lines.stream()
                        .map(line -> HEADER.matcher(line).replaceFirst("$1" + MASK))
                        .map(this::redactQuery)
                        .toList();
    }

    /// Redacts the query of a URL or request line, because a filter may have added it.
    String redactQuery(String text) {
        return this == NONE ? text : QUERY.matcher(text).replaceFirst("?" + MASK);
    }
}
