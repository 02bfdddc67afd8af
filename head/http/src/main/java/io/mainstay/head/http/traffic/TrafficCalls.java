package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ClusterTraffic.Reports;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.http.messaging.BoundUserVhostGuard;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.messaging.api.Messaging;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// `/api/v1/traffic/protocols` and `connections`.
record TrafficCalls(@Nullable Messaging messaging) {

    private static final ListPager<ProtocolTrafficJson, ProtocolTrafficJson> PROTOCOLS =
            ListPager.of(ProtocolTrafficJson.class, ProtocolTrafficJson::protocol);
    private static final ListPager<ClientConnectionJson, ClientConnectionJson> CONNECTIONS =
            ListPager.of(
                    ClientConnectionJson.class,
                    each -> each.address() + " " + each.user() + " " + each.client());

    private interface ResponseBuilder<T> {
        Record build(AdminRequest request, Reports<T> reports) throws BadRequestException;
    }

    void protocols(AdminRequest request, ClusterTraffic traffic) {
        respond(request, traffic.protocols(), TrafficCalls::sumByProtocol);
    }

    /// Unlike `name`, `search` is applied by the nodes, so it also finds connections beyond their limit.
    void connections(AdminRequest request, ClusterTraffic traffic) throws BadRequestException {
        respond(
                request,
                traffic.connections(request.query("protocol", ""), request.query("search", "")),
                this::visibleConnections);
    }

    private static <T> void respond(
            AdminRequest request,
            CompletableFuture<Reports<T>> pending,
            ResponseBuilder<T> response) {
        var _ =
                pending.thenAccept(
                        request.onLoop(
                                reports -> {
                                    try {
                                        request.respond(200, response.build(request, reports));
                                    } catch (BadRequestException invalid) {
                                        request.reject(invalid);
                                    }
                                }));
    }

    private static ProtocolsJson sumByProtocol(
            AdminRequest request, Reports<ProtocolReport> reports) throws BadRequestException {
        Map<String, ProtocolReport> sums = new TreeMap<>();
        reports.all()
                .forEach(report -> sums.merge(report.protocol(), report, ProtocolReport::plus));
        return new ProtocolsJson(
                reports.warnings(),
                PROTOCOLS.page(
                        request, sums.values().stream().map(ProtocolTrafficJson::of).toList()));
    }

    private ClientConnectionsJson visibleConnections(
            AdminRequest request, Reports<ConnectionSnapshot> reports) throws BadRequestException {
        List<ClientConnectionJson> visible = new ArrayList<>();
        for (var node : reports.byNode().entrySet()) {
            for (ConnectionSnapshot report : node.getValue()) {
                if (isVisible(request, report.client())) {
                    visible.add(ClientConnectionJson.of(node.getKey(), report));
                }
            }
        }
        return new ClientConnectionsJson(reports.warnings(), CONNECTIONS.page(request, visible));
    }

    /// A connection without a namespace, such as one to the gateway, is hidden from bound users.
    private boolean isVisible(AdminRequest request, ClientIdentity client) {
        return client.vhost().isEmpty() || messaging == null
                ? request.principal().canAccess(client.namespace())
                : BoundUserVhostGuard.of(request, messaging).isVisible(client.vhost());
    }
}
