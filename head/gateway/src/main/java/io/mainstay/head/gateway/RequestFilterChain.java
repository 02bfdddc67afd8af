package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.RouteFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs a request through its route's filters. A filter that waits for something delays only this
/// request, and is called again when the wait is over.
final class RequestFilterChain {

    /// Receives the filtered request.
    interface Listener {

        /// Whether the request is still on this route. Its client may have disconnected.
        boolean isActive(FilterContext call);

        /// @param localResponse the response with which a filter ended the request, or `null` to
        ///     continue
        void onRequestFiltered(FilterContext call, @Nullable DirectResponse localResponse);
    }

    private final List<RouteFilter> filters;
    private final FilterContext call;
    private final DownstreamClient client;
    private final Listener listener;
    private int index;

    RequestFilterChain(
            List<RouteFilter> filters,
            FilterContext call,
            DownstreamClient client,
            Listener listener) {
        this.filters = filters;
        this.call = call;
        this.client = client;
        this.listener = listener;
    }

    void run() {
        DirectResponse localResponse = null;
        while (localResponse == null && index < filters.size()) {
            localResponse = filters.get(index).before(call);
            CompletableFuture<?> awaited = call.takeAwaited();
            if (awaited != null && localResponse == null) {
                awaited.whenComplete((_, _) -> client.schedule(0, this::resume));
                return;
            }
            index++;
        }
        listener.onRequestFiltered(call, localResponse);
    }

    private void resume() {
        if (listener.isActive(call)) {
            run();
        }
    }
}
