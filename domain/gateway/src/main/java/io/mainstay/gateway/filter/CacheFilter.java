package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.QuantityParser;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.plan.Clause;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/// `LocalResponseCache`: answers to GET are kept in memory and given again, separately for each
/// [CacheKey].
///
/// @param ttlMs how long an answer is good
/// @param staleMs how much longer it is given where the service has none; 0: never
/// @param maxBytes that the route's answers may take together
public record CacheFilter(long ttlMs, long staleMs, long maxBytes) implements RouteFilter {

    private static final String SETTINGS = "filter.local-response-cache.";
    private static final long DEFAULT_TTL_MS = 300_000;
    private static final long DEFAULT_MAX_BYTES = 16L << 20;
    private static final Set<Integer> STATUSES = Set.of(200, 206, 301);

    static CacheFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "timeToLive", "size", "staleIfError");
        String size = settings.text(SETTINGS + "size");
        long bytes =
                args.bytes("size", size == null ? DEFAULT_MAX_BYTES : QuantityParser.bytes("size", size));
        long ttl =
                args.durationMs(
                        "timeToLive", settings.durationMs(SETTINGS + "time-to-live", DEFAULT_TTL_MS));
        long stale = args.durationMs("staleIfError", 0);
        args.rejectUnknown();
        if (ttl <= 0 || bytes <= 0) {
            throw new BadClauseException(
                    "LocalResponseCache's timeToLive and size must be greater than 0");
        }
        return new CacheFilter(ttl, stale, bytes);
    }

    /// Whether an answer that is kept may be given.
    public static boolean isCacheableRequest(GatewayRequest request) {
        return request.method().equals("GET")
                && !request.fields().has("content-length")
                && !request.fields().has("transfer-encoding")
                && !request.fields().has("upgrade")
                && !request.fields().has("range")
                && !hasCacheDirective(request.fields(), "no-store", "private");
    }

    /// Whether the client wants to know what the service says now.
    public static boolean requestsRevalidation(GatewayRequest request) {
        return hasCacheDirective(request.fields(), "no-cache", "max-age=0");
    }

    public static boolean isCacheableResponse(GatewayResponse response) {
        return STATUSES.contains(response.status())
                && !hasCacheDirective(response.fields(), "no-store", "private")
                && !response.fields().listValues("vary").contains("*")
                && !response.fields().has("set-cookie");
    }

    private static boolean hasCacheDirective(HeaderFields fields, String one, String other) {
        return fields.listValues("cache-control").stream()
                .map(directive -> directive.toLowerCase(Locale.ROOT))
                .anyMatch(directive -> directive.equals(one) || directive.equals(other));
    }

    /// Says how long the answer stays good.
    ///
    /// @param ageMs since it came from the service
    public void setMaxAge(GatewayResponse response, long ageMs) {
        long seconds = Math.max(0, (ttlMs - ageMs) / 1_000);
        List<String> directives =
                response.fields().listValues("cache-control").stream()
                        .filter(directive -> !directive.matches("(?i)max-age=.*|must-revalidate|no-cache"))
                        .toList();
        String others = directives.isEmpty() ? "" : String.join(", ", directives) + ", ";
        response.fields().set("Cache-Control", others + "max-age=" + seconds);
        response.fields().remove("pragma");
        response.fields().remove("expires");
    }
}
