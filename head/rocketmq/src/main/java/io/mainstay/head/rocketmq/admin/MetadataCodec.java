package io.mainstay.head.rocketmq.admin;

import io.mainstay.head.rocketmq.wire.RemotingJson;
import io.mainstay.rocketmq.admin.MetadataEditor.TopicConfig;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.RetryDelays;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.TopicSetting;

import org.jspecify.annotations.Nullable;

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
    static final String MESSAGE_TYPE = "message.type";

    private static final int EXPONENTIAL_STEPS = 33;

    /// By their names in a `SubscriptionGroupConfig`.
    private static final Map<String, GroupSetting> GROUP_FIELDS =
            Map.of(
                    "consumeEnable",
                    GroupSetting.ROCKETMQ_CONSUME,
                    "consumeBroadcastEnable",
                    GroupSetting.ROCKETMQ_BROADCAST,
                    "consumeMessageOrderly",
                    GroupSetting.ROCKETMQ_ORDERED,
                    "retryMaxTimes",
                    GroupSetting.ROCKETMQ_MAX_RETRIES,
                    "notifyConsumerIdsChangedEnable",
                    GroupSetting.ROCKETMQ_NOTIFY,
                    "consumeTimeoutMinute",
                    GroupSetting.ROCKETMQ_CONSUME_TIMEOUT,
                    "consumeFromMinEnable",
                    GroupSetting.ROCKETMQ_FROM_MIN,
                    "brokerId",
                    GroupSetting.ROCKETMQ_BROKER_ID,
                    "whichBrokerWhenConsumeSlowly",
                    GroupSetting.ROCKETMQ_SLOW_BROKER_ID);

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

    static TopicConfig checkTopic(
            int readQueues,
            int writeQueues,
            int permission,
            int systemFlag,
            boolean isOrdered,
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
        return new TopicConfig(writeQueues, isOrdered, messageTypeOf(attributes));
    }

    private static @Nullable String messageTypeOf(Map<String, String> attributes) {
        TopicSetting setting = TopicSetting.ROCKETMQ_MESSAGE_TYPE;
        if (attributes.containsKey("-" + MESSAGE_TYPE)) {
            return setting.defaultValue();
        }
        String type = attributes.getOrDefault("+" + MESSAGE_TYPE, attributes.get(MESSAGE_TYPE));
        // Later releases of RocketMQ have further types.
        return type == null || setting.allowed().words().contains(type) ? type : "UNSPECIFIED";
    }

    static TopicConfig parseTopic(JsonNode topic) {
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
                flag(topic, "order", false),
                attributes);
    }

    static Map<String, Object> group(String name, GroupConfig config) {
        Map<String, Object> fields = new TreeMap<>(Map.of("groupName", name));
        GROUP_FIELDS.forEach(
                (field, setting) ->
                        fields.put(
                                field,
                                setting.isNumber()
                                        ? config.number(setting)
                                        : config.isOn(setting)));
        fields.put(
                "groupRetryPolicy",
                Map.of(
                        "type",
                        "CUSTOMIZED",
                        "customizedRetryPolicy",
                        Map.of("next", config.retryDelays().grpcMs())));
        return fields;
    }

    /// Returns the changes to the group's settings.
    static Map<String, @Nullable String> parseGroup(JsonNode group, GroupConfig current) {
        require(integer(group, "retryQueueNums", 1) > 0, "retryQueueNums must be at least 1");
        require(integer(group, "groupSysFlag", 0) == 0, "groupSysFlag must be 0");
        require(group.path("attributes").isEmpty(), "The attributes of a group are not supported");
        RetryDelays delays = parseRetryPolicy(group.path("groupRetryPolicy"));
        // A tool that edits another field sends back the list that it has read.
        boolean isUnchanged =
                !delays.equals(RetryDelays.DEFAULT)
                        && delays.grpcMs().equals(current.retryDelays().grpcMs());
        Map<String, @Nullable String> changes =
                (isUnchanged ? current.retryDelays() : delays).toChanges();
        GROUP_FIELDS.forEach(
                (field, setting) -> {
                    String fallback = setting.defaultValue();
                    String value =
                            setting.isNumber()
                                    ? String.valueOf(
                                            integer(group, field, Integer.parseInt(fallback)))
                                    : String.valueOf(
                                            flag(group, field, Boolean.parseBoolean(fallback)));
                    changes.put(setting.key(), value.equals(fallback) ? null : value);
                });
        return changes;
    }

    /// As in RocketMQ, a policy does not apply to remoting consumers, which use the delay levels.
    private static RetryDelays parseRetryPolicy(JsonNode policy) {
        boolean isExponential = RemotingJson.text(policy, "type", "").equals("EXPONENTIAL");
        JsonNode exponential = policy.path("exponentialRetryPolicy");
        if (isExponential) {
            long max = integer(exponential, "max", 7_200_000);
            long multiplier = integer(exponential, "multiplier", 2);
            List<Long> delays =
                    Stream.iterate(
                                    Math.min(max, integer(exponential, "initial", 5_000)),
                                    delay -> Math.min(max, delay * multiplier))
                            .limit(EXPONENTIAL_STEPS)
                            .distinct()
                            .toList();
            return new RetryDelays(List.of(), delays);
        }
        JsonNode levels = policy.path("customizedRetryPolicy").path("next");
        if (levels.isEmpty()) {
            return RetryDelays.DEFAULT;
        }
        require(
                levels.valueStream().allMatch(level -> level.isInt() || level.isLong()),
                "groupRetryPolicy must list milliseconds");
        List<Long> delays = levels.valueStream().map(level -> level.longValue()).toList();
        return new RetryDelays(List.of(), delays);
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
