package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One node grows into a cluster of three while it serves, and any of them may fail. The nodes have
/// no heads, which are tested separately.
@Timeout(600)
class ThreeNodesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private InProcessCluster nodes;

    @BeforeEach
    void open() {
        nodes = new InProcessCluster(directory, Map.of());
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static ServiceRegistry registry(NodeCore node) {
        return node.services().get(ServiceRegistry.class);
    }

    private static void register(NodeCore node, String service) throws Exception {
        CompletableFuture<Result<Long>> told = new CompletableFuture<>();
        registry(node).register(registration(service), ClientOrigin.UNKNOWN, told::complete);
        assertThat(told.get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Applied.class);
        assertThat(registry(node).view("default").service(service)).isNotNull();
    }

    private static InstanceRegistration registration(String service) {
        return new InstanceRegistration(
                new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, service, "1"),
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
                new LeaseTerms(60_000, 600_000),
                0);
    }

    private static boolean hasService(NodeCore node, String service) {
        return registry(node).view("default").service(service) != null;
    }

    private static boolean allVote(NodeCore node) {
        return node.groups().hosted().stream()
                .filter(group -> !group.info().kind().isNodeLocal())
                .filter(group -> group.info().kind() != GroupKind.DATA)
                .map(RaftGroup::status)
                .allMatch(group -> group.voters().size() == 3);
    }

    @Test
    void twoNodesJoinAndAnyNodeCanFail() throws Exception {
        NodeCore one = nodes.start("one");
        register(one, "before");
        for (String name : new String[] {"two", "three"}) {
            NodeCore next = nodes.join(name, one);
            assertThat(hasService(next, "before")).isTrue();
            register(next, "at-" + name);
        }
        await().atMost(TIMEOUT)
                .until(() -> hasService(one, "at-two") && hasService(one, "at-three"));
        await().atMost(TIMEOUT)
                .until(() -> nodes.all().values().stream().allMatch(ThreeNodesTest::allVote));
        one.close();
        register(nodes.all().get("two"), "without-one");
        await().atMost(TIMEOUT).until(() -> hasService(nodes.all().get("three"), "without-one"));
        NodeCore again = nodes.start("one");
        assertThat(hasService(again, "without-one")).isTrue();
        register(again, "after");
        await().atMost(TIMEOUT).until(() -> hasService(nodes.all().get("two"), "after"));
        await().atMost(TIMEOUT)
                .until(() -> isSpread(GroupKind.DATA) && isSpread(GroupKind.SERVICES));
        assertThat(isOnTime()).isTrue();
    }

    /// Also checks groups that are still empty, because their leader timestamps new entries.
    private boolean isOnTime() {
        long now = System.currentTimeMillis();
        return nodes.all().values().stream()
                .flatMap(node -> node.groups().hosted().stream())
                .allMatch(group -> Math.abs(group.timeMs() - now) < Duration.ofHours(1).toMillis());
    }

    /// Whether the nodes' leader counts differ by at most one.
    private boolean isSpread(GroupKind kind) {
        LongSummaryStatistics led =
                nodes.all().values().stream()
                        .mapToLong(
                                node ->
                                        node.groups().hosted(kind).stream()
                                                .filter(
                                                        group ->
                                                                group.status().role()
                                                                        == RaftGroup.Role.LEADER)
                                                .count())
                        .summaryStatistics();
        return led.getMax() - led.getMin() <= 1;
    }
}
