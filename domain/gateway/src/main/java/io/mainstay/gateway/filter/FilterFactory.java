package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;

import java.util.List;

/// Creates filters from clauses (declarations in a route, such as `StripPrefix=1`), using Spring
/// Cloud Gateway's filter names.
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
                    "ForwardAuth",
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
                    "RequestScript",
                    "RequestSize",
                    "RequireClaim",
                    "RequireClient",
                    "RequireRole",
                    "RequireScope",
                    "RequireToken",
                    "Respond",
                    "ResponseScript",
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
                    "SelectInstances",
                    "SetPath",
                    "SetRequestBodyField",
                    "SetRequestHeader",
                    "SetRequestHostHeader",
                    "SetRequestUri",
                    "SetResponseBodyField",
                    "SetResponseHeader",
                    "SetStatus",
                    "StaticFiles",
                    "StripPrefix");

    /// Joined once, because a file may have thousands of unknown filters.
    private static final String ALLOWED = String.join(", ", NAMES);

    private FilterFactory() {}

    public static List<String> names() {
        return NAMES;
    }

    /// Returns whether the filter authenticates the caller.
    public static boolean authenticates(Clause clause) {
        return clause.name().equals("RequireClient") || clause.name().equals("RequireToken");
    }

    /// Returns whether the filter is a guard, that is, an authentication or authorization filter.
    public static boolean isGuard(Clause clause) {
        return clause.name().startsWith("Require") || isCustomGuard(clause);
    }

    /// Returns whether the filter lets an operator's own logic admit, change or respond to a request.
    public static boolean isCustomGuard(Clause clause) {
        return clause.name().equals("ForwardAuth") || clause.name().equals("RequestScript");
    }

    /// Whether a filter may serve a response in place of the service, other than a rejection.
    public static boolean responds(Clause clause) {
        return List.of("Respond", "RedirectTo", "IdempotencyKey").contains(clause.name())
                || isCustomGuard(clause);
    }

    /// Returns whether the filter runs after all other request filters, regardless of its declared
    /// position.
    public static boolean runsLast(Clause clause) {
        return clause.name().equals("SetRequestUri")
                || clause.name().equals("RequestHeaderToRequestUri");
    }

    /// Creates any filter other than the [OwnedFilters].
    ///
    /// @param settings all settings of the plan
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
                // In Spring this buffers the body for custom filters. Here a body that may be
                // resent is buffered anyway.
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
                    "unknown filter '"
                            + clause.name()
                            + "', allowed: "
                            + ALLOWED
                            + ". Replace a filter in Java with RequestScript, ResponseScript or ForwardAuth");
        }
        return filter;
    }
}
