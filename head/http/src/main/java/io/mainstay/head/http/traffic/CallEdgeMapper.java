package io.mainstay.head.http.traffic;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.base.traffic.FlowKey;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.http.traffic.MapVertexJson.Kind;
import io.mainstay.head.http.traffic.ServiceGraph.End;
import io.mainstay.transactions.api.QueueAddress;

/// Adds calls to a service map: gateway routes and transaction branches.
record CallEdgeMapper(ServiceGraph graph, ServiceMatcher matcher) {

    /// A route has an edge even if it has had no request.
    void addRoute(Route route) {
        connectRoute(route.id(), target(route.uri())).counted();
    }

    void addFlow(FlowReport flow) {
        FlowKey key = flow.key();
        if (key.kind() == FlowKind.ROUTE) {
            connectRoute(key.source(), routeTarget(key.target())).add(flow);
        } else if (key.kind() == FlowKind.BRANCH && !QueueAddress.isQueueAddress(key.target())) {
            String[] parts = key.target().split("://", 2);
            graph.connect(
                            matcher.client(key),
                            matcher.target(parts[0], parts[parts.length - 1]),
                            MapEdgeJson.Kind.TRANSACTION)
                    .add(flow);
        }
    }

    private ServiceGraph.Edge connectRoute(String id, End target) {
        return graph.connect(
                End.of(MapVertexJson.of(Kind.ROUTE, id)), target, MapEdgeJson.Kind.REQUEST);
    }

    private End routeTarget(String uri) {
        try {
            return target(TargetUrl.of(uri, true));
        } catch (BadClauseException truncated) {
            return End.of(MapVertexJson.of(Kind.EXTERNAL, uri));
        }
    }

    private End target(TargetUrl uri) {
        return uri.host().isEmpty()
                ? End.of(MapVertexJson.of(Kind.EXTERNAL, uri.toString()))
                : matcher.target(uri.scheme(), uri.authority());
    }
}
