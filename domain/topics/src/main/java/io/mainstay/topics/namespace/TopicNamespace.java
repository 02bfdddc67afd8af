package io.mainstay.topics.namespace;

import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.ConsumerLag;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

import java.util.List;

/// The services of one namespace. They take and return plain names, and fail for a
/// [reserved][QualifiedName#isReserved] group name or transactional id. Thread-safe.
public record TopicNamespace(
        String name,
        TopicStore store,
        AclStore acls,
        ProducerTransactions transactions,
        ConsumerGroupCoordinator groups,
        ConsumerLag lag,
        GroupSettingStore groupSettings,
        ShareGroupDelivery shares,
        GroupQuota groupQuota,
        GroupOwnership groupOwnership,
        FeatureGate features) {

    public ConsumerGroupAdmin groupAdmin() {
        return groups.admin();
    }

    /// Returns whether every coordinator can decode a reset with an offset for each partition.
    public boolean canResetPerPartition() {
        return features.isEnabled(Feature.PARTITION_OFFSET_RESET);
    }

    public ConditionalOffsets conditionalOffsets() {
        return groups.conditionalOffsets();
    }

    public GroupOffsetStore groupOffsets() {
        return groups.offsetStore();
    }

    /// Returns the topics that clients have created, which count towards the quotas.
    public List<TopicView> clientTopics() {
        return store.topics().all().stream()
                .filter(topic -> !TopicQuota.isInternal(topic.name()))
                .toList();
    }

    /// Returns whether only the coordinators write to a topic.
    public static boolean isInternal(String topic) {
        return TopicQuota.isInternal(topic);
    }
}
