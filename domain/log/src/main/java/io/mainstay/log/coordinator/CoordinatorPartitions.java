package io.mainstay.log.coordinator;

import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.TopicChange;
import io.mainstay.log.api.TopicChangeOutcome;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Where coordinators keep things that have names: spread over partitions, whose raft groups are those of a topic that Kafka has for the same. The topic is
/// made with the first name; it has no records itself.
///
/// @param partitions for ever: a name says in which of them it is
record CoordinatorPartitions(TopicStore topicStore, String topic, int partitions) {

    private static final int NONE = -1;

    /// Makes the topic if there is none yet.
    ///
    /// @return whether there is one now
    CompletableFuture<Boolean> ensureTopic() {
        if (topicStore.topics().topic(topic) != null) {
            return CompletableFuture.completedFuture(true);
        }
        return topicStore.change(
                        new TopicChange.Create(
                                topic,
                                partitions,
                                Map.of(TopicSetting.CLEANUP_POLICY.key(), "compact")))
                .thenApply(
                        outcome ->
                                outcome instanceof TopicChangeOutcome.Done
                                        || topicStore.topics().topic(topic) != null);
    }

    /// The raft group of a partition, or -1.
    int raftGroupOf(TopicsView topics, int partition) {
        TopicView view = topics.topic(topic);
        return view == null ? NONE : view.raftGroups().get(partition);
    }

    /// The node that leads a partition, or -1.
    int leaderOf(int partition) {
        TopicView view = topicStore.topics().topic(topic);
        TopicStore.Leadership leadership = view == null ? null : topicStore.leadership(view, partition);
        return leadership == null ? NONE : leadership.node();
    }

    /// The leaders of all partitions, with -1 if one has none; empty before the topic exists.
    Set<Integer> leaders() {
        return topicStore.topics().topic(topic) == null
                ? Set.of()
                : IntStream.range(0, partitions)
                        .mapToObj(this::leaderOf)
                        .collect(Collectors.toSet());
    }

    /// Stable for ever.
    int partitionOf(String name) {
        return Math.floorMod(name.hashCode(), partitions);
    }
}
