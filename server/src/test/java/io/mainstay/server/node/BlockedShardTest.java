package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

@Timeout(120)
class BlockedShardTest {
    @Test
    void aQueueDeclarationWaitsForItsShardAndCoordinationDoesNot(@TempDir Path directory)
            throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        try (InProcessCluster cluster =
                new InProcessCluster(directory, Map.of("threads.data-shards", "1"))) {
            NodeCore core = cluster.start("a");
            Topology topology = core.services().get(Messaging.class).topology();
            CompletableFuture<Result<TopologyUpdate>> declared;
            CompletableFuture<Void> latest;
            try {
                CompletableFuture<Void> blocked = new CompletableFuture<>();
                core.groups()
                        .group(GroupKind.DATA.id(1))
                        .execute(
                                () -> {
                                    blocked.complete(null);
                                    unblock.join();
                                },
                                () -> {});
                blocked.get();
                RaftGroup meta = core.groups().meta();
                long before = meta.status().appliedOffset();
                declared =
                        topology.change(
                                new TopologyChange.DeclareQueue(
                                        "/", "orders", true, false, "", FieldTable.EMPTY));
                while (meta.status().appliedOffset() == before) {
                    assertThat(Thread.interrupted()).as("timed out").isFalse();
                    LockSupport.parkNanos(1_000_000);
                }
                latest = topology.awaitLatest();

                CompletableFuture<WriteOutcome> created = new CompletableFuture<>();
                Objects.requireNonNull(core.services().get(CoordinationTrees.class).tree(1))
                        .write(
                                0,
                                0,
                                List.of(),
                                List.of(
                                        new ZnodeChange.Create(
                                                "/a",
                                                new byte[0],
                                                ZnodeAcl.OPEN.entries(),
                                                CreateMode.PERSISTENT,
                                                0)),
                                created::complete);
                assertThat(created.get().results())
                        .singleElement()
                        .isInstanceOf(ZnodeChangeResult.Created.class);
                assertThat(declared).isNotDone();
            } finally {
                unblock.complete(null);
            }
            latest.get();
            assertThat(declared.get()).isInstanceOf(Result.Applied.class);
            assertThat(Objects.requireNonNull(topology.view().vhost("/")).queue("orders"))
                    .isNotNull();
        }
    }
}
