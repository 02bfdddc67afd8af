package io.mainstay.head.http;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.head.base.ClientPrincipal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// What gateways tell services beside the request, such as keys, is nothing for those who may only look at routes: they see the names of headers and parameters.
enum RouteRedactor {
    /// Everything is seen.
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

    static RouteRedactor of(ClientPrincipal principal) {
        return AdminPermission.CHANGE.isGrantedTo(principal.role()) ? NONE : VALUES;
    }

    /// A filter as text.
    String redactFilter(Clause filter) {
        if (this == NONE || !SENSITIVE_FILTERS.contains(filter.name())) {
            return filter.text();
        }
        LinkedHashMap<String, String> args = new LinkedHashMap<>();
        filter.args()
                .forEach(
                        (key, value) -> {
                            boolean isName =
                                    Clause.isPositional(key)
                                            ? args.isEmpty() && value.indexOf(':') < 0
                                            : key.equalsIgnoreCase("name");
                            args.put(key, isName ? value : MASK);
                        });
        return new Clause(filter.name(), args).text();
    }

    /// The same of one that is text already.
    String redactFilter(String text) {
        return this == NONE ? text : redactFilter(Clause.of(text));
    }

    /// What a filter has changed of a request, as lines with `+` and `-`.
    List<String> redactChanges(List<String> lines) {
        return this == NONE
                ? lines
                : lines.stream()
                        .map(line -> HEADER.matcher(line).replaceFirst("$1" + MASK))
                        .map(this::redactQuery)
                        .toList();
    }

    /// An address or a request line, of which the query may have been added.
    String redactQuery(String text) {
        return this == NONE ? text : QUERY.matcher(text).replaceFirst("?" + MASK);
    }
}
