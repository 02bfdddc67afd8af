package io.mainstay.topics.service;

import io.mainstay.common.FlushMode;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.rules.TopicRules;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/// Decides which topics may have `flush.mode=async`, and which get it by default. Thread-safe.
///
/// @param replicas supplies the replication factors and the cluster's nodes
record TopicFlushPolicy(
        boolean isAsyncByDefault, FeatureGate features, ReplicationStatus replicas) {

    private static final String KEY = TopicSetting.FLUSH_MODE.key();

    /// Adds the node's default to a new topic that allows it.
    ///
    /// @param change must be valid
    TopicChange withDefault(TopicChange change) {
        if (!isAsyncByDefault || !(change instanceof TopicChange.Create create)) {
            return change;
        }
        Map<String, String> settings = new TreeMap<>(create.settings());
        settings.putIfAbsent(KEY, FlushMode.ASYNC);
        var async =
                new TopicChange.Create(
                        create.name(), create.partitions(), settings, create.replicationFactor());
        return validate(async, null) == null ? async : change;
    }

    /// Returns the rejection of a change after which `async` could not be honoured, or `null`. A topic that
    /// has gained replicas may repeat its value, because some tools send all settings with each change.
    ///
    /// @param change must be valid otherwise
    /// @param current the existing topic of that name, if any
    @Nullable Result<TopicView> validate(TopicChange change, @Nullable TopicView current) {
        String reason =
                switch (TopicRules.canonical(change)) {
                    case TopicChange.Create create when current == null ->
                            findError(
                                    change,
                                    create.settings(),
                                    replicas.effectiveFactor(create.replicationFactor()));
                    case TopicChange.Configure configure when current != null -> {
                        Map<String, String> settings = new TreeMap<>(current.settings());
                        configure
                                .settings()
                                .forEach((key, value) -> settings.compute(key, (_, _) -> value));
                        yield findError(
                                change,
                                settings,
                                current.isFlushedAsync() ? 1 : replicas.factor(current));
                    }
                    default -> null;
                };
        return reason == null
                ? null
                : new Result.Rejected<>(
                        TopicError.BAD_SETTING, KEY + " cannot be async: " + reason);
    }

    /// @param settings those of the topic after the change
    private @Nullable String findError(
            TopicChange change, Map<String, String> settings, int factor) {
        if (!FlushMode.ASYNC.equals(settings.get(KEY))) {
            return null;
        }
        if (TopicChangeService.isInternal(change)) {
            return "the topic is internal";
        }
        if (!features.isEnabled(Feature.ASYNC_FLUSH)) {
            return "the upgrade is not finalized; run 'mainstay cluster finalize'";
        }
        if (factor > 1 && replicas.nodes().size() > 1) {
            return "it needs a topic with one replica, but the replication factor is " + factor;
        }
        String conflict =
                requireAtLeast(settings, TopicSetting.FLUSH_MESSAGES, OffsetReservations.COUNT);
        return conflict != null
                ? conflict
                : requireAtLeast(settings, TopicSetting.FLUSH_MS, Durability.MAX_SYNC_DELAY_MS);
    }

    /// A lower value asks for earlier syncs than an asynchronous topic gets.
    private static @Nullable String requireAtLeast(
            Map<String, String> settings, TopicSetting setting, long min) {
        long value = Long.parseLong(settings.getOrDefault(setting.key(), setting.defaultValue()));
        return value >= min
                ? null
                : "%s is %d, but must then be at least %d".formatted(setting.key(), value, min);
    }
}
