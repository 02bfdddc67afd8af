package io.mainstay.head.config.apollo;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.netty.util.NetUtil;

import java.util.List;
import java.util.function.Supplier;

/// The URLs among which Apollo's clients fail over.
///
/// @param configured `apollo.advertised-urls`
/// @param nodes the advertised listeners of the cluster, if any
record ApolloServiceUrls(List<String> configured, Supplier<List<Listener>> nodes) {

    /// @param usedHost the host and port that the client has used
    List<String> of(boolean isTls, String usedHost) {
        if (!configured.isEmpty()) {
            return configured;
        }
        String scheme = isTls ? "https://" : "http://";
        List<String> reachable =
                nodes.get().stream()
                        .filter(Listener::isReachable)
                        .map(Listener::address)
                        .map(
                                node ->
                                        scheme
                                                + NetUtil.toSocketAddressString(
                                                        node.getHostString(), node.getPort()))
                        .toList();
        return reachable.isEmpty() ? List.of(scheme + usedHost) : reachable;
    }
}
