package io.mainstay.it.system.load;

import io.mainstay.it.etcd.EtcdJsonClient;
import io.mainstay.it.rocketmq.GrpcClients;
import io.mainstay.testkit.ReservedPorts;

import java.util.List;
import java.util.stream.Collectors;

/// The ports of one node's optional listeners, which must not change when it restarts.
public record ExtraPorts(int springConfig, int apollo, int gateway) {

    public static ExtraPorts reserve() {
        return new ExtraPorts(
                ReservedPorts.reserve(), ReservedPorts.reserve(), ReservedPorts.reserve());
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    /// Returns the settings that the loads need on this node.
    ///
    /// @param all the ports of every node
    public List<String> settings(List<ExtraPorts> all) {
        return List.of(
                "spring-config.enabled=true",
                "spring-config.port=" + springConfig,
                "consul.enabled=true",
                "dns.enabled=true",
                "dns.namespaces=default",
                "apollo.enabled=true",
                "apollo.port=" + apollo,
                "apollo.advertised-urls="
                        + all.stream()
                                .map(each -> url(each.apollo))
                                .collect(Collectors.joining(",")),
                "gateway.port=" + gateway,
                GrpcClients.ENABLED,
                EtcdJsonClient.ENABLED,
                "rocketmq.transaction-timeout-ms=2000",
                "rocketmq.transaction-check-interval-ms=2000",
                // Nothing listens at the addresses of the registered instances.
                "registry.probe.enabled=false");
    }
}
