package io.mainstay.gateway.http;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The parameters of a query string, in order.
public final class QueryParameters {

    private record Parameter(String raw, String name, @Nullable String value) {}

    private final List<Parameter> parameters;

    private QueryParameters(List<Parameter> parameters) {
        this.parameters = parameters;
    }

    public static QueryParameters of(@Nullable String query) {
        List<Parameter> parameters = new ArrayList<>();
        if (query != null) {
            for (String raw : query.split("&", -1)) {
                if (!raw.isEmpty()) {
                    int equals = raw.indexOf('=');
                    parameters.add(
                            new Parameter(
                                    raw,
                                    PercentEncoding.decode(
                                            equals < 0 ? raw : raw.substring(0, equals), true),
                                    equals < 0
                                            ? null
                                            : PercentEncoding.decode(
                                                    raw.substring(equals + 1), true)));
                }
            }
        }
        return new QueryParameters(parameters);
    }

    public boolean has(String name) {
        return parameters.stream().anyMatch(parameter -> parameter.name.equals(name));
    }

    /// Returns the values of a parameter. A parameter without `=` has no value.
    public List<String> values(String name) {
        List<String> values = new ArrayList<>();
        for (Parameter parameter : parameters) {
            if (parameter.name.equals(name) && parameter.value != null) {
                values.add(parameter.value);
            }
        }
        return values;
    }

    /// Returns the query string without the parameters of this name, or `null` if none remain.
    public @Nullable String without(String name) {
        StringBuilder rest = new StringBuilder();
        for (Parameter parameter : parameters) {
            if (!parameter.name.equals(name)) {
                rest.append(rest.isEmpty() ? "" : "&").append(parameter.raw);
            }
        }
        return rest.isEmpty() ? null : rest.toString();
    }
}
