package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/// A starting node whose raft groups are in service learns that it was removed, while a domain
/// still waits for the other nodes.
@Timeout(300)
@LongTest
class RemovedWhileStartingTest {

    @TempDir Path directory;

    /// Removes its own node, and then waits for something that never happens.
    private record Waiting(NodeCore other) implements Domain {

        @Override
        public String name() {
            return "waiting";
        }

        @Override
        public List<StateMachine<?, ?>> machines(GroupInfo group) {
            return List.of();
        }

        @Override
        public void start(RaftGroups groups) throws InterruptedException {
            other.cluster().remove(groups.nodeId(), true).join();
            new CountDownLatch(1).await();
        }

        @Override
        public void afterRestore() {}

        @Override
        public void close() {}
    }

    @Test
    void startupFailsWithTheRemovalReason() throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(directory, Map.of())) {
            NodeCore one = nodes.start("one");
            nodes.join("two", one);
            NodeCore three = nodes.join("three", one);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> one.groups().meta().status().voters().size() == 3);
            three.close();

            ServerModules house = ServerModules.MAINSTAY.with(context -> new Waiting(one));
            assertThatThrownBy(() -> nodes.restart("three", house))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("was removed from its cluster");
            assertThat(Thread.interrupted()).isFalse();
        }
    }
}
