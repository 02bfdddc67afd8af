package io.mainstay.head.kafka;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Which partitions a member of a share group reads over one connection: it names them once, and then what changes. Each request has the next number, from 1 on. Event loop only.
final class ShareSession {

    static final int INITIAL_EPOCH = 0;
    static final int FINAL_EPOCH = -1;

    private final Set<Partition> partitions = new LinkedHashSet<>();
    private int nextEpoch = 1;

    record Key(String group, String member) {}

    record Partition(Uuid topic, int partition) {}

    /// @return false if it is not the next one
    boolean acceptEpoch(int epoch) {
        if (epoch != nextEpoch) {
            return false;
        }
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return true;
    }

    void update(ShareFetchRequestData request) {
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                partitions.add(new Partition(topic.topicId(), partition.partitionIndex()));
            }
        }
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(partition -> partitions.remove(new Partition(topic.topicId(), partition)));
        }
    }

    /// The first one comes last the next time, so that each has its turn.
    List<Partition> rotate() {
        List<Partition> all = List.copyOf(partitions);
        if (all.size() > 1) {
            partitions.remove(all.getFirst());
            partitions.add(all.getFirst());
        }
        return all;
    }
}
