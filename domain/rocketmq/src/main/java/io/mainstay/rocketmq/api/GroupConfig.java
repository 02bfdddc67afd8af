package io.mainstay.rocketmq.api;

import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of a consumer group.
///
/// @param maxRetries applies if the consumer sends no limit of its own
/// @param isOrdered whether gRPC consumers get the messages of a queue one after the other
/// @param retryDelaysMs the delay before each retry; the last one repeats
public record GroupConfig(
        boolean consumeEnabled,
        boolean broadcastEnabled,
        boolean isOrdered,
        int maxRetries,
        List<Long> retryDelaysMs) {
    public static GroupConfig of(GroupSettingStore settings, String group) {
        return new GroupConfig(
                Boolean.parseBoolean(settings.value(group, GroupSetting.ROCKETMQ_CONSUME)),
                Boolean.parseBoolean(settings.value(group, GroupSetting.ROCKETMQ_BROADCAST)),
                Boolean.parseBoolean(settings.value(group, GroupSetting.ROCKETMQ_ORDERED)),
                settings.number(group, GroupSetting.ROCKETMQ_MAX_RETRIES),
                Stream.of(settings.value(group, GroupSetting.ROCKETMQ_RETRY_DELAYS).split(","))
                        .map(Long::valueOf)
                        .toList());
    }

    /// Returns the argument for [GroupSettingStore#change].
    public Map<String, @Nullable String> toChanges() {
        Map<String, @Nullable String> changes = new TreeMap<>();
        Map.of(
                        GroupSetting.ROCKETMQ_CONSUME, String.valueOf(consumeEnabled),
                        GroupSetting.ROCKETMQ_BROADCAST, String.valueOf(broadcastEnabled),
                        GroupSetting.ROCKETMQ_ORDERED, String.valueOf(isOrdered),
                        GroupSetting.ROCKETMQ_MAX_RETRIES, String.valueOf(maxRetries),
                        GroupSetting.ROCKETMQ_RETRY_DELAYS,
                                retryDelaysMs.stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(",")))
                .forEach(
                        (setting, value) ->
                                changes.put(
                                        setting.key(),
                                        value.equals(setting.defaultValue()) ? null : value));
        return changes;
    }

    /// @param retries the number of earlier retries
    public long retryDelayMs(int retries) {
        return retryDelaysMs.get(Math.clamp(retries, 0, retryDelaysMs.size() - 1));
    }
}
