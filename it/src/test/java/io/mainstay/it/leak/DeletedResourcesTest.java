package io.mainstay.it.leak;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Creates, uses and deletes [every kind of resource][ResourceKind] on three nodes, in `default` and in
/// namespaces that are deleted too. Objects, threads and metric series must return to their counts.
class DeletedResourcesTest {

    private static final int ROUNDS = 24;
    private static final int CLIENT_THREADS = 6;

    /// Some leases and idle caches last for a minute.
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(4);

    /// Parts of the names of the classes whose objects may outlive a resource, each with its bound.
    private static final List<String> BOUNDED =
            List.of(
                    // Raft groups, whose logs stay until their segments are cleaned.
                    "kernel.group.",
                    "platform.real.",
                    // documents.history-bytes and kv.history-bytes.
                    "configuration.api.",
                    "configuration.view.",
                    "PersistentMap$",
                    "kv.api.KvE",
                    // transactions.keep-ms.
                    "GlobalTransaction",
                    "CallHistoryBuffer",
                    // Caches that shrink when their memory pool is full.
                    "consul.http.",
                    "nacos.naming.",
                    "registry.api.ServiceName",
                    // Entries that expire after 15 minutes or an hour.
                    "head.base.traffic.",
                    "CounterRateTracker",
                    "ProposalDeduplicator",
                    "LostServiceTracker",
                    // Rings of recent events and of slow Redis commands.
                    "HistoryEvent",
                    "SlowLog",
                    "keyspace.api.Reply",
                    // Tables that are pruned when they have doubled.
                    "SessionExpiryClock",
                    "ExchangeCounters",
                    // The sessions that each raft group opens once for its dead letters.
                    "RemoteQueueSession$$Lambda");

    private static final List<String> OTHER_DELETE_ROUTES =
            List.of(
                    "namespaces/{namespace}",
                    "session",
                    "cluster/nodes/{node}",
                    "cluster/nodes/{node}/drained",
                    "cluster/nodes/{node}/replaced");

    @Test
    void everyDeleteRouteHasAKind() throws Exception {
        List<String> routes = new ArrayList<>();
        try (InputStream api =
                getClass().getResourceAsStream("/io/mainstay/head/http/openapi.yaml")) {
            Matcher line =
                    Pattern.compile("(?m)^  /api/v1/(\\S+):$|^    delete:")
                            .matcher(new String(api.readAllBytes(), UTF_8));
            for (String path = ""; line.find(); ) {
                if (line.group(1) == null) {
                    routes.add(path);
                } else {
                    path = line.group(1);
                }
            }
        }
        routes.removeAll(OTHER_DELETE_ROUTES);

        assertThat(Arrays.stream(ResourceKind.values()).flatMap(kind -> kind.deleteRoutes.stream()))
                .containsExactlyInAnyOrderElementsOf(routes);
    }

    @LongTest
    @Test
    void heapThreadsAndMetricsReturn(@TempDir Path home) throws Exception {
        Map<String, Integer> ports =
                Map.of(
                        "gateway",
                        ReservedPorts.reserve(),
                        "spring-config",
                        ReservedPorts.reserve());
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(
                        home,
                        0,
                        "consul.enabled=true",
                        "consul.port=0",
                        "etcd.enabled=true",
                        "etcd.port=0",
                        "registry.delta-window-ms=10000",
                        "registry.cache-idle-ms=12000",
                        "coordination.container-sweep-ms=1000")) {
            cluster.join(
                    "spring-config.enabled=true",
                    "spring-config.port=" + ports.get("spring-config"),
                    "gateway.port=" + ports.get("gateway"));
            cluster.join("gateway.port=" + ReservedPorts.reserve());
            cluster.join("gateway.port=" + ReservedPorts.reserve());
            cluster.awaitBalanced();
            Tenant root = new Tenant(cluster.node(1), ports, Tenant.ROOT, "default");
            root.admin(
                    "PUT users/root",
                    "{'role':'ADMIN','password':'%s'}".formatted(Tenant.PASSWORD));
            // Creates the objects that each raft group and thread has only after its first use.
            runRounds(root, "warm");
            NodeFootprint before = NodeFootprint.of(cluster.nodes());

            runRounds(root, "gone");

            long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
            Map<String, Long> leaks;
            do {
                leaks = leaks(before, NodeFootprint.of(cluster.nodes()));
            } while (!leaks.isEmpty() && System.nanoTime() < deadline);
            assertThat(leaks).isEmpty();

            // A name whose services have stopped can be used again.
            runInNewNamespace(root, "teamgone0");
        }
    }

    /// Ignores the classes of the JDK and of libraries, which also grow with compiled code and with elections.
    private static Map<String, Long> leaks(NodeFootprint before, NodeFootprint after) {
        Map<String, Long> leaks =
                new TreeMap<>(NodeFootprint.growth(before.objects(), after.objects(), ROUNDS));
        leaks.keySet()
                .removeIf(
                        name ->
                                !name.startsWith("io.mainstay.")
                                        || BOUNDED.stream().anyMatch(name::contains));
        leaks.putAll(NodeFootprint.growth(before.threads(), after.threads(), ROUNDS / 2));
        leaks.putAll(NodeFootprint.growth(before.series(), after.series(), ROUNDS / 2));
        return leaks;
    }

    private static void runRounds(Tenant root, String prefix) throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            String name = prefix + i;
            tasks.add(() -> runAllKinds(root, name));
            tasks.add(() -> runInNewNamespace(root, "team" + name));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENT_THREADS)) {
            for (Future<Void> task : threads.invokeAll(tasks)) {
                task.get();
            }
        }
    }

    private static Void runAllKinds(Tenant tenant, String prefix) throws Exception {
        for (ResourceKind kind : ResourceKind.values()) {
            kind.lifecycle.run(
                    tenant, prefix + "-" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        return null;
    }

    private static Void runInNewNamespace(Tenant root, String team) throws Exception {
        root.admin("PUT namespaces/" + team, "{'quotas':{'disk-bytes':100000000}}");
        root.admin(
                "PUT users/" + team,
                "{'role':'ADMIN','home':'%s','password':'%s'}".formatted(team, Tenant.PASSWORD));
        root.admin("PUT messaging/vhosts/" + team, "{}");
        runAllKinds(root.as(team, team), "in" + team);
        root.admin("DELETE messaging/vhosts/" + team, "");
        root.admin("DELETE users/" + team, "");
        root.admin("DELETE namespaces/" + team, "");
        return null;
    }
}
