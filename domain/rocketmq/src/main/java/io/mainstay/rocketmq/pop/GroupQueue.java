package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.topics.api.TopicView;

/// A queue as one consumer group consumes it.
record GroupQueue(TopicView topic, int index, String group) {
    CursorKey key() {
        return new CursorKey(topic.partitionId(index), group);
    }

    int raftGroup() {
        return topic.raftGroups().get(index);
    }
}
