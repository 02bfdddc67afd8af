package io.mainstay.head.http.router;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.NodeServices;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.base.NodeHeads;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

/// The parts of the node from which a package builds its admin API routes.
///
/// @param services the APIs of the node's domains and other heads
/// @param loopback whether the node is reachable only from this machine
/// @param publicUrl the URL of a reverse proxy in front of this port; `null` if there is none
/// @param logins throttles the guessing of passwords
public record AdminContext(
        NodeServices services,
        Clock clock,
        boolean loopback,
        @Nullable PublicUrl publicUrl,
        LoginPolicy logins) {

    /// Returns an API that every node has.
    public <T> T get(Class<T> api) {
        return services.get(api);
    }

    /// Returns an API, or `null` if this node does not serve it. Its routes are registered anyway,
    /// and respond with 503.
    public <T> @Nullable T find(Class<T> api) {
        return services.find(api).orElse(null);
    }

    public PortAccess ports() {
        return new PortAccess(
                get(AccessControl.class), get(NodeHeads.class), loopback, publicUrl != null);
    }
}
