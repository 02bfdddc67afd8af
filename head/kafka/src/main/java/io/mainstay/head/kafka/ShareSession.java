package io.mainstay.head.kafka;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The partitions that a share group member reads over one connection. The member lists them once,
/// and afterwards sends only changes. Each request carries the next epoch, starting at 1. Confined
/// to the event loop.
final class ShareSession {

    static final int INITIAL_EPOCH = 0;
    static final int FINAL_EPOCH = -1;

    private final Set<Partition> partitions = new LinkedHashSet<>();
    private int nextEpoch = 1;

    record Key(String group, String member) {}

    record Partition(Uuid topic, int partition) {}

    /// Advances the epoch. Returns `false` if `epoch` is not the expected one.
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
                    .forEach(
                            partition ->
                                    partitions.remove(new Partition(topic.topicId(), partition)));
        }
    }

    /// Returns the partitions and moves the first to the end, so that they are served round-robin.
    List<Partition> rotate() {
        List<Partition> all = List.copyOf(partitions);
        if (all.size() > 1) {
            partitions.remove(all.getFirst());
            partitions.add(all.getFirst());
        }
        return all;
    }
}
