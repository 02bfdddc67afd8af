package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.PercentEncoding;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Creates the filters that change a request's headers and query parameters, or reject it for its
/// size.
final class RequestFilters {

    private static final long DEFAULT_MAX_BODY_BYTES = 5_000_000;
    private static final long DEFAULT_MAX_HEADER_BYTES = 16_000;

    private RequestFilters() {}

    /// Returns a filter that modifies the request and never rejects it.
    private static RouteFilter mutating(Consumer<FilterContext> change) {
        return new RouteFilter() {
            @Override
            public @Nullable DirectResponse before(FilterContext context) {
                change.accept(context);
                return null;
            }
        };
    }

    private static RouteFilter rewriteHeader(Clause clause) throws BadClauseException {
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
                context -> {
                    HeaderFields fields = context.request().fields();
                    List<String> values = fields.all(name);
                    if (!values.isEmpty()) {
                        fields.remove(name);
                        values.forEach(value -> fields.add(name, rewrite.applyTo(value)));
                    }
                });
    }

    /// Returns `null` if the clause is not one of these filters.
    static @Nullable RouteFilter of(Clause clause) throws BadClauseException {
        return switch (clause.name()) {
            case "AddRequestHeader" ->
                    headerValueFilter(clause, (fields, name, value) -> fields.add(name, value));
            case "SetRequestHeader" ->
                    headerValueFilter(clause, (fields, name, value) -> fields.set(name, value));
            case "AddRequestHeadersIfNotPresent" -> addIfAbsent(clause);
            case "MapRequestHeader" -> mapHeader(clause);
            case "RewriteRequestHeader" -> rewriteHeader(clause);
            case "RemoveRequestHeader" -> {
                ClauseArguments args = ClauseArguments.of(clause, "name");
                String name = args.requiredHeaderName("name");
                args.rejectUnknown();
                yield mutating(context -> context.request().fields().remove(name));
            }
            case "SetRequestHostHeader" -> {
                ClauseArguments args = ClauseArguments.of(clause, "host");
                VariableTemplate host = VariableTemplate.of(args.required("host"));
                args.rejectUnknown();
                yield mutating(
                        context -> {
                            GatewayRequest request = context.request();
                            request.host(host.toHeaderValue(request.variables()));
                            context.preserveHost();
                        });
            }
            case "PreserveHostHeader" -> {
                ClauseArguments.of(clause).rejectUnknown();
                yield mutating(FilterContext::preserveHost);
            }
            case "AddRequestParameter" -> addParameter(clause);
            case "RemoveRequestParameter" -> {
                ClauseArguments args = ClauseArguments.of(clause, "name");
                String name = args.required("name");
                args.rejectUnknown();
                yield mutating(
                        context ->
                                context.request()
                                        .query(context.request().parameters().without(name)));
            }
            case "RewriteRequestParameter" -> rewriteParameter(clause);
            case "RequestSize" -> {
                ClauseArguments args = ClauseArguments.of(clause, "maxSize");
                long max = args.bytes("maxSize", DEFAULT_MAX_BODY_BYTES);
                args.rejectUnknown();
                if (max <= 0) {
                    throw new BadClauseException("RequestSize's maxSize must be greater than 0");
                }
                yield new RequestSize(max);
            }
            case "RequestHeaderSize" -> headerSize(clause);
            case "FallbackHeaders" -> fallbackHeaders(clause);
            default -> null;
        };
    }

    private interface HeaderOperation {
        void apply(HeaderFields fields, String name, String value);
    }

    private static RouteFilter headerValueFilter(Clause clause, HeaderOperation change)
            throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "value");
        String name = args.requiredHeaderName("name");
        VariableTemplate value = VariableTemplate.of(args.required("value"));
        args.rejectUnknown();
        return mutating(
                context ->
                        change.apply(
                                context.request().fields(),
                                name,
                                value.toHeaderValue(context.request().variables())));
    }

    private static RouteFilter addIfAbsent(Clause clause) throws BadClauseException {
        Map<String, List<VariableTemplate>> values = new LinkedHashMap<>();
        for (String pair : ClauseArguments.list(clause)) {
            int colon = pair.indexOf(':');
            String name = colon < 0 ? "" : pair.substring(0, colon).strip();
            if (!HeaderFields.isValidName(name)) {
                throw new BadClauseException(
                        clause.name() + " has '" + pair + "', allowed: Name:value, Other:value");
            }
            values.computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(VariableTemplate.of(pair.substring(colon + 1).strip()));
        }
        return mutating(
                context -> {
                    HeaderFields fields = context.request().fields();
                    values.forEach(
                            (name, all) -> {
                                if (fields.all(name).stream().allMatch(String::isBlank)) {
                                    all.forEach(
                                            value ->
                                                    fields.add(
                                                            name,
                                                            value.toHeaderValue(
                                                                    context.request()
                                                                            .variables())));
                                }
                            });
                });
    }

    private static RouteFilter mapHeader(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "fromHeader", "toHeader");
        String from = args.requiredHeaderName("fromHeader");
        String to = args.requiredHeaderName("toHeader");
        args.rejectUnknown();
        return mutating(
                context -> {
                    HeaderFields fields = context.request().fields();
                    fields.all(from).forEach(value -> fields.add(to, value));
                });
    }

    private static RouteFilter addParameter(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "value");
        String name = args.required("name");
        VariableTemplate value = VariableTemplate.of(args.required("value"));
        args.rejectUnknown();
        return mutating(
                context -> {
                    GatewayRequest request = context.request();
                    String added =
                            PercentEncoding.encodeQuery(
                                    name + "=" + value.toHeaderValue(request.variables()));
                    String query = request.query();
                    String separator =
                            query == null || query.isEmpty() || query.endsWith("&") ? "" : "&";
                    request.query((query == null ? "" : query) + separator + added);
                });
    }

    private static RouteFilter rewriteParameter(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "replacement");
        String name = args.required("name");
        String replacement = args.required("replacement");
        args.rejectUnknown();
        String added = PercentEncoding.encode(name) + "=" + PercentEncoding.encode(replacement);
        return mutating(
                context -> {
                    GatewayRequest request = context.request();
                    if (request.parameters().has(name)) {
                        String rest = request.parameters().without(name);
                        request.query(rest == null ? added : rest + "&" + added);
                    }
                });
    }

    private static RouteFilter headerSize(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "maxSize");
        long max = args.bytes("maxSize", DEFAULT_MAX_HEADER_BYTES);
        String errorName = args.text("errorHeaderName", "errorMessage");
        args.rejectUnknown();
        return new RouteFilter() {
            @Override
            public @Nullable DirectResponse before(FilterContext context) {
                Map<String, Integer> sizes = new LinkedHashMap<>();
                context.request()
                        .fields()
                        .forEach(
                                (name, value) ->
                                        sizes.merge(
                                                name,
                                                name.length() + value.length(),
                                                (old, _) -> old + value.length()));
                StringBuilder oversized = new StringBuilder();
                sizes.forEach(
                        (name, size) -> {
                            if (size > max) {
                                oversized.append(
                                        " Request Header/s size for '%s' is %dB."
                                                .formatted(name, size));
                            }
                        });
                return oversized.isEmpty()
                        ? null
                        : DirectResponse.of(431)
                                .withHeader(
                                        errorName,
                                        "Request Header/s size is larger than permissible limit (%dB).%s"
                                                .formatted(max, oversized));
            }
        };
    }

    private static RouteFilter fallbackHeaders(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name");
        args.text("name");
        String type = args.text("executionExceptionTypeHeaderName", "Execution-Exception-Type");
        String message =
                args.text("executionExceptionMessageHeaderName", "Execution-Exception-Message");
        String causeType =
                args.text("rootCauseExceptionTypeHeaderName", "Root-Cause-Exception-Type");
        String causeMessage =
                args.text("rootCauseExceptionMessageHeaderName", "Root-Cause-Exception-Message");
        args.rejectUnknown();
        return mutating(
                context -> {
                    String failure = context.failure();
                    if (failure != null) {
                        int colon = failure.indexOf(": ");
                        String code = colon < 0 ? failure : failure.substring(0, colon);
                        String text = colon < 0 ? "" : failure.substring(colon + 2);
                        HeaderFields fields = context.request().fields();
                        fields.add(type, code);
                        fields.add(message, text);
                        fields.add(causeType, code);
                        fields.add(causeMessage, text);
                    }
                });
    }
}
