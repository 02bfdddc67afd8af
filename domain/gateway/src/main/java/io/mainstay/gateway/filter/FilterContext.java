package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// One request on its way through the filters of its route. Owned by its connection's event loop.
public final class FilterContext {

    private final GatewayRequest request;
    private final String routeId;
    private final FilterServices services;
    private final RequestBodyAccess body;
    private final HeaderFields extraResponseHeaders = new HeaderFields();
    private Caller caller = Caller.ANONYMOUS;
    private boolean preservesHost;
    private boolean prefixed;
    private @Nullable TargetUrl target;
    private @Nullable String failure;
    private @Nullable Map<RouteFilter, Object> filterState;
    private @Nullable CompletableFuture<?> awaited;
    private @Nullable List<Runnable> endActions;
    private @Nullable CompletableFuture<IdempotencyStore.Claim> claim;
    private @Nullable IdempotencyRecorder recorder;
    private @Nullable TargetUrl mirrorTarget;
    private @Nullable CacheKey cacheKey;
    private @Nullable RouteFilter firstLimiter;
    private @Nullable Map<String, Integer> counters;

    public FilterContext(GatewayRequest request, String routeId, FilterServices services, RequestBodyAccess body) {
        this.request = request;
        this.routeId = routeId;
        this.services = services;
        this.body = body;
    }

    /// For a filter that cannot decide yet: it returns `null`, and is asked once more when that is done, whatever came of it.
    void await(CompletableFuture<?> value) {
        awaited = value;
    }

    /// What the filter that was asked last waits for; `null`: nothing, so the next one is asked.
    public @Nullable CompletableFuture<?> takeAwaited() {
        CompletableFuture<?> value = awaited;
        awaited = null;
        return value;
    }

    /// Runs `value` when the request leaves its route, however that comes about.
    void onEnd(Runnable value) {
        if (endActions == null) {
            endActions = new ArrayList<>(2);
        }
        endActions.add(value);
    }

    /// The request leaves its route.
    public void end() {
        List<Runnable> actions = endActions;
        endActions = null;
        if (actions != null) {
            actions.forEach(Runnable::run);
        }
    }

    @Nullable CompletableFuture<IdempotencyStore.Claim> claim() {
        return claim;
    }

    void claim(CompletableFuture<IdempotencyStore.Claim> pendingClaim) {
        claim = pendingClaim;
    }

    /// Who must hear of the answer; `null`: nobody. Once only: it is the asker's to tell then.
    public @Nullable IdempotencyRecorder takeRecorder() {
        IdempotencyRecorder newRecorder = recorder;
        recorder = null;
        return newRecorder;
    }

    /// Whether somebody waits for the answer, also if the client is gone.
    public boolean hasRecorder() {
        return recorder != null;
    }

    /// @param newRecorder `null`: nobody
    public void recorder(@Nullable IdempotencyRecorder newRecorder) {
        recorder = newRecorder;
    }

    /// Where a copy of the request goes; `null`: nowhere. Its body is here as a whole then.
    public @Nullable TargetUrl mirrorTarget() {
        return mirrorTarget;
    }

    void mirrorTarget(TargetUrl url) {
        mirrorTarget = url;
    }

    /// Returns `null` until the request has passed all filters, and if no route has a cache.
    public @Nullable CacheKey cacheKey() {
        return cacheKey;
    }

    public void cacheKey(CacheKey key) {
        cacheKey = key;
    }

    /// Whether no other rate limiter has seen the request on this route.
    boolean isFirstLimiter(RouteFilter limiter) {
        if (firstLimiter == null) {
            firstLimiter = limiter;
        }
        return limiter.equals(firstLimiter);
    }

    /// Returns a key prefix for a filter's counters. Filters of one kind on a route each get their
    /// own, by their order, so each must call this once for a request.
    String nextCounter(String kind) {
        if (counters == null) {
            counters = new HashMap<>(4);
        }
        return routeId + '\n' + kind + '\n' + counters.merge(kind, 1, Integer::sum) + '\n';
    }

    public RequestBodyAccess body() {
        return body;
    }

    public GatewayRequest request() {
        return request;
    }

    public String routeId() {
        return routeId;
    }

    FilterServices services() {
        return services;
    }

    /// Who sends the request, as far as a filter has proven it.
    public Caller caller() {
        return caller;
    }

    /// From now on `{caller}` is the name in templates.
    void caller(Caller authenticated) {
        caller = authenticated;
        request.addVariables(Map.of("caller", authenticated.name()));
    }

    /// Fields that the answer gets before those of the service.
    public HeaderFields extraResponseHeaders() {
        return extraResponseHeaders;
    }

    /// Whether the service sees the `Host` that the client sent.
    public boolean preservesHost() {
        return preservesHost;
    }

    void preserveHost() {
        preservesHost = true;
    }

    /// Whether this is the first prefix that is put before the path.
    boolean markPrefixed() {
        boolean first = !prefixed;
        prefixed = true;
        return first;
    }

    /// Where a filter sends the request instead of where the route leads.
    public @Nullable TargetUrl target() {
        return target;
    }

    void target(TargetUrl url) {
        target = url;
    }

    /// Why a route was left whose fallback this is; `null`: it is none.
    public @Nullable String failure() {
        return failure;
    }

    public void failure(String reason) {
        failure = reason;
    }

    /// Remembers something for a filter, in the place of what there was.
    void setState(RouteFilter filter, Object value) {
        if (filterState == null) {
            filterState = new IdentityHashMap<>(4);
        }
        filterState.put(filter, value);
    }

    @Nullable Object state(RouteFilter filter) {
        return filterState == null ? null : filterState.get(filter);
    }

    void setTextState(RouteFilter filter, String text) {
        setState(filter, text);
    }

    String textState(RouteFilter filter) {
        return state(filter) instanceof String text ? text : "";
    }
}
