package io.mainstay.head.http.topics;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

/// A partition of a topic. Its offsets and size are null if it is not available on this node.
record PartitionJson(
        int partition,
        int raftGroup,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long start,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long end,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long bytes) {

    static PartitionJson of(TopicView topic, int partition, @Nullable PartitionOffsets offsets) {

        return new PartitionJson(
                partition,
                topic.raftGroups().get(partition),
                offsets == null ? null : offsets.start(),
                offsets == null ? null : offsets.end(),
                offsets == null ? null : offsets.bytes());
    }
}
