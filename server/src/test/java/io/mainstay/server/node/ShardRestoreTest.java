package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.BackupShare;
import io.mainstay.server.backup.NodeBackupWriter;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.SettingsCatalog;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Restores and recovers a node that has registry and keys groups.
@LongTest
class ShardRestoreTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int SHARDS = 3;

    @TempDir Path directory;
    private final Map<Integer, Long> logEnds = new HashMap<>();
    private byte[] withoutShards;
    private byte[] backup;

    private static DataGroups intent(NodeCore node) {
        return node.services().get(DataGroupsMachine.class).view();
    }

    private NodeConfig config(String name) throws Exception {
        return ConfigLoader.load(
                SettingsCatalog.mainstay(),
                null,
                Map.of("data.dir", directory.resolve(name).toString(), "peer.port", "0"),
                Map.of());
    }

    @BeforeEach
    void backUpShards() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore node = cluster.start("original");
            var writer =
                    new NodeBackupWriter(
                            directory.resolve("original"),
                            "original",
                            "0",
                            node.groups(),
                            node.journal(),
                            node.platform(),
                            node.services());
            withoutShards = write(writer);
            for (NodeRole role : List.of(NodeRole.SERVICES, NodeRole.KEYS)) {
                NodePool pool = NodePool.shared(role);
                node.services().get(PlacementService.class).requestShards(pool, SHARDS);
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> intent(node).shards(pool).size() == SHARDS);
            }
            node.groups()
                    .hostedPlaced()
                    .forEach(group -> logEnds.put(group.id(), group.status().endOffset()));
            backup = write(writer);
        }
    }

    private static byte[] write(NodeBackupWriter writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CompletableFuture<IOException> failure = new CompletableFuture<>();
        writer.write(bytes, false, failure::complete);
        assertThat(failure.join()).isNull();
        return bytes.toByteArray();
    }

    private BackupShare share(int number, int count) throws IOException {
        return BackupShare.scan(new ByteArrayInputStream(backup), "backup", number, count);
    }

    private void restore(BackupShare share, byte[] content) throws Exception {
        NodeConfig config = config("n" + share.part().number());
        BackupRestorer.restorePart(
                config.dataDir(), new ByteArrayInputStream(content), "backup", share);
        PartVerifier.verify(config);
    }

    @Test
    void shardsAreSpreadOverThePartsAndReplicatedAgain() throws Exception {
        for (int number = 1; number <= SHARDS; number++) {
            BackupShare share = share(number, SHARDS);
            assertThat(share.placedGroups())
                    .map(GroupKind::of)
                    .containsOnlyOnce(GroupKind.REGISTRY, GroupKind.KEYS);
            restore(share, backup);
        }
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore first = cluster.start("n1");
            NodeCore third = cluster.join("n3", first);
            assertThat(third.groups().hostedPlaced())
                    .allMatch(group -> group.status().endOffset() > logEnds.get(group.id()))
                    .map(RaftGroup::id)
                    .isEqualTo(share(3, SHARDS).placedGroups());

            cluster.join("n2", first);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            () ->
                                    intent(first).isSettled()
                                            && logEnds.keySet().stream()
                                                    .allMatch(
                                                            id ->
                                                                    intent(first).hostsOf(id).size()
                                                                            == 3));
        }
    }

    @Test
    void partWithoutGroupsJoins() throws Exception {
        restore(share(1, 20), backup);
        restore(share(20, 20), backup);
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore last = cluster.join("n20", cluster.start("n1"));

            assertThat(last.groups().nodeId()).isEqualTo(20);
            assertThat(last.groups().hostedPlaced()).isEmpty();
        }
    }

    @Test
    void backupThatChangesBetweenThePassesLeavesAnUnfinishedRestore() throws Exception {
        Path marker = directory.resolve("n2").resolve(BackupRestorer.UNFINISHED_MARKER);
        assertThatThrownBy(() -> restore(share(2, 2), withoutShards))
                .isInstanceOf(IOException.class);
        assertThat(marker).exists();

        restore(share(2, 2), backup);
        assertThat(marker).doesNotExist();
    }

    @Test
    void recoveryBootstrapsLostShards() throws Exception {
        Disk disk = RealPlatform.at(directory.resolve("original")).disk();
        NodeIdentity.read(disk).hosting(8, GroupKind.DATA.ids(8)).write(disk);

        ClusterRecovery.run(config("original"));

        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            assertThat(cluster.start("original").groups().hostedPlaced())
                    .hasSize(logEnds.size())
                    .allMatch(group -> group.status().role() == RaftGroup.Role.LEADER);
        }
    }
}
