package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.RouteFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A request on its way through the filters of its route. One that waits for something holds nothing up but this request, and is asked again then.
final class RequestFilterChain {

    /// Who sends the request on.
    interface Listener {

        /// Whether the request still takes this way: its client may be gone.
        boolean isActive(FilterContext call);

        /// @param localResponse what ends the request here; `null`: it goes on
        void onRequestFiltered(FilterContext call, @Nullable DirectResponse localResponse);
    }

    private final List<RouteFilter> filters;
    private final FilterContext call;
    private final DownstreamClient client;
    private final Listener listener;
    private int index;

    RequestFilterChain(List<RouteFilter> filters, FilterContext call, DownstreamClient client, Listener listener) {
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
