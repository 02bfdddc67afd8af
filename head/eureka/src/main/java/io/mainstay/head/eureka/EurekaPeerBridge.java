package io.mainstay.head.eureka;

import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The bridge to existing Eureka servers while services move: what is registered at either side is seen at both.
///
/// ```
/// clients, operators → outward registry → PeerOutbox → PeerLink → batches → peer
/// peer → batches → inward registry (nothing of it goes back)
/// ```
/// An instance that came from a peer is a copy: it is never told to another peer, and its lease ends here when the peer's beats for it end.
public final class EurekaPeerBridge implements AutoCloseable {

    private static final Duration TICK_INTERVAL = Duration.ofMillis(500);

    private final ServiceRegistry outbound;
    private final ServiceRegistry inbound;
    private final List<Peer> peers = new ArrayList<>();

    private record Peer(EurekaPeerReplicator replicator, Handle ticker, EurekaPeerClient client) {}

    private EurekaPeerBridge(ServiceRegistry outbound, ServiceRegistry inbound) {
        this.outbound = outbound;
        this.inbound = inbound;
    }

    /// No peers: the registry as it is.
    public static EurekaPeerBridge none(ServiceRegistry registry) {
        return new EurekaPeerBridge(registry, registry);
    }

    /// Begins to exchange instances; peers that cannot be reached are tried until they can.
    ///
    /// @param urls service URLs, credentials in them
    /// @param namespace of the instances that are exchanged
    /// @throws IllegalArgumentException with a sentence, if a URL cannot be used
    public static EurekaPeerBridge start(
            List<String> urls,
            ServiceRegistry registry,
            String namespace,
            Platform platform,
            Vertx vertx) {
        if (urls.isEmpty()) {
            return none(registry);
        }
        List<EurekaPeerUrl> parsed = urls.stream().map(EurekaPeerUrl::parse).distinct().toList();
        List<EurekaPeerOutbox> outboxes = parsed.stream().map(url -> new EurekaPeerOutbox()).toList();
        EurekaPeerBridge bridge =
                new EurekaPeerBridge(
                        new PeerOutboundRegistry(registry, namespace, outboxes),
                        new PeerInboundRegistry(registry, outboxes));
        for (int i = 0; i < parsed.size(); i++) {
            EurekaPeerUrl url = parsed.get(i);
            EurekaPeerClient client = new EurekaPeerClient(vertx, url);
            EurekaPeerReplicator replicator =
                    new EurekaPeerReplicator(url, platform, bridge.inbound, namespace, client, outboxes.get(i));
            Handle ticker = platform.threads().every("eureka-peer-" + i, TICK_INTERVAL, replicator::tick);
            bridge.peers.add(new Peer(replicator, ticker, client));
        }
        return bridge;
    }

    /// The registry for clients and operators of this node: their changes are told to the peers.
    public ServiceRegistry outbound() {
        return outbound;
    }

    /// The registry for what peers send.
    ServiceRegistry inbound() {
        return inbound;
    }

    /// Whether every peer was reached and compared, and has taken all since.
    boolean isInSync() {
        return peers.stream().allMatch(peer -> peer.replicator().isInSync());
    }

    /// Tells nobody anything any more. Idempotent; not on an event loop.
    @Override
    public void close() {
        for (Peer peer : peers) {
            // First the client: a turn may wait for an answer.
            peer.client().close();
            peer.ticker().close();
        }
        peers.clear();
    }
}
