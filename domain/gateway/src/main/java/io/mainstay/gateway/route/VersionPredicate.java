package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.ApiVersion;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Matches the API version of a request: `Version=1.2` matches exactly that version, and
/// `Version=1.2+` also later ones. The settings under `apiversion` define where a request carries
/// its version, like Spring Boot's `spring.webflux.apiversion`. A request without a version has the
/// default version; if there is no default, it does not match.
///
/// @param sources extract the version from a request; the first result wins
record VersionPredicate(
        ApiVersion from,
        boolean includesLater,
        List<Function<GatewayRequest, @Nullable String>> sources,
        @Nullable ApiVersion defaultVersion)
        implements RoutePredicate {

    private static final String USE = "apiversion.use";
    private static final String MEDIA = "mediatypeparameter[";

    static VersionPredicate of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "version");
        String text = args.required("version");
        args.rejectUnknown();
        boolean includesLater = text.endsWith("+");
        String defaultText = settings.text("apiversion.default");
        List<Function<GatewayRequest, @Nullable String>> sources = sources(settings);
        if (sources.isEmpty()) {
            throw new BadClauseException(
                    "the Version predicate needs a source for the request's version: set apiversion.use.header, .query-parameter, .path-segment or .media-type-parameter");
        }
        return new VersionPredicate(
                version("version", includesLater ? text.substring(0, text.length() - 1) : text),
                includesLater,
                sources,
                defaultText == null ? null : version("apiversion.default", defaultText));
    }

    private static ApiVersion version(String name, String text) throws BadClauseException {
        ApiVersion version = ApiVersion.of(text);
        if (version == null) {
            throw new BadClauseException(name + " is '" + text + "', allowed: 1, 1.2 or 1.2.3");
        }
        return version;
    }

    private static List<Function<GatewayRequest, @Nullable String>> sources(PlanSettings settings)
            throws BadClauseException {
        PlanSettings use = settings.withPrefix(USE);
        List<Function<GatewayRequest, @Nullable String>> sources = new ArrayList<>();
        String header = use.text("header");
        if (header != null) {
            sources.add(request -> request.fields().first(header));
        }
        String parameter = use.text("query-parameter");
        if (parameter != null) {
            sources.add(
                    request ->
                            request.parameters().values(parameter).stream()
                                    .findFirst()
                                    .orElse(null));
        }
        if (use.text("path-segment") != null) {
            int index = (int) use.number("path-segment", 0);
            sources.add(request -> segment(request.path(), index));
        }
        for (Map.Entry<String, String> entry : use.all().entrySet()) {
            if (entry.getKey().startsWith(MEDIA) && entry.getKey().endsWith("]")) {
                String type = entry.getKey().substring(MEDIA.length(), entry.getKey().length() - 1);
                sources.add(request -> fromMediaType(request, type, entry.getValue()));
            }
        }
        return List.copyOf(sources);
    }

    private static @Nullable String segment(String path, int index) {
        String[] segments = path.substring(1).split("/", -1);
        return index >= 0 && index < segments.length ? segments[index] : null;
    }

    /// @param type the media type, normalized like a setting name: lower case and without `-`
    private static @Nullable String fromMediaType(
            GatewayRequest request, String type, String parameter) {
        for (String header : List.of("accept", "content-type")) {
            for (String media : request.fields().listValues(header)) {
                String[] parts = media.split(";");
                if (!PlanSettings.normalize(parts[0].strip()).equals(type)) {
                    continue;
                }
                for (int i = 1; i < parts.length; i++) {
                    int equals = parts[i].indexOf('=');
                    if (equals > 0
                            && parts[i].substring(0, equals).strip().equalsIgnoreCase(parameter)) {
                        return parts[i].substring(equals + 1).strip();
                    }
                }
            }
        }
        return null;
    }

    @Override
    public boolean test(GatewayRequest request) {
        ApiVersion requested = defaultVersion;
        for (Function<GatewayRequest, @Nullable String> source : sources) {
            String text = source.apply(request);
            if (text != null) {
                requested = ApiVersion.of(text);
                break;
            }
        }
        return requested != null
                && (includesLater ? requested.compareTo(from) >= 0 : requested.equals(from));
    }
}
