package io.mainstay.rocketmq.api;

import io.mainstay.topics.api.TopicCopy;

import org.jspecify.annotations.Nullable;

/// Validates RocketMQ's names of topics and groups, and maps topic names to stored ones. Group names are stored unchanged.
///
/// RocketMQ allows `%` and `|` but no dot, and stored names allow the reverse. So `%` is stored as `.`, and `|` as `.-.`.
public final class RocketMqNames {
    public static final String CLUSTER = "DefaultCluster";
    public static final String BROKER = "mainstay";
    public static final String RETRY_PREFIX = "%RETRY%";
    public static final String DEAD_LETTER_PREFIX = "%DLQ%";
    public static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    private static final int MAX_TOPIC_LENGTH = 249;

    private RocketMqNames() {}

    /// @throws BrokerException if the name is invalid
    public static String storedTopic(String topic) {
        checkName(
                BrokerException.Reason.INVALID_TOPIC,
                "The specified topic",
                topic,
                MAX_TOPIC_LENGTH);
        String stored = TopicCopy.storedName(topic);
        if (!clientTopic(stored).equals(topic)) {
            throw BrokerException.invalid(
                    "Invalid topic name '" + topic + "': '%-%' and '%-|' are reserved");
        }
        return stored;
    }

    public static String clientTopic(String stored) {
        return TopicCopy.rocketMqName(stored);
    }

    /// @throws BrokerException if the name is invalid
    public static void checkGroup(String group) {
        checkName(
                BrokerException.Reason.INVALID_GROUP,
                "the specified group",
                group,
                MAX_TOPIC_LENGTH - RETRY_PREFIX.length());
    }

    /// Returns the group that a retry or dead letter topic belongs to; `null` for other topics.
    public static @Nullable String groupOf(String topic) {
        if (topic.startsWith(RETRY_PREFIX)) {
            return topic.substring(RETRY_PREFIX.length());
        }
        return topic.startsWith(DEAD_LETTER_PREFIX)
                ? topic.substring(DEAD_LETTER_PREFIX.length())
                : null;
    }

    /// The texts are RocketMQ's.
    private static void checkName(
            BrokerException.Reason reason, String subject, String name, int maxLength) {
        if (name.isEmpty()) {
            throw new BrokerException(reason, subject + " is blank");
        }
        if (name.length() > maxLength) {
            throw new BrokerException(
                    reason, subject + " is longer than the max length " + maxLength);
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c >= 128 || !(Character.isLetterOrDigit(c) || "%|_-".indexOf(c) >= 0)) {
                throw new BrokerException(
                        reason,
                        subject
                                + "["
                                + name
                                + "] contains illegal characters, allowing only ^[%|a-zA-Z0-9_-]+$");
            }
        }
    }
}
