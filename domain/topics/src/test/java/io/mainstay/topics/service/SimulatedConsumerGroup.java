package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.kernel.group.SimHost;

import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.requests.OffsetCommitRequest;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A consumer group whose committed offsets only grow, and a reader that checks them.
final class SimulatedConsumerGroup {

    final String name;
    private final SimulatedCluster cluster;
    private final Set<Long> allowed = new HashSet<>(Set.of(-1L));
    private long acknowledged = -1;
    private long next;
    private boolean checkedAfterHealing;
    int commits;
    int fetches;

    SimulatedConsumerGroup(String name, SimulatedCluster cluster) {
        this.name = name;
        this.cluster = cluster;
    }

    long nextOffset() {
        return ++next;
    }

    /// From now on a fetch may return this offset.
    void allow(long offset) {
        allowed.add(offset);
    }

    /// From now on no fetch may return a lower offset.
    void onAcknowledged(long offset) {
        acknowledged = Math.max(acknowledged, offset);
        commits++;
    }

    /// Commits without waiting for responses, as `commitAsync` does.
    void commitUntilHealed() {
        if (cluster.healed) {
            return;
        }
        long offset = nextOffset();
        allow(offset);
        var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic =
                new OffsetCommitRequestTopic()
                        .setName(SimulatedCluster.TOPIC)
                        .setPartitions(List.of(partition));
        var data = new OffsetCommitRequestData().setGroupId(name).setTopics(List.of(topic));
        cluster.send(
                new OffsetCommitRequest(data, (short) 9),
                OffsetCommitResponseData.class,
                response -> {
                    if (response != null
                            && response.topics().getFirst().partitions().getFirst().errorCode()
                                    == 0) {
                        onAcknowledged(offset);
                    }
                });
        cluster.later(cluster.random().nextLong(2 * MS, 20 * MS), this::commitUntilHealed);
    }

    void fetchForever() {
        long floor = acknowledged;
        boolean healed = cluster.healed;
        cluster.fetchOffset(
                name,
                offset -> {
                    if (offset != null) {
                        SimHost.require(
                                offset >= floor,
                                "group %s has offset %d after %d was acknowledged",
                                name,
                                offset,
                                floor);
                        SimHost.require(
                                allowed.contains(offset),
                                "group %s has offset %d, which was never committed",
                                name,
                                offset);
                        checkedAfterHealing = healed && floor == acknowledged;
                        fetches++;
                    }
                });
        cluster.later(cluster.random().nextLong(30 * MS), this::fetchForever);
    }

    boolean isSettled() {
        return checkedAfterHealing;
    }
}
