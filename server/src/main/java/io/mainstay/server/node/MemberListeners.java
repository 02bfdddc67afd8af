package io.mainstay.server.node;

import io.mainstay.common.AdvertisedAddress;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Endpoint;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Reads the listeners of all nodes from their membership records.
final class MemberListeners implements ClusterListeners {
    private final ClusterManager cluster;
    private final int self;
    private final Map<String, String> advertised = new ConcurrentHashMap<>();

    private final String bind;
    private final @Nullable String host;

    /// @param host replaces `bind` and wildcards in the published addresses
    MemberListeners(ClusterManager cluster, int self, String bind, @Nullable String host) {
        this.bind = bind;
        this.host = host;
        this.cluster = cluster;
        this.self = self;
    }

    @Override
    public int self() {
        return self;
    }

    @Override
    public List<Listener> listeners(String port) {
        if (cluster.isDrill()) {
            return List.of();
        }
        List<Listener> listeners = new ArrayList<>();
        for (ClusterMember member : cluster.members().byNode().values()) {
            String url = member.clients().get(port);
            if (url != null) {
                listeners.add(
                        new Listener(
                                member.node(),
                                parse(AdvertisedAddress.of(url, member.address())),
                                member.node() == self || cluster.isServing(member.node()),
                                member.isDrained()));
            }
        }
        return listeners;
    }

    private static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                address.substring(0, colon).replace("[", "").replace("]", ""),
                Integer.parseInt(address.substring(colon + 1)));
    }

    @Override
    public void advertise(Endpoint endpoint) {
        advertised.put(endpoint.id(), endpoint.url());
    }

    /// Returns the URLs for this node's membership record.
    Map<String, String> published(Map<String, String> bound) {
        Map<String, String> urls = new LinkedHashMap<>(bound);
        urls.replaceAll((id, url) -> advertised.getOrDefault(id, withHost(id, url)));
        return urls;
    }

    private String withHost(String id, String url) {
        if (host == null) {
            return url;
        }
        InetSocketAddress bound = parse(AdvertisedAddress.of(url, bind + ":0"));
        return bound.getHostString().equals(bind.replace("[", "").replace("]", ""))
                ? new Endpoint(id, url.substring(0, url.indexOf("://")), host, bound.getPort())
                        .url()
                : url;
    }
}
