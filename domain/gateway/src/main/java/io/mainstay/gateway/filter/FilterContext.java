package io.mainstay.gateway.filter;

import io.mainstay.common.Check;
import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The state of one request as it passes through the filters of its route. Owned by the
/// connection's event loop.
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
    private @Nullable FilterLookups lookups;
    private @Nullable List<InstanceSelection> selections;
    private @Nullable String cacheVariant;

    public FilterContext(
            GatewayRequest request,
            String routeId,
            FilterServices services,
            RequestBodyAccess body) {
        this.request = request;
        this.routeId = routeId;
        this.services = services;
        this.body = body;
    }

    /// Suspends the filter chain until the future completes, normally or not. The calling filter
    /// returns `null` and is then invoked again.
    void await(CompletableFuture<?> value) {
        awaited = value;
    }

    /// Returns and clears the future that the last invoked filter waits for. `null` means that the
    /// next filter can run.
    public @Nullable CompletableFuture<?> takeAwaited() {
        CompletableFuture<?> value = awaited;
        awaited = null;
        return value;
    }

    /// Registers an action to run when the request leaves its route, for whatever reason.
    void onEnd(Runnable value) {
        if (endActions == null) {
            endActions = new ArrayList<>(2);
        }
        endActions.add(value);
    }

    /// Runs the registered end actions. Called when the request leaves its route.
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

    /// Returns and clears the recorder that needs the response, or `null`. The caller must then
    /// notify it.
    public @Nullable IdempotencyRecorder takeRecorder() {
        IdempotencyRecorder newRecorder = recorder;
        recorder = null;
        return newRecorder;
    }

    /// Returns whether a recorder needs the response, even if the client has disconnected.
    public boolean hasRecorder() {
        return recorder != null;
    }

    /// @param newRecorder `null` for none
    public void recorder(@Nullable IdempotencyRecorder newRecorder) {
        recorder = newRecorder;
    }

    /// Returns the URL to mirror the request to, or `null`. If it is set, the body is fully
    /// buffered.
    public @Nullable TargetUrl mirrorTarget() {
        return mirrorTarget;
    }

    void mirrorTarget(TargetUrl url) {
        mirrorTarget = url;
    }

    /// Returns `null` until the request has passed all filters, or if no route has a cache.
    public @Nullable CacheKey cacheKey() {
        return cacheKey;
    }

    public void cacheKey(CacheKey key) {
        cacheKey = key;
    }

    /// Returns whether this is the first rate limiter to see the request on this route.
    boolean isFirstLimiter(RouteFilter limiter) {
        if (firstLimiter == null) {
            firstLimiter = limiter;
        }
        return limiter.equals(firstLimiter);
    }

    /// Returns a key prefix for a filter's counters. Filters of the same kind on a route get
    /// separate prefixes by their order, so each must call this exactly once per request.
    String nextCounter(String kind) {
        if (counters == null) {
            counters = new HashMap<>(4);
        }
        return routeId + '\n' + kind + '\n' + counters.merge(kind, 1, Integer::sum) + '\n';
    }

    /// Counts the request against a limit of the cluster, once for each filter.
    ///
    /// @return `null` if the filter must [wait][#await]; its next call gets the outcome
    SharedRateLimiter.@Nullable Outcome takeShared(
            RouteFilter filter, Supplier<String> key, RateLimit limit) {
        if (takeState(filter) instanceof CompletableFuture<?> awaitedOutcome) {
            return (SharedRateLimiter.Outcome) awaitedOutcome.join();
        }
        var outcome = services.sharedRateLimiter().take(key.get(), limit);
        if (outcome.isDone()) {
            return outcome.join();
        }
        setState(filter, outcome);
        await(outcome);
        return null;
    }

    FilterLookups lookups() {
        return Check.present(lookups, "A custom filter has no lookups");
    }

    /// Must be called before a [CustomFilter] runs.
    public void lookups(FilterLookups value) {
        lookups = value;
    }

    /// Returns the selections in filter order, or `null` if any instance may serve the request.
    public @Nullable List<InstanceSelection> selections() {
        return selections;
    }

    void addSelection(InstanceSelection selection) {
        if (selections == null) {
            selections = new ArrayList<>(2);
        }
        selections.add(selection);
    }

    /// Adds a value that the response may depend on, such as a user's id, to the [CacheKey].
    void addCacheVariant(String value) {
        cacheVariant = cacheVariant() + '\n' + value.length() + ':' + value;
    }

    String cacheVariant() {
        return cacheVariant == null ? "" : cacheVariant;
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

    /// Returns the caller that a filter has authenticated, or the anonymous caller.
    public Caller caller() {
        return caller;
    }

    /// Sets the authenticated caller, whose name becomes the template variable `{caller}`.
    void caller(Caller authenticated) {
        caller = authenticated;
        request.addVariables(Map.of("caller", authenticated.name()));
    }

    /// Returns the headers that are added to the response before the service's own.
    public HeaderFields extraResponseHeaders() {
        return extraResponseHeaders;
    }

    /// Returns whether the service receives the client's `Host` header.
    public boolean preservesHost() {
        return preservesHost;
    }

    void preserveHost() {
        preservesHost = true;
    }

    /// Marks the path as prefixed, and returns whether this is the first prefix.
    boolean markPrefixed() {
        boolean first = !prefixed;
        prefixed = true;
        return first;
    }

    /// Returns the URL that a filter set to override the route's target, or `null`.
    public @Nullable TargetUrl target() {
        return target;
    }

    void target(TargetUrl url) {
        target = url;
    }

    /// Returns the failure that triggered this fallback, or `null` if this is not a fallback.
    public @Nullable String failure() {
        return failure;
    }

    public void failure(String reason) {
        failure = reason;
    }

    /// Stores per-request state for a filter, replacing any previous value.
    void setState(RouteFilter filter, Object value) {
        if (filterState == null) {
            filterState = new IdentityHashMap<>(4);
        }
        filterState.put(filter, value);
    }

    @Nullable Object state(RouteFilter filter) {
        return filterState == null ? null : filterState.get(filter);
    }

    @Nullable Object takeState(RouteFilter filter) {
        return filterState == null ? null : filterState.remove(filter);
    }

    void setTextState(RouteFilter filter, String text) {
        setState(filter, text);
    }

    String textState(RouteFilter filter) {
        return state(filter) instanceof String text ? text : "";
    }
}
