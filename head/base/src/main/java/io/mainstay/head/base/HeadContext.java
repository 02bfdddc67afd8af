package io.mainstay.head.base;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What a head gets from its node.
///
/// @param settings of the whole node
/// @param node who the node is
/// @param host address to bind
/// @param loopback whether only this machine can reach it
/// @param tls certificate and key for all ports, `null`: TLS is off
/// @param authenticator who a client is
/// @param services what domains and other heads offer
/// @param endpoints of all heads that listen at this moment
/// @param meters for figures of the head
/// @param resources takes what a head opens in [HeadFactory#prepare]; ended when all heads are
public record HeadContext(
        SettingValues settings,
        NodeIdentity node,
        String host,
        boolean loopback,
        @Nullable TlsKeyFiles tls,
        Platform platform,
        Authenticator authenticator,
        NodeServices services,
        Supplier<List<Endpoint>> endpoints,
        MetricRegistry meters,
        Consumer<AutoCloseable> resources) {

    /// @param id `node.id`
    /// @param cluster id of the cluster
    /// @param version of Mainstay
    public record NodeIdentity(String id, String cluster, String version) {}

    /// URL of a port that is listened on at this moment, otherwise empty.
    public String address(String port) {
        return endpoints.get().stream()
                .filter(endpoint -> endpoint.id().equals(port))
                .map(Endpoint::url)
                .findFirst()
                .orElse("");
    }
}
