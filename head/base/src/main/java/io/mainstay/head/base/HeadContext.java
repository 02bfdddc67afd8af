package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.base.traffic.TrafficMonitor;
import io.mainstay.platform.Platform;
import io.mainstay.platform.TimerService;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The settings and services that the node provides to a head.
///
/// @param settings the settings of the whole node
/// @param node the node's identity
/// @param host the address to bind
/// @param loopback whether only this machine can reach the node
/// @param tls the certificate and key for all ports, or `null` if TLS is off
/// @param logins the login rules of each protocol
/// @param services the services that domains and other heads provide
/// @param endpoints the current endpoints of all heads
/// @param meters the registry for the head's metrics
/// @param resources registers resources opened in [HeadFactory#prepare], which are closed after all
///     heads
public record HeadContext(
        SettingValues settings,
        NodeIdentity node,
        String host,
        boolean loopback,
        @Nullable TlsKeyFiles tls,
        Platform platform,
        LoginPolicies logins,
        NodeServices services,
        Supplier<List<Endpoint>> endpoints,
        MetricRegistry meters,
        Consumer<AutoCloseable> resources) {

    /// @param id the value of `node.id`
    /// @param cluster the cluster id
    /// @param version the Mainstay version
    public record NodeIdentity(String id, String cluster, String version) {}

    public HeadContext withSettings(SettingValues changed) {
        return new HeadContext(
                changed, node, host, loopback, tls, platform, logins, services, endpoints, meters,
                resources);
    }

    /// Returns the authenticator for the ports of a protocol.
    public Authenticator authenticator(ClientProtocol protocol) {
        return new AccessAuthenticator(
                services.get(AccessControl.class), !loopback, logins.of(protocol));
    }

    /// Returns the service for short periodic tasks.
    public TimerService timers() {
        return services.get(TimerService.class);
    }

    /// Reports that the node continues without a listener.
    public void reportUnavailable(PortUnavailableException failure) {
        services.get(UnavailableListeners.class).report(failure);
    }

    /// Returns the counters of a protocol, for its server.
    public ProtocolTraffic traffic(String protocol) {
        return services.get(TrafficMonitor.class).protocol(protocol);
    }

    /// Returns the URL of the named port, or an empty string if it is not open now.
    public String address(String port) {
        return endpoints.get().stream()
                .filter(endpoint -> endpoint.id().equals(port))
                .map(Endpoint::url)
                .findFirst()
                .orElse("");
    }
}
