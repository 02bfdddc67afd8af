package io.mainstay.head.eureka;

import io.mainstay.head.web.BridgeHttpClient;
import io.mainstay.head.web.BridgeUrl;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Replicates registrations to and from existing Eureka servers during a migration, so that an
/// instance registered on either side is visible on both.
///
/// ```
/// clients, operators → outbound registry → outbox → replicator → batches → peer
/// peer → batches → inbound registry (never replicated back)
/// ```
/// An instance received from a peer is never forwarded to another peer. Its local lease expires
/// when the peer stops sending heartbeats for it.
public final class EurekaPeerBridge implements AutoCloseable {

    static final String REPLICATION_HEADER = "x-netflix-discovery-replication";

    private static final Duration TICK_INTERVAL = Duration.ofMillis(500);

    private final ServiceRegistry outbound;
    private final ServiceRegistry inbound;
    private final List<Peer> peers = new ArrayList<>();

    private record Peer(EurekaPeerReplicator replicator, Handle ticker, BridgeHttpClient client) {}

    private EurekaPeerBridge(ServiceRegistry outbound, ServiceRegistry inbound) {
        this.outbound = outbound;
        this.inbound = inbound;
    }

    /// Returns a bridge without peers, which exposes the registry unwrapped.
    public static EurekaPeerBridge none(ServiceRegistry registry) {
        return new EurekaPeerBridge(registry, registry);
    }

    /// Starts replication. Unreachable peers are retried indefinitely.
    ///
    /// @param urls the peers' service URLs, including credentials
    /// @param namespace the namespace to replicate
    /// @throws IllegalArgumentException if a URL is invalid
    public static EurekaPeerBridge start(
            List<String> urls,
            ServiceRegistry registry,
            String namespace,
            Platform platform,
            Vertx vertx) {
        if (urls.isEmpty()) {
            return none(registry);
        }
        List<BridgeUrl> parsed = urls.stream().map(EurekaPeerBridge::parseUrl).distinct().toList();
        List<EurekaPeerOutbox> outboxes =
                parsed.stream().map(url -> new EurekaPeerOutbox()).toList();
        EurekaPeerBridge bridge =
                new EurekaPeerBridge(
                        new PeerOutboundRegistry(registry, namespace, outboxes),
                        new PeerInboundRegistry(registry, outboxes));
        for (int i = 0; i < parsed.size(); i++) {
            BridgeUrl url = parsed.get(i);
            BridgeHttpClient client = new BridgeHttpClient(vertx, url, headers(url));
            EurekaPeerReplicator replicator =
                    new EurekaPeerReplicator(
                            url, platform, bridge.inbound, namespace, client, outboxes.get(i));
            Handle ticker =
                    platform.threads().every("eureka-peer-" + i, TICK_INTERVAL, replicator::tick);
            bridge.peers.add(new Peer(replicator, ticker, client));
        }
        return bridge;
    }

    static BridgeUrl parseUrl(String url) {
        return BridgeUrl.parse(url, "eureka.peers", "http://user:password@host:8761/eureka/");
    }

    private static Map<String, String> headers(BridgeUrl url) {
        String credentials = url.credentials();
        return credentials == null
                ? Map.of(REPLICATION_HEADER, "true")
                : Map.of(
                        REPLICATION_HEADER,
                        "true",
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(
                                                credentials.getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns the registry for this node's clients and operators. Their changes are replicated to
    /// the peers.
    public ServiceRegistry outbound() {
        return outbound;
    }

    /// Returns the registry for changes received from peers.
    ServiceRegistry inbound() {
        return inbound;
    }

    /// Returns whether every peer has been reconciled and has accepted all batches since.
    boolean isInSync() {
        return peers.stream().allMatch(peer -> peer.replicator().isInSync());
    }

    /// Stops replication. Idempotent; must not be called on an event loop.
    @Override
    public void close() {
        for (Peer peer : peers) {
            // Close the client first, because a tick may be waiting for a response.
            peer.client().close();
            peer.ticker().close();
        }
        peers.clear();
    }
}
