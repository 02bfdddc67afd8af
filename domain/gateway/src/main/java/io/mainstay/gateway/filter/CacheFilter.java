package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.QuantityParser;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The `LocalResponseCache` filter: caches responses to GET requests in memory, separately for each
/// [CacheKey].
///
/// @param ttlMs how long a response stays fresh
/// @param staleMs how much longer a stale response is served if the service fails; 0 for never
/// @param maxBytes the maximum total size of the route's cached responses
public record CacheFilter(long ttlMs, long staleMs, long maxBytes) implements RouteFilter {

    private static final String SETTINGS = "filter.local-response-cache.";
    private static final long DEFAULT_TTL_MS = 300_000;
    private static final long DEFAULT_MAX_BYTES = 16L << 20;
    private static final Set<Integer> STATUSES = Set.of(200, 206, 301);

    static CacheFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "timeToLive", "size", "staleIfError");
        String size = settings.text(SETTINGS + "size");
        long bytes =
                args.bytes(
                        "size",
                        size == null ? DEFAULT_MAX_BYTES : QuantityParser.bytes("size", size));
        long ttl =
                args.durationMs(
                        "timeToLive",
                        settings.durationMs(SETTINGS + "time-to-live", DEFAULT_TTL_MS));
        long stale = args.durationMs("staleIfError", 0);
        args.rejectUnknown();
        if (ttl <= 0 || bytes <= 0) {
            throw new BadClauseException(
                    "LocalResponseCache's timeToLive and size must be greater than 0");
        }
        return new CacheFilter(ttl, stale, bytes);
    }

    /// Returns whether the request may be served from the cache.
    public static boolean isCacheableRequest(GatewayRequest request) {
        return request.method().equals("GET")
                && !request.fields().has("content-length")
                && !request.fields().has("transfer-encoding")
                && !request.fields().has("upgrade")
                && !request.fields().has("range")
                && !hasCacheDirective(request.fields(), "no-store", "private");
    }

    /// Returns whether the client demands a fresh response from the service.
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

    /// Sets `max-age` to the time for which the response stays fresh.
    ///
    /// @param ageMs the time since the response was received from the service
    public void setMaxAge(GatewayResponse response, long ageMs) {
        long seconds = Math.max(0, (ttlMs - ageMs) / 1_000);
        List<String> directives =
                response.fields().listValues("cache-control").stream()
                        .filter(
                                directive ->
                                        !directive.matches(
                                                "(?i)max-age=.*|must-revalidate|no-cache"))
                        .toList();
        String others = directives.isEmpty() ? "" : String.join(", ", directives) + ", ";
        response.fields().set("Cache-Control", others + "max-age=" + seconds);
        response.fields().remove("pragma");
        response.fields().remove("expires");
    }
}
