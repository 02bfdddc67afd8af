package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Maps consumer group names or transactional ids to the partitions of an internal topic, and so to
/// raft groups and coordinator nodes, as Kafka does. The topic is created on first use. The
/// coordinator's state is stored in state machines, not in the topic.
///
/// @param partitions must never change, because a name is hashed to a partition
record CoordinatorPartitions(TopicStore topicStore, String topic, int partitions) {

    private static final int NONE = -1;

    /// Creates the topic if it does not exist yet.
    ///
    /// @return whether it exists now
    CompletableFuture<Boolean> ensureTopic() {
        if (topicStore.topics().topic(topic) != null) {
            return CompletableFuture.completedFuture(true);
        }
        return topicStore
                .change(
                        new TopicChange.Create(
                                topic,
                                partitions,
                                Map.of(TopicSetting.CLEANUP_POLICY.key(), "compact")))
                .thenApply(
                        outcome -> outcome.isApplied() || topicStore.topics().topic(topic) != null);
    }

    /// The raft group of a partition, or -1.
    int raftGroupOf(TopicsView topics, int partition) {
        TopicView view = topics.topic(topic);
        return view == null ? NONE : view.raftGroups().get(partition);
    }

    /// The node that leads a partition, or -1.
    int leaderOf(int partition) {
        TopicView view = topicStore.topics().topic(topic);
        TopicStore.Leadership leadership =
                view == null ? null : topicStore.leadership(view, partition);
        return leadership == null ? NONE : leadership.node();
    }

    /// The mapping must never change.
    int partitionOf(String name) {
        return Math.floorMod(name.hashCode(), partitions);
    }
}
