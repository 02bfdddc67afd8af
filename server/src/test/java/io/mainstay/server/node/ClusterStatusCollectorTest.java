package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

class ClusterStatusCollectorTest {

    @TempDir Path directory;

    /// Delays the node's report until the caller has added its continuation.
    private final Semaphore mayReport = new Semaphore(0);

    @Test
    void workOnASnapshotDoesNotBlockCallsBetweenNodes() throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(directory, Map.of())) {
            NodeCore node = nodes.start("one");
            ClusterStatusCollector collector =
                    new ClusterStatusCollector(
                            node.cluster(),
                            node.groups(),
                            node.platform(),
                            "one",
                            this::capacity,
                            Map::of,
                            Map::of);
            List<Supplier<CompletableFuture<ClusterStatusSnapshot>>> requests =
                    List.of(collector::collectOnce, collector::collect);
            for (var request : requests) {
                mayReport.drainPermits();
                CompletableFuture<ClusterStatusSnapshot> nested =
                        request.get()
                                .thenApply(
                                        _ ->
                                                collector
                                                        .collectOnce()
                                                        .orTimeout(1, TimeUnit.MINUTES)
                                                        .join());
                mayReport.release(1_000);
                assertThat(nested.join().names()).containsValue("one");
            }
        }
    }

    private NodeCapacity capacity() {
        mayReport.acquireUninterruptibly();
        return NodeCapacity.UNKNOWN;
    }
}
