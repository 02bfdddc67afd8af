package io.mainstay.topics.api;

import io.mainstay.common.setting.Setting;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node's defaults for the settings of Kafka topics, such as a broker's `log.retention.ms`.
///
/// They become part of a change before it is proposed. So all replicas of a topic agree even if the
/// nodes' settings differ, and a new default never shortens the retention of an existing topic.
public record TopicDefaults(Map<String, String> settings) {
    public static final TopicDefaults NONE = new TopicDefaults(Map.of());

    public static final Setting SETTING =
            Setting.of(
                    Setting.Type.LIST,
                    "kafka.topic-defaults",
                    "",
                    "Default settings of topics, each as KEY=VALUE, such as retention.ms=-1. A topic gets them when a Kafka client or the admin API creates it, or resets that key. Set it on every node.");

    private static final List<String> INTERNAL_TOPICS =
            List.of("__consumer_offsets", "__transaction_state");

    public TopicDefaults {
        settings = Map.copyOf(settings);
    }

    /// Parses the entries of [#SETTING] without validating the values. An entry without `=` continues
    /// a list, as in `cleanup.policy=compact,delete`.
    ///
    /// @throws IllegalArgumentException with a user-facing message
    public static TopicDefaults parse(List<String> entries) {
        Map<String, String> settings = new TreeMap<>();
        String key = null;
        for (String entry : entries) {
            int equals = entry.indexOf('=');
            if (equals >= 0) {
                key = entry.substring(0, equals).strip();
                if (settings.put(key, entry.substring(equals + 1).strip()) != null) {
                    throw new IllegalArgumentException("'" + key + "' is set twice");
                }
            } else if (key != null) {
                settings.merge(key, entry, (first, next) -> first + "," + next);
            } else {
                throw new IllegalArgumentException("'" + entry + "' is not KEY=VALUE");
            }
        }
        return new TopicDefaults(settings);
    }

    public String valueOf(TopicSetting setting) {
        return settings.getOrDefault(setting.key(), setting.defaultValue());
    }

    /// Adds the defaults to a new topic, and puts them in place of the keys that a change resets.
    public TopicChange applyTo(TopicChange change) {
        if (INTERNAL_TOPICS.contains(change.name())) {
            return change;
        }
        return switch (change) {
            case TopicChange.Create(String name, int partitions, var given, int factor) -> {
                Map<String, String> all = new TreeMap<>(settings);
                all.putAll(given);
                yield new TopicChange.Create(name, partitions, all, factor);
            }
            case TopicChange.Configure(String name, var given) -> {
                Map<String, @Nullable String> all = new TreeMap<>();
                given.forEach(
                        (key, value) -> all.put(key, value == null ? settings.get(key) : value));
                yield new TopicChange.Configure(name, all);
            }
            case TopicChange.Delete _, TopicChange.Grow _ -> change;
        };
    }
}
