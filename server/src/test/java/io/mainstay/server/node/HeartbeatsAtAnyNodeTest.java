package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Instances send heartbeats to one node of a cluster, regardless of which node leads their
/// services' raft groups. Leases are much longer than the pauses of a busy machine.
@Timeout(600)
@LongTest
class HeartbeatsAtAnyNodeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 8_000);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(250);
    private static final int SERVICES = 12;

    @TempDir Path directory;

    private final List<NodeCore> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(NodeCore::close);
    }

    private NodeCore start(String name, Map<String, String> more)
            throws IOException, ConfigException {
        Map<String, String> all = new HashMap<>(more);
        all.put("data.dir", directory.resolve(name).toString());
        all.put("node.id", name);
        all.put("journal.segment-bytes", "16MiB");
        all.put("peer.port", "0");
        // Self-preservation would keep instances whose heartbeats do not reach the leader.
        all.put("registry.protection.enabled", "false");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        NodeCore core = NodeCore.open(ConfigLoader.load(null, all, Map.of()));
        nodes.add(core);
        core.domains().forEach(Domain::onListening);
        core.cluster().onStarted(Map.of());
        return core;
    }

    private static ServiceRegistry registry(NodeCore node) {
        return node.services().get(ServiceRegistry.class);
    }

    private static InstanceKey key(int service) {
        return new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, "S" + service, "1");
    }

    private static void register(NodeCore node, InstanceKey key) throws Exception {
        CompletableFuture<Result<Long>> told = new CompletableFuture<>();
        InstanceRegistration registration =
                new InstanceRegistration(
                        key,
                        "1",
                        "localhost",
                        "127.0.0.1",
                        new RegisteredInstance.Endpoint(8080, true),
                        new RegisteredInstance.Endpoint(443, false),
                        "",
                        "",
                        "",
                        100,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        ServiceInstanceStatus.UP,
                        null,
                        LEASE,
                        0);
        registry(node).register(registration, ClientOrigin.UNKNOWN, told::complete);
        assertThat(told.get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Applied.class);
    }

    private void heartbeat(NodeCore at, int from) {
        for (int service = from; service < SERVICES; service++) {
            assertThat(registry(at).renew(key(service), 0, ClientOrigin.UNKNOWN))
                    .as("S%d", service)
                    .isEqualTo(RenewOutcome.RENEWED);
        }
    }

    /// Sends heartbeats until a silent instance with the same lease is evicted on every node.
    private void heartbeatUntilEvicted(InstanceKey silent, NodeCore at, int from) {
        await().atMost(TIMEOUT)
                .pollInterval(HEARTBEAT_INTERVAL)
                .until(
                        () -> {
                            heartbeat(at, from);
                            return nodes.stream()
                                    .allMatch(node -> registry(node).instance(silent).isEmpty());
                        });
    }

    private static Map<String, LeaseView> leases(NodeCore node, InstanceKey key) {
        CompletableFuture<Map<String, LeaseView>> told = new CompletableFuture<>();
        registry(node).leases(key.namespace(), key.service(), told::complete);
        return told.join();
    }

    @Test
    void heartbeatsAtOneNodeRenewLeasesClusterWide() throws Exception {
        NodeCore one = start("one", Map.of());
        assumeThat(one.services().find(PeerRpc.class)).isPresent();
        String own = new AdvertisedPeerAddress("", 0).withDefaultPort("127.0.0.1");
        for (String name : new String[] {"two", "three"}) {
            String token = one.cluster().invite(own).get(60, TimeUnit.SECONDS);
            start(name, Map.of("cluster.join", own, "cluster.token", token));
        }
        NodeCore three = nodes.get(2);
        for (int service = 0; service < SERVICES; service++) {
            register(three, key(service));
        }
        InstanceKey silent = new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, "SILENT", "1");
        register(three, silent);
        heartbeatUntilEvicted(silent, three, 0);
        for (NodeCore node : nodes) {
            assertThat(leases(node, key(5))).containsOnlyKeys("1");
        }
        // The first instance stops sending heartbeats.
        heartbeatUntilEvicted(key(0), three, 1);
        nodes.remove(one);
        one.close();
        register(three, silent);
        heartbeatUntilEvicted(silent, three, 1);
        assertThat(registry(nodes.getFirst()).namespaces()).containsExactly("default");
        assertThat(registry(nodes.getFirst()).view("default").services()).hasSize(SERVICES - 1);
    }
}
