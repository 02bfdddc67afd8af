package io.mainstay.head.consul.catalog;

import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.consul.ConsulCatalog;
import io.mainstay.registry.consul.HostAgent;

import java.util.function.Supplier;

/// Finds the agent of a request's client.
///
/// @param ownHost this machine's address in the cluster, or empty. It tells apart the clients that reach different nodes at `localhost`
/// @param isShared the setting `consul.shared-agent`
public record AgentLocator(ConsulCatalog catalog, Supplier<String> ownHost, boolean isShared) {
    private static final String HEADER = "X-Mainstay-Agent";
    private static final String LOOPBACK = "127.0.0.1";

    public HostAgent of(ConsulCall call) {
        String named = call.header(HEADER);
        boolean isAny = named.equals(ConsulInstance.ANY_AGENT);
        String host =
                named.isEmpty() || isAny
                        ? clientHost(call)
                        : ServiceDefinitions.host(HEADER, named);
        return catalog.agent(call.namespace(), host, isShared || isAny);
    }

    private String clientHost(ConsulCall call) {
        String remote = call.request().remoteAddress().hostAddress();
        if (!remote.equals(LOOPBACK) && !remote.equals("0:0:0:0:0:0:0:1")) {
            return remote;
        }
        String own = ownHost.get();
        return own.isEmpty() ? LOOPBACK : own;
    }
}
