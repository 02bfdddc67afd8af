package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetTarget;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Manages a consumer group from a node that does not coordinate it.
@Timeout(600)
@LongTest
class ConsumerGroupsFromAnyNodeTest {

    private static final String GROUP = "billing";
    private static final String TEAM = "team-a";

    @Test
    void deletionIsForwardedToTheCoordinator(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore one = cluster.start("one");
            NodeCore two = cluster.join("two", one);
            cluster.join("three", one);
            eventually(
                    () -> {
                        one.services()
                                .get(AccessControl.class)
                                .putNamespace(TEAM, Map.of(), _ -> {});
                        assertThat(one.services().get(AccessControl.class).hasNamespace(TEAM))
                                .isTrue();
                    });
            for (String name : List.of(NamespaceName.DEFAULT, TEAM)) {
                deleteFromAnotherNode(namespace(one, name), namespace(two, name));
            }
        }
    }

    private static void deleteFromAnotherNode(TopicNamespace one, TopicNamespace two) {
        // Each step is retried as a whole, because the coordinator can move.
        eventually(
                () -> {
                    createGroup(one);
                    assertThat(admin(nonCoordinator(one, two)).list().get())
                            .extracting(ConsumerGroupAdmin.Group::name)
                            .containsExactly(GROUP);
                    assertThat(admin(nonCoordinator(one, two)).describe(GROUP).get().offsets())
                            .hasSize(ConsumerGroupCoordinator.partitionsIn(one.name()));
                    assertThat(admin(nonCoordinator(one, two)).delete(GROUP).get())
                            .isEqualTo(Result.DONE);
                });
        eventually(
                () -> {
                    assertThat(admin(one).describe(GROUP).get().offsets()).isEmpty();
                    assertThat(admin(nonCoordinator(one, two)).delete(GROUP).get())
                            .matches(result -> result.isRejectedAs(Result.Kind.NOT_FOUND));
                });
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(assertion);
    }

    private static ConsumerGroupAdmin admin(TopicNamespace node) {
        return node.groups().admin();
    }

    private static TopicNamespace namespace(NodeCore node, String name) {
        return node.services().get(TopicNamespaces.class).in(name);
    }

    /// Commits offsets for the group. Any topic will do.
    private static void createGroup(TopicNamespace node) throws Exception {
        assertThat(node.groups().ensureTopic().get()).isTrue();
        TopicStore store = node.store();
        TopicView topic =
                Objects.requireNonNull(store.topics().topic(ConsumerGroupCoordinator.TOPIC));
        assertThat(admin(node).resetOffsets(GROUP, topic, new ResetTarget.Earliest(), false).get())
                .isInstanceOf(ResetOutcome.Done.class);
    }

    private static TopicNamespace nonCoordinator(TopicNamespace one, TopicNamespace two) {
        int coordinator = one.groups().coordinator(GROUP);
        return coordinator == one.store().nodeId() ? two : one;
    }
}
