package io.mainstay.head.consul;

import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.kv.api.KvStores;
import io.netty.util.NetUtil;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// `/v1/status`, with the addresses of the nodes' Consul listeners.
record ConsulStatusRoutes(ClusterListeners cluster, KvStores stores) {
    void addTo(ConsulRouter router) {
        // Health indicators, such as Spring's, call it without a token.
        router.getWithoutLogin(
                "status/leader",
                call ->
                        call.respond(
                                stores.hasLeader()
                                        ? addressOf(stores.replication().leader())
                                                .map(NetUtil::toSocketAddressString)
                                                .orElseGet(() -> localAddress(call))
                                        : ""));
        router.get(
                "status/peers",
                call ->
                        call.respond(
                                listeners().isEmpty()
                                        ? List.of(localAddress(call))
                                        : listeners().stream()
                                                .map(
                                                        each ->
                                                                NetUtil.toSocketAddressString(
                                                                        each.address()))
                                                .toList()));
    }

    /// Returns an empty string on a standalone node.
    String ownHost() {
        return addressOf(cluster.self()).map(InetSocketAddress::getHostString).orElse("");
    }

    private List<ClusterListeners.Listener> listeners() {
        return cluster.listeners(ConsulHeadFactory.PORT.id());
    }

    private Optional<InetSocketAddress> addressOf(int node) {
        return listeners().stream()
                .filter(each -> each.node() == node)
                .map(ClusterListeners.Listener::address)
                .findFirst();
    }

    private static String localAddress(ConsulCall call) {
        var local = call.request().localAddress();
        return NetUtil.toSocketAddressString(local.hostAddress(), local.port());
    }
}
