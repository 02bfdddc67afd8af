package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.http.PercentEncoding;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Function;

/// Creates the filters that change a request's path or target.
final class PathFilters {

    private PathFilters() {}

    private static RouteFilter pathFilter(Function<GatewayRequest, String> change) {
        return new RouteFilter() {
            @Override
            public @Nullable DirectResponse before(FilterContext context) {
                String path = change.apply(context.request());
                context.request().rewritePath(path.startsWith("/") ? path : "/" + path);
                return null;
            }
        };
    }

    /// Returns `null` if the clause is not one of these filters.
    static @Nullable RouteFilter of(Clause clause) throws BadClauseException {
        return switch (clause.name()) {
            case "PrefixPath" -> {
                ClauseArguments args = ClauseArguments.of(clause, "prefix");
                VariableTemplate prefix = VariableTemplate.of(args.required("prefix"));
                args.rejectUnknown();
                yield new RouteFilter() {
                    @Override
                    public @Nullable DirectResponse before(FilterContext context) {
                        GatewayRequest request = context.request();
                        if (context.markPrefixed()) {
                            request.rewritePath(
                                    prefix.toPath(request.variables()) + request.path());
                        }
                        return null;
                    }
                };
            }
            case "StripPrefix" -> {
                ClauseArguments args = ClauseArguments.of(clause, "parts");
                int parts = (int) args.number("parts", 1, 0, 1_000);
                args.rejectUnknown();
                yield pathFilter(request -> strip(request.path(), parts));
            }
            case "RewritePath" -> {
                ClauseArguments args = ClauseArguments.of(clause, "regexp", "replacement");
                args.required("regexp");
                RegexReplacement rewrite =
                        RegexReplacement.of(
                                clause.name(),
                                Objects.requireNonNull(args.pattern("regexp")),
                                args.text("replacement", ""));
                args.rejectUnknown();
                yield pathFilter(
                        request -> PercentEncoding.encodePath(rewrite.applyTo(request.path())));
            }
            case "SetPath" -> {
                ClauseArguments args = ClauseArguments.of(clause, "template");
                VariableTemplate template = VariableTemplate.of(args.required("template"));
                args.rejectUnknown();
                yield pathFilter(request -> template.toPath(request.variables()));
            }
            case "SetRequestUri" -> {
                ClauseArguments args = ClauseArguments.of(clause, "template");
                VariableTemplate template = VariableTemplate.of(args.required("template"));
                args.rejectUnknown();
                if (template.isLiteral()) {
                    TargetUrl.of(template.toString(), true);
                }
                // A host that contains client input does not count as operator-defined.
                String text = template.toString();
                int host = text.indexOf("//") + 2;
                int slash = text.indexOf('/', host);
                boolean operatorDefined =
                        !text.substring(host, slash < 0 ? text.length() : slash).contains("{");
                yield targetFilter(
                        context -> template.toUrl(context.request().variables()), operatorDefined);
            }
            case "RequestHeaderToRequestUri" -> {
                ClauseArguments args = ClauseArguments.of(clause, "name");
                String name = args.requiredHeaderName("name");
                args.rejectUnknown();
                yield targetFilter(context -> context.request().fields().first(name), false);
            }
            case "RedirectTo" -> redirect(clause);
            default -> null;
        };
    }

    private static String strip(String path, int parts) {
        StringBuilder rest = new StringBuilder("/");
        int seen = 0;
        for (String part : path.split("/")) {
            if (!part.isEmpty() && seen++ >= parts) {
                rest.append(rest.length() > 1 ? "/" : "").append(part);
            }
        }
        return rest.length() > 1 && path.endsWith("/")
                ? rest.append('/').toString()
                : rest.toString();
    }

    private static RouteFilter targetFilter(
            Function<FilterContext, @Nullable String> urlSource, boolean operatorDefined) {
        return new RouteFilter() {
            @Override
            public @Nullable DirectResponse before(FilterContext context) {
                String text = urlSource.apply(context);
                if (text != null) {
                    try {
                        TargetUrl url = TargetUrl.of(text, operatorDefined);
                        if (url.scheme().startsWith("http")) {
                            context.target(url);
                        }
                    } catch (BadClauseException invalidUrl) {
                        // Keep the route's original target, as Spring Cloud Gateway does.
                        return null;
                    }
                }
                return null;
            }
        };
    }

    private static RouteFilter redirect(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "status", "url", "includeRequestParams");
        String text = args.required("status");
        int status = HttpStatuses.parse(text).orElse(0);
        if (status < 300 || status > 399) {
            throw args.invalid("status", text, "300 to 399");
        }
        String url = PercentEncoding.encodeQuery(args.required("url"));
        boolean parameters = args.flag("includeRequestParams", false);
        args.rejectUnknown();
        return new RouteFilter() {
            @Override
            public DirectResponse before(FilterContext context) {
                String query = parameters ? context.request().query() : null;
                String separator = url.indexOf('?') < 0 ? "?" : "&";
                return DirectResponse.of(status)
                        .withHeader("Location", query == null ? url : url + separator + query);
            }
        };
    }
}
