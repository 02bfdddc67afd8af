package io.mainstay.head.http;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.head.base.Principal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// What gateways tell services beside the request, such as keys, is nothing for those who may only look at routes: they see the names of headers and parameters.
enum RouteVeil {
    /// Everything is seen.
    NONE,
    VALUES;

    private static final Set<String> SECRETIVE =
            Set.of(
                    "AddRequestHeader",
                    "AddRequestHeadersIfNotPresent",
                    "AddRequestParameter",
                    "RewriteRequestHeader",
                    "RewriteRequestParameter",
                    "SetRequestBodyField",
                    "SetRequestHeader");

    private static final String HIDDEN = "***";
    private static final Pattern HEADER = Pattern.compile("^([+-] [^ :]+: ).*", Pattern.DOTALL);
    private static final Pattern QUERY = Pattern.compile("\\?.*", Pattern.DOTALL);

    static RouteVeil of(Principal principal) {
        return Right.CHANGE.isOf(principal.role()) ? NONE : VALUES;
    }

    /// A filter as text.
    String filter(Clause filter) {
        if (this == NONE || !SECRETIVE.contains(filter.name())) {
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
                            args.put(key, isName ? value : HIDDEN);
                        });
        return new Clause(filter.name(), args).text();
    }

    /// The same of one that is text already.
    String filter(String text) {
        return this == NONE ? text : filter(Clause.of(text));
    }

    /// What a filter has changed of a request, as lines with `+` and `-`.
    List<String> changes(List<String> lines) {
        return this == NONE
                ? lines
                : lines.stream()
                        .map(line -> HEADER.matcher(line).replaceFirst("$1" + HIDDEN))
                        .map(this::address)
                        .toList();
    }

    /// An address or a request line, of which the query may have been added.
    String address(String text) {
        return this == NONE ? text : QUERY.matcher(text).replaceFirst("?" + HIDDEN);
    }
}
