package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/// A topic is listed before its partitions exist in their raft groups.
@Timeout(600)
@LongTest
class NewTopicOffsetsTest {

    @Test
    void aTopicHasOffsetsAsSoonAsItIsListed(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            TopicStore store =
                    cluster.start("one")
                            .services()
                            .get(TopicNamespaces.class)
                            .in(NamespaceName.DEFAULT)
                            .store();
            for (int i = 0; i < 30; i++) {
                String name = "orders-" + i;
                var creation = store.change(new TopicChange.Create(name, 8, Map.of()));
                while (store.topics().topic(name) == null && !creation.isDone()) {
                    Thread.yield();
                }
                TopicView topic = Objects.requireNonNull(store.topics().topic(name));

                assertThat(store.currentOffsets(topic.partitionIds()).get())
                        .containsOnlyKeys(topic.partitionIds());
                assertThat(creation.get()).isInstanceOf(Result.Applied.class);
            }
        }
    }
}
