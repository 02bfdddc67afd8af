package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A CORS policy, equivalent to Spring's `CorsConfiguration`.
///
/// @param origins the allowed origins, or `*`
/// @param originPatterns the allowed origin patterns
/// @param methods the allowed methods; empty for GET and HEAD
/// @param allowedHeaders the request headers that a page may send
/// @param exposedHeaders the response headers that a page may read
/// @param maxAgeSeconds how long a preflight result may be cached; -1 for the browser's default
public record CorsPolicy(
        List<String> origins,
        List<Pattern> originPatterns,
        List<String> methods,
        List<String> allowedHeaders,
        List<String> exposedHeaders,
        boolean allowCredentials,
        long maxAgeSeconds) {

    private static final Pattern PORTS = Pattern.compile(":\\[(\\*|[\\d,]+)]/?$");
    private static final List<String> DEFAULT_METHODS = List.of("GET", "HEAD");

    /// Returns `null` if no CORS setting is present.
    static @Nullable CorsPolicy of(PlanSettings settings) throws BadClauseException {
        if (settings.isEmpty()) {
            return null;
        }
        List<Pattern> patterns = new ArrayList<>();
        // A comma within brackets separates ports: `https://*.example:[8080,8081]`.
        String all = String.join(",", settings.texts("allowed-origin-patterns"));
        for (String pattern : all.split(",(?![\\d,]*])", -1)) {
            if (!pattern.isEmpty()) {
                patterns.add(originPattern(pattern));
            }
        }
        List<String> origins = settings.texts("allowed-origins");
        boolean credentials = settings.flag("allow-credentials", false);
        if (credentials && origins.contains("*")) {
            throw new BadClauseException(
                    "allowed-origins is '*' with allow-credentials, which browsers reject: use allowed-origin-patterns: '*'");
        }
        return new CorsPolicy(
                origins,
                patterns,
                settings.texts("allowed-methods"),
                settings.texts("allowed-headers"),
                settings.texts("exposed-headers"),
                credentials,
                (long) settings.number("max-age", -1));
    }

    private static Pattern originPattern(String pattern) throws BadClauseException {
        Matcher ports = PORTS.matcher(pattern);
        String origin = pattern;
        String port = "";
        if (ports.find()) {
            origin = pattern.substring(0, ports.start());
            port =
                    ports.group(1).equals("*")
                            ? "(:\\d+)?"
                            : ":(" + ports.group(1).replace(',', '|') + ")";
        }
        String quoted = Pattern.quote(origin.replaceFirst("/$", ""));
        return ClauseArguments.pattern(
                "allowed-origin-patterns", quoted.replace("*", "\\E.*\\Q") + port);
    }

    public static boolean isPreflight(GatewayRequest request) {
        return request.method().equals("OPTIONS")
                && request.fields().has("origin")
                && request.fields().has("access-control-request-method");
    }

    /// Responds to a preflight request, and rejects a request that the policy does not allow.
    ///
    /// @param responseHeaders receives the CORS headers to add to the service's response
    /// @return the response to send, or `null` to continue with the request
    public @Nullable DirectResponse check(GatewayRequest request, HeaderFields responseHeaders) {
        boolean preflight = isPreflight(request);
        DirectResponse preflightResponse = DirectResponse.of(200);
        HeaderFields fields = preflight ? preflightResponse.fields() : responseHeaders;
        for (String name :
                List.of(
                        "Origin",
                        "Access-Control-Request-Method",
                        "Access-Control-Request-Headers")) {
            fields.add("Vary", name);
        }
        String origin = request.fields().first("origin");
        if (origin == null || isSameOrigin(request, origin)) {
            return null;
        }
        String allowed = allowedOrigin(origin);
        String method =
                preflight
                        ? request.fields().first("access-control-request-method")
                        : request.method();
        List<String> allowedMethods = methods.isEmpty() ? DEFAULT_METHODS : methods;
        boolean anyMethod = allowedMethods.contains("*");
        List<String> requestedHeaders =
                preflight
                        ? request.fields().listValues("access-control-request-headers")
                        : List.of();
        List<String> granted = requestedHeaders.stream().filter(this::isHeaderAllowed).toList();
        if (allowed == null
                || (!anyMethod && !allowedMethods.contains(method))
                || (!requestedHeaders.isEmpty() && granted.isEmpty())) {
            DirectResponse rejection =
                    new DirectResponse(
                            403,
                            new HeaderFields(),
                            "Invalid CORS request"
                                    .getBytes(java.nio.charset.StandardCharsets.UTF_8));
            return rejection.withHeader("Vary", "Origin");
        }
        fields.add("Access-Control-Allow-Origin", allowed);
        if (preflight) {
            fields.add(
                    "Access-Control-Allow-Methods",
                    anyMethod ? String.valueOf(method) : String.join(",", allowedMethods));
            if (!granted.isEmpty()) {
                fields.add("Access-Control-Allow-Headers", String.join(", ", granted));
            }
        }
        if (!exposedHeaders.isEmpty()) {
            fields.add("Access-Control-Expose-Headers", String.join(", ", exposedHeaders));
        }
        if (allowCredentials) {
            fields.add("Access-Control-Allow-Credentials", "true");
        }
        if (preflight && maxAgeSeconds >= 0) {
            fields.add("Access-Control-Max-Age", Long.toString(maxAgeSeconds));
        }
        return preflight ? preflightResponse : null;
    }

    private static boolean isSameOrigin(GatewayRequest request, String origin) {
        return origin.equalsIgnoreCase(
                (request.secure() ? "https://" : "http://") + request.host());
    }

    private @Nullable String allowedOrigin(String origin) {
        if (origins.contains("*")) {
            return "*";
        }
        String trimmed = origin.endsWith("/") ? origin.substring(0, origin.length() - 1) : origin;
        boolean isAllowed =
                origins.stream()
                                .anyMatch(
                                        candidate ->
                                                candidate
                                                        .replaceAll("/$", "")
                                                        .equalsIgnoreCase(trimmed))
                        || originPatterns.stream()
                                .anyMatch(candidate -> candidate.matcher(trimmed).matches());
        return isAllowed ? origin : null;
    }

    private boolean isHeaderAllowed(String header) {
        return allowedHeaders.contains("*")
                || allowedHeaders.stream()
                        .anyMatch(
                                candidate ->
                                        candidate
                                                .toLowerCase(Locale.ROOT)
                                                .equals(header.toLowerCase(Locale.ROOT)));
    }
}
