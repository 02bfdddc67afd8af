package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.plan.Clause;

import java.util.List;

/// The catalogue of filters, by Spring Cloud Gateway's names.
public final class FilterFactory {

    private static final RouteFilter NO_OP = new RouteFilter() {};

    private static final List<String> NAMES =
            List.of(
                    "AddRequestHeader",
                    "AddRequestHeadersIfNotPresent",
                    "AddRequestParameter",
                    "AddResponseHeader",
                    "Bulkhead",
                    "CacheRequestBody",
                    "CircuitBreaker",
                    "Compress",
                    "DedupeResponseHeader",
                    "FallbackHeaders",
                    "Hedge",
                    "IdempotencyKey",
                    "LocalResponseCache",
                    "MapRequestHeader",
                    "Mirror",
                    "Pace",
                    "PrefixPath",
                    "PreserveHostHeader",
                    "Quota",
                    "RedirectTo",
                    "RemoveJsonAttributesResponseBody",
                    "RemoveRequestBodyField",
                    "RemoveRequestHeader",
                    "RemoveRequestParameter",
                    "RemoveResponseBodyField",
                    "RemoveResponseHeader",
                    "RequestHeaderSize",
                    "RequestHeaderToRequestUri",
                    "RequestRateLimiter",
                    "RequestSize",
                    "RequireClaim",
                    "RequireClient",
                    "RequireRole",
                    "RequireScope",
                    "RequireToken",
                    "Respond",
                    "Retry",
                    "RewriteLocationResponseHeader",
                    "RewritePath",
                    "RewriteRequestBody",
                    "RewriteRequestHeader",
                    "RewriteRequestParameter",
                    "RewriteResponseBody",
                    "RewriteResponseHeader",
                    "SaveSession",
                    "SecureHeaders",
                    "SetPath",
                    "SetRequestBodyField",
                    "SetRequestHeader",
                    "SetRequestHostHeader",
                    "SetRequestUri",
                    "SetResponseBodyField",
                    "SetResponseHeader",
                    "SetStatus",
                    "StripPrefix");

    private FilterFactory() {}

    public static List<String> names() {
        return NAMES;
    }

    /// Whether a filter finds out who the caller is.
    public static boolean authenticates(Clause clause) {
        return clause.name().equals("RequireClient") || clause.name().equals("RequireToken");
    }

    /// Whether a filter decides who may use a route.
    public static boolean isGuard(Clause clause) {
        return clause.name().startsWith("Require");
    }

    /// Whether a filter may serve a response in place of the service, other than a rejection.
    public static boolean responds(Clause clause) {
        return List.of("Respond", "RedirectTo", "IdempotencyKey").contains(clause.name());
    }

    /// Whether it comes behind all others on the way to the service, wherever it was written.
    public static boolean runsLast(Clause clause) {
        return clause.name().equals("SetRequestUri")
                || clause.name().equals("RequestHeaderToRequestUri");
    }

    /// @param settings of the whole plan
    public static RouteFilter of(Clause clause, String routeId, PlanSettings settings)
            throws BadClauseException {
        return switch (clause.name()) {
            case "Retry" -> RetryFilter.of(clause);
            case "CircuitBreaker" -> CircuitBreakerFilter.of(clause, routeId, settings);
            case "RequestRateLimiter" -> RateLimitFilter.of(clause, settings);
            case "Quota" -> QuotaFilter.of(clause, settings);
            case "Pace" -> PaceFilter.of(clause, settings);
            case "RequireToken" -> TokenFilter.of(clause);
            case "RequireClient" -> ClientAuthFilter.of(clause, settings);
            case "RequireRole", "RequireScope", "RequireClaim" -> AuthorizationFilter.of(clause);
            case "Respond" -> StaticResponseFilter.of(clause);
            case "CacheRequestBody" -> {
                // It keeps a body for filters in code; here a body that must be sent again is kept
                // anyway.
                ClauseArguments.of(clause, "bodyClass").text("bodyClass");
                yield NO_OP;
            }
            // The gateway keeps no sessions, so there is none to save.
            case "SaveSession" -> NO_OP;
            case "TokenRelay" ->
                    throw new BadClauseException(
                            clause.name()
                                    + " needs a Spring Security session, which the gateway does not have: let the service read the Authorization header, which is forwarded");
            case "JsonToGrpc" ->
                    throw new BadClauseException(
                            "JsonToGrpc is not supported, because it needs a protobuf descriptor in the gateway: add a separate route to the service's gRPC port");
            case "ModifyRequestBody", "ModifyResponseBody" ->
                    throw new BadClauseException(
                            clause.name()
                                    + " requires Java code and is not supported: use RewriteRequestBody, SetRequestBodyField, RemoveRequestBodyField, or their ResponseBody counterparts");
            case "Bulkhead" -> BulkheadFilter.of(clause, routeId);
            case "Hedge" -> HedgeFilter.of(clause);
            case "Compress" -> CompressFilter.of(clause);
            case "Mirror" -> MirrorFilter.of(clause);
            case "IdempotencyKey" -> IdempotencyFilter.of(clause);
            case "RewriteRequestBody",
                    "SetRequestBodyField",
                    "RemoveRequestBodyField",
                    "RewriteResponseBody",
                    "SetResponseBodyField",
                    "RemoveResponseBodyField" ->
                    BodyFilters.of(clause);
            case "LocalResponseCache" -> CacheFilter.of(clause, settings);
            case "RemoveJsonAttributesResponseBody" -> JsonFieldsFilter.of(clause);
            default -> createSimpleFilter(clause, settings);
        };
    }

    private static RouteFilter createSimpleFilter(Clause clause, PlanSettings settings)
            throws BadClauseException {
        RouteFilter filter = RequestFilters.of(clause);
        if (filter == null) {
            filter = PathFilters.of(clause);
        }
        if (filter == null) {
            filter = ResponseFilters.of(clause, settings);
        }
        if (filter == null) {
            throw new BadClauseException(
                    "unknown filter '%s', allowed: %s"
                            .formatted(clause.name(), String.join(", ", NAMES)));
        }
        return filter;
    }
}
