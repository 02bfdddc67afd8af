package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Creates the filters that change a response's status and headers.
final class ResponseFilters {

    private ResponseFilters() {}

    private static RouteFilter mutating(BiConsumer<FilterContext, GatewayResponse> change) {
        return new RouteFilter() {
            @Override
            public void after(FilterContext context, GatewayResponse response) {
                change.accept(context, response);
            }
        };
    }

    /// Returns `null` if the clause is not one of these filters.
    ///
    /// @param settings all settings of the plan
    static @Nullable RouteFilter of(Clause clause, PlanSettings settings)
            throws BadClauseException {
        return switch (clause.name()) {
            case "AddResponseHeader" -> add(clause);
            case "SetResponseHeader" -> {
                ClauseArguments args = ClauseArguments.of(clause, "name", "value");
                String name = args.requiredHeaderName("name");
                VariableTemplate value = VariableTemplate.of(args.required("value"));
                args.rejectUnknown();
                yield mutating(
                        (context, response) ->
                                response.fields()
                                        .set(
                                                name,
                                                value.toHeaderValue(
                                                        context.request().variables())));
            }
            case "RemoveResponseHeader" -> {
                ClauseArguments args = ClauseArguments.of(clause, "name");
                String name = args.requiredHeaderName("name");
                args.rejectUnknown();
                yield mutating((_, response) -> response.fields().remove(name));
            }
            case "DedupeResponseHeader" -> dedupe(clause);
            case "RewriteResponseHeader" -> rewrite(clause);
            case "RewriteLocationResponseHeader" -> LocationFilter.of(clause);
            case "SetStatus" -> setStatus(clause, settings);
            case "SecureHeaders" -> SecureHeaders.of(clause, settings);
            default -> null;
        };
    }

    private static RouteFilter add(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "value", "override");
        String name = args.requiredHeaderName("name");
        VariableTemplate value = VariableTemplate.of(args.required("value"));
        boolean always = args.flag("override", true);
        args.rejectUnknown();
        return mutating(
                (context, response) -> {
                    HeaderFields fields = response.fields();
                    if (always || fields.all(name).stream().allMatch(String::isBlank)) {
                        fields.add(name, value.toHeaderValue(context.request().variables()));
                    }
                });
    }

    private static RouteFilter dedupe(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "strategy");
        List<String> names = List.of(args.required("name").split("\\s+"));
        String strategy = args.text("strategy", "RETAIN_FIRST").toUpperCase(java.util.Locale.ROOT);
        if (!strategy.matches("RETAIN_(FIRST|LAST|UNIQUE)")) {
            throw args.invalid("strategy", strategy, "RETAIN_FIRST, RETAIN_LAST, RETAIN_UNIQUE");
        }
        args.rejectUnknown();
        return mutating(
                (_, response) -> {
                    for (String name : names) {
                        List<String> values = response.fields().all(name);
                        if (values.size() > 1) {
                            response.fields().remove(name);
                            switch (strategy) {
                                case "RETAIN_FIRST" ->
                                        response.fields().add(name, values.getFirst());
                                case "RETAIN_LAST" -> response.fields().add(name, values.getLast());
                                default ->
                                        new LinkedHashSet<>(values)
                                                .forEach(
                                                        value ->
                                                                response.fields().add(name, value));
                            }
                        }
                    }
                });
    }

    private static RouteFilter rewrite(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "regexp", "replacement");
        String name = args.requiredHeaderName("name");
        args.required("regexp");
        RegexReplacement rewrite =
                RegexReplacement.of(
                        clause.name(),
                        Objects.requireNonNull(args.pattern("regexp")),
                        args.text("replacement", ""));
        args.rejectUnknown();
        return mutating(
                (_, response) -> {
                    List<String> values = response.fields().all(name);
                    if (!values.isEmpty()) {
                        response.fields().remove(name);
                        values.forEach(
                                value -> response.fields().add(name, rewrite.applyTo(value)));
                    }
                });
    }

    private static RouteFilter setStatus(Clause clause, PlanSettings settings)
            throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "status");
        String text = args.required("status");
        int status = HttpStatuses.parse(text).orElse(0);
        if (status < 200) {
            throw args.invalid("status", text, "200 to 599, or a name such as NOT_FOUND");
        }
        args.rejectUnknown();
        String original = settings.text("set-status.original-status-header-name", "");
        return mutating(
                (_, response) -> {
                    if (!original.isEmpty()) {
                        response.fields().set(original, "[" + response.status() + "]");
                    }
                    response.status(status);
                });
    }
}
