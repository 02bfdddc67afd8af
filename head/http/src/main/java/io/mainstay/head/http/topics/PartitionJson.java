package io.mainstay.head.http.topics;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A partition of a topic. Its offsets and size are null if it is unavailable.
///
/// @param leader a node id, or -1
record PartitionJson(
        int partition,
        int raftGroup,
        int leader,
        List<Integer> replicas,
        List<Integer> inSyncReplicas,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long start,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long end,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long bytes) {

    static PartitionJson of(
            TopicStore logs, TopicView topic, int partition, @Nullable PartitionOffsets offsets) {
        TopicStore.Leadership leadership = logs.leadership(topic, partition);

        return new PartitionJson(
                partition,
                topic.raftGroups().get(partition),
                leadership == null ? -1 : leadership.node(),
                logs.replication().replicas(topic, partition),
                logs.replication().inSyncReplicas(topic, partition),
                offsets == null ? null : offsets.start(),
                offsets == null ? null : offsets.end(),
                offsets == null ? null : offsets.bytes());
    }
}
