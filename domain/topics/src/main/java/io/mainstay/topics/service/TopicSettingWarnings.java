package io.mainstay.topics.service;

import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.rules.BatchRules;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a warning for each setting that is accepted but cannot have its full effect.
final class TopicSettingWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(TopicSettingWarnings.class);

    private TopicSettingWarnings() {}

    /// @param topic the topic after it was created or altered
    /// @param replicas the replica count of its partitions; 0 if unknown
    static void log(TopicView topic, int replicas) {
        long minInSync = topic.number(TopicSetting.MIN_INSYNC_REPLICAS);
        if (replicas > 0 && minInSync > replicas) {
            LOG.warn(
                    "Topic '{}': min.insync.replicas is {}, and is capped at the replica count of {}",
                    topic.name(),
                    minInSync,
                    replicas);
        }
        if (topic.number(TopicSetting.MAX_MESSAGE_BYTES) > BatchRules.MAX_BATCH_BYTES) {
            LOG.warn(
                    "Topic '{}': max.message.bytes is {}, and is capped at {}: larger batches are rejected",
                    topic.name(),
                    topic.number(TopicSetting.MAX_MESSAGE_BYTES),
                    BatchRules.MAX_BATCH_BYTES);
        }
        if (topic.setting(TopicSetting.UNCLEAN_LEADER_ELECTION_ENABLE).equals("true")) {
            LOG.warn(
                    "Topic '{}': unclean.leader.election.enable has no effect: partitions need a majority of their replicas",
                    topic.name());
        }
        if (topic.legacy() && !topic.settings().isEmpty()) {
            LOG.warn(
                    "Topic '{}': compression.type, timestamp bounds and min.insync.replicas take effect when one of its settings is altered",
                    topic.name());
        }
    }

    /// @param requested 0 for the default
    static void logFactor(TopicView topic, int requested, int factor) {
        if (requested != 0 && requested != factor) {
            LOG.warn(
                    "Topic '{}' has replication factor {} instead of the requested {}: the factor is 1, 3 or 5, and at least the cluster's minimum",
                    topic.name(),
                    factor,
                    requested);
        }
    }
}
