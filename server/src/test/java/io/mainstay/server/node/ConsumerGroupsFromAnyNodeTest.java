package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.ConsumerGroupAdmin.DeleteOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetTarget;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/// Manages a consumer group from a node that does not coordinate it.
@Timeout(600)
class ConsumerGroupsFromAnyNodeTest {

    private static final String GROUP = "billing";

    @Test
    void deletionIsForwardedToTheCoordinator(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore one = cluster.start("one");
            NodeCore two = cluster.join("two", one);
            cluster.join("three", one);

            // Each step is retried as a whole, because the coordinator can move.
            eventually(
                    () -> {
                        createGroup(one);
                        assertThat(admin(nonCoordinator(one, two)).delete(GROUP).get())
                                .isEqualTo(new DeleteOutcome.Deleted());
                    });
            eventually(
                    () -> {
                        assertThat(admin(one).describe(GROUP).get().offsets()).isEmpty();
                        assertThat(admin(nonCoordinator(one, two)).delete(GROUP).get())
                                .isEqualTo(new DeleteOutcome.NotFound());
                    });
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(assertion);
    }

    private static ConsumerGroupAdmin admin(NodeCore node) {
        return node.services().get(ConsumerGroupAdmin.class);
    }

    /// Commits offsets for the group. Any topic will do.
    private static void createGroup(NodeCore node) throws Exception {
        assertThat(node.services().get(ConsumerGroupCoordinator.class).ensureTopic().get())
                .isTrue();
        TopicStore store = node.services().get(TopicStore.class);
        TopicView topic =
                Objects.requireNonNull(store.topics().topic(ConsumerGroupCoordinator.TOPIC));
        assertThat(admin(node).resetOffsets(GROUP, topic, new ResetTarget.Earliest(), false).get())
                .isInstanceOf(ResetOutcome.Done.class);
    }

    private static NodeCore nonCoordinator(NodeCore one, NodeCore two) {
        int coordinator = one.services().get(ConsumerGroupCoordinator.class).coordinator(GROUP);
        return coordinator == one.services().get(TopicStore.class).nodeId() ? two : one;
    }
}
