package io.mainstay.head.rocketmq.admin;

import io.mainstay.head.rocketmq.wire.RemotingJson;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.topics.api.GroupSetting;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts RocketMQ's `TopicConfig` and `SubscriptionGroupConfig`, and rejects by name what the broker
/// cannot honour.
final class MetadataCodec {

    static final int WRITE = 2;
    static final int READ = 4;

    private static final int EXPONENTIAL_STEPS = 33;

    /// A customized policy is indexed by delay level, and the first retry has level 3.
    private static final int UNUSED_LEVELS = 2;

    private MetadataCodec() {}

    static Map<String, Object> topic(String name, int queues, int permission) {
        return Map.of(
                "topicName",
                name,
                "readQueueNums",
                (permission & READ) == 0 ? 0 : queues,
                "writeQueueNums",
                queues,
                "perm",
                permission);
    }

    /// Every topic takes all types of messages and keeps their order, so `message.type` and `order` need
    /// not be stored.
    ///
    /// @return the number of queues
    static int checkTopic(
            int readQueues,
            int writeQueues,
            int permission,
            int systemFlag,
            Map<String, String> attributes) {
        require(readQueues == writeQueues, "readQueueNums must equal writeQueueNums");
        require(
                (permission | 1) == (READ | WRITE | 1),
                "perm must be 6; use ACLs to restrict a topic");
        require(systemFlag == 0, "topicSysFlag must be 0");
        attributes.forEach(
                (name, value) ->
                        require(
                                (name + "=" + value)
                                        .matches(
                                                "[+-]?(message\\.type=\\w*|queue\\.type=SimpleCQ|cleanup\\.policy=DELETE)"),
                                "The topic attribute '%.100s' is not supported".formatted(name)));
        return writeQueues;
    }

    static int parseTopic(JsonNode topic) {
        Map<String, String> attributes = new TreeMap<>();
        topic.path("attributes")
                .propertyNames()
                .forEach(
                        name ->
                                attributes.put(
                                        name,
                                        RemotingJson.text(topic.path("attributes"), name, "")));
        return checkTopic(
                integer(topic, "readQueueNums", 16),
                integer(topic, "writeQueueNums", 16),
                integer(topic, "perm", READ | WRITE),
                integer(topic, "topicSysFlag", 0),
                attributes);
    }

    static Map<String, Object> group(String name, GroupConfig config) {
        List<Long> levels =
                Stream.concat(Stream.of(1_000L, 5_000L), config.retryDelaysMs().stream()).toList();
        return Map.of(
                "groupName",
                name,
                "consumeEnable",
                config.consumeEnabled(),
                "consumeBroadcastEnable",
                config.broadcastEnabled(),
                "consumeMessageOrderly",
                config.isOrdered(),
                "retryMaxTimes",
                config.maxRetries(),
                "groupRetryPolicy",
                Map.of("type", "CUSTOMIZED", "customizedRetryPolicy", Map.of("next", levels)));
    }

    static GroupConfig parseGroup(JsonNode group) {
        require(integer(group, "retryQueueNums", 1) > 0, "retryQueueNums must be at least 1");
        require(integer(group, "groupSysFlag", 0) == 0, "groupSysFlag must be 0");
        require(group.path("attributes").isEmpty(), "The attributes of a group are not supported");
        return new GroupConfig(
                flag(group, "consumeEnable", true),
                flag(group, "consumeBroadcastEnable", true),
                flag(group, "consumeMessageOrderly", false),
                integer(group, "retryMaxTimes", 16),
                retryDelaysMs(group.path("groupRetryPolicy")));
    }

    private static List<Long> retryDelaysMs(JsonNode policy) {
        boolean isExponential = RemotingJson.text(policy, "type", "").equals("EXPONENTIAL");
        JsonNode exponential = policy.path("exponentialRetryPolicy");
        if (isExponential && exponential.isObject()) {
            long max = integer(exponential, "max", 7_200_000);
            long multiplier = integer(exponential, "multiplier", 2);
            return Stream.iterate(
                            Math.min(max, integer(exponential, "initial", 5_000)),
                            delay -> Math.min(max, delay * multiplier))
                    .limit(EXPONENTIAL_STEPS)
                    .distinct()
                    .toList();
        }
        JsonNode levels = policy.path("customizedRetryPolicy").path("next");
        if (isExponential || levels.isEmpty()) {
            return Stream.of(GroupSetting.ROCKETMQ_RETRY_DELAYS.defaultValue().split(","))
                    .map(Long::valueOf)
                    .toList();
        }
        require(
                levels.valueStream().allMatch(level -> level.isInt() || level.isLong()),
                "groupRetryPolicy must list milliseconds");
        return levels.valueStream()
                .skip(Math.min(UNUSED_LEVELS, levels.size() - 1))
                .map(level -> level.longValue())
                .toList();
    }

    private static int integer(JsonNode object, String name, int fallback) {
        JsonNode value = object.path(name);
        require(value.isMissingNode() || value.isInt(), name + " must be a 32-bit integer");
        return value.isInt() ? value.intValue() : fallback;
    }

    private static boolean flag(JsonNode object, String name, boolean fallback) {
        JsonNode value = object.path(name);
        require(value.isMissingNode() || value.isBoolean(), name + " must be true or false");
        return value.isBoolean() ? value.booleanValue() : fallback;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw BrokerException.invalid(message);
        }
    }
}
