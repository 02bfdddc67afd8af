package io.mainstay.topics.rules;

import io.mainstay.common.Result;
import io.mainstay.kernel.tier.TierPolicy;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Validates Kafka's topic settings for tiered storage, and translates them into a policy.
public final class TopicTierRules {

    private static final List<TopicSetting> UNSUPPORTED =
            List.of(
                    TopicSetting.REMOTE_COPY_LAG_BYTES,
                    TopicSetting.REMOTE_COPY_LAG_MS,
                    TopicSetting.REMOTE_LOG_DELETE_ON_DISABLE);

    private TopicTierRules() {}

    /// Returns null for a topic that is not uploaded, or does not exist.
    public static @Nullable TierPolicy policyOf(@Nullable TopicView topic) {
        if (topic == null
                || !isSet(topic.settings(), TopicSetting.REMOTE_STORAGE_ENABLE)
                || isSet(topic.settings(), TopicSetting.REMOTE_LOG_COPY_DISABLE)) {
            return null;
        }
        return new TierPolicy(
                topic.number(TopicSetting.LOCAL_RETENTION_MS),
                topic.number(TopicSetting.LOCAL_RETENTION_BYTES),
                topic.number(TopicSetting.SEGMENT_BYTES),
                topic.number(TopicSetting.SEGMENT_MS));
    }

    /// Returns the rejection for a [canonical][TopicRules#canonical] change, or null.
    ///
    /// @param unavailable the reason why the topic cannot be tiered, if there is one
    public static Result.@Nullable Rejected<TopicView> validate(
            TopicChange change, @Nullable TopicView current, Optional<String> unavailable) {
        Map<String, String> before =
                current != null && change instanceof TopicChange.Configure
                        ? current.settings()
                        : Map.of();
        Map<String, String> after = new TreeMap<>(before);
        if (change instanceof TopicChange.Create create) {
            after.putAll(create.settings());
        } else if (change instanceof TopicChange.Configure configure) {
            configure.settings().forEach((key, value) -> after.compute(key, (_, _) -> value));
        }
        String error = findError(before, after, unavailable);
        return error == null ? null : new Result.Rejected<>(TopicError.BAD_SETTING, error);
    }

    private static @Nullable String findError(
            Map<String, String> before, Map<String, String> after, Optional<String> unavailable) {

        boolean enabled = isSet(after, TopicSetting.REMOTE_STORAGE_ENABLE);
        boolean wasEnabled = isSet(before, TopicSetting.REMOTE_STORAGE_ENABLE);
        if (enabled && !wasEnabled && unavailable.isPresent()) {
            return "remote.storage.enable cannot be set: " + unavailable.get();
        }
        for (TopicSetting setting : UNSUPPORTED) {
            if ((enabled || wasEnabled) && isSet(after, setting)) {
                return "%s is not supported for a tiered topic (allowed: %s)"
                        .formatted(setting.key(), setting.defaultValue());
            }
        }
        if (!enabled) {
            return null;
        }
        if (TopicSetting.splitList(value(after, TopicSetting.CLEANUP_POLICY)).contains("compact")) {
            return "remote.storage.enable cannot be true with cleanup.policy=compact";
        }
        String error =
                findExcess(after, TopicSetting.LOCAL_RETENTION_MS, TopicSetting.RETENTION_MS);
        return error != null
                ? error
                : findExcess(
                        after, TopicSetting.LOCAL_RETENTION_BYTES, TopicSetting.RETENTION_BYTES);
    }

    private static @Nullable String findExcess(
            Map<String, String> settings, TopicSetting local, TopicSetting total) {
        long localLimit = Long.parseLong(value(settings, local));
        long totalLimit = Long.parseLong(value(settings, total));
        return totalLimit >= 0 && (localLimit == -1 || localLimit > totalLimit)
                ? "%s (%d) must not exceed %s (%d)"
                        .formatted(local.key(), localLimit, total.key(), totalLimit)
                : null;
    }

    private static boolean isSet(Map<String, String> settings, TopicSetting setting) {
        return !value(settings, setting).equals(setting.defaultValue());
    }

    private static String value(Map<String, String> settings, TopicSetting setting) {
        return settings.getOrDefault(setting.key(), setting.defaultValue());
    }
}
