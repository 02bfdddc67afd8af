package io.mainstay.server.node;

import static io.mainstay.server.node.KeyspaceClient.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.HealthChecks;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.service.KeyspaceInternals;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The life of the keyspace's raft group on three nodes.
@LongTest
class KeyspaceClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int GROUP = GroupKind.KEYSPACE.id(1);

    @TempDir Path directory;

    static List<String> findings(NodeCore node, String code) {
        return node.services().get(HealthChecks.class).all().stream()
                .filter(check -> check.code().equals(code))
                .findFirst()
                .orElseThrow()
                .subjects()
                .get();
    }

    private static void startThree(InProcessCluster cluster, Consumer<NodeCore> whileAlone)
            throws Exception {
        NodeCore one = cluster.start("one");
        whileAlone.accept(one);
        cluster.join("two", one);
        cluster.join("three", one);
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                cluster.all().values().stream()
                                        .flatMap(node -> node.groups().hosted().stream())
                                        .allMatch(
                                                group ->
                                                        group.info().kind().isNodeLocal()
                                                                || group.status().voters().size()
                                                                        == 3));
    }

    @Test
    void groupStartsWithAllVotersWhileOneIsDown() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            startThree(cluster, _ -> {});
            NodeCore two = cluster.all().get("two");
            assertThat(two.services().get(KeyspaceService.class).stats().join().databases())
                    .isEmpty();
            assertThat(call(two, "PING")).isEqualTo("PONG");
            assertThat(two.groups().find(GROUP)).isNull();

            cluster.all().get("one").close();
            await().atMost(TIMEOUT).until(() -> "OK".equals(call(two, "SET k v")));
            assertThat(two.groups().group(GROUP).status().voters()).containsExactly(1, 2, 3);

            NodeCore one = cluster.restart("one", Map.of());
            two.close();
            await().atMost(TIMEOUT).until(() -> "v".equals(call(one, "SET k w NX GET")));
        }
    }

    @Test
    void divergedFollowerAndLeaderAreRepaired() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            startThree(cluster, one -> call(one, "SET k right"));
            for (RaftGroup.Role role : List.of(RaftGroup.Role.LEADER, RaftGroup.Role.FOLLOWER)) {
                NodeCore victim =
                        await().atMost(TIMEOUT)
                                .until(
                                        () ->
                                                cluster.all().values().stream()
                                                        .filter(
                                                                node ->
                                                                        node.groups()
                                                                                                .group(
                                                                                                        GROUP)
                                                                                                .status()
                                                                                                .role()
                                                                                        == role
                                                                                && divergences(node)
                                                                                        .isEmpty())
                                                        .findFirst(),
                                        Optional::isPresent)
                                .orElseThrow();
                KeyspaceInternals.corrupt(
                        victim.services().get(KeyspaceService.class), "SET k wrong");
                call(victim, "INCR writes");

                await().atMost(TIMEOUT).until(() -> !divergences(victim).isEmpty());
                assertThat(call(victim, "GET k")).isNotEqualTo("wrong");
                await().atMost(TIMEOUT).until(() -> "right".equals(call(victim, "GET k")));
            }
            assertThat(cluster.all().values())
                    .filteredOn(node -> divergences(node).isEmpty())
                    .hasSize(1);
        }
    }

    private static List<String> divergences(NodeCore node) {
        return findings(node, "redis-replica-diverged");
    }
}
