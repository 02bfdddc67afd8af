package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// What can be set for a single consumer group or share group; the names are Kafka's.
public enum GroupSetting {
    SHARE_RESET(
            "share.auto.offset.reset",
            "latest",
            List.of("latest", "earliest"),
            "where a share group begins in a partition"),
    SHARE_ISOLATION(
            "share.isolation.level",
            "read_uncommitted",
            List.of("read_uncommitted", "read_committed"),
            "whether a share group gets records of transactions that are open or were given up"),
    SHARE_LOCK_MS(
            "share.record.lock.duration.ms",
            "30000",
            15_000,
            60_000,
            "how long a member has a record before another one gets it"),
    SHARE_DELIVERY_LIMIT(
            "share.delivery.count.limit", "5", 2, 10, "how often a record is given, at most"),
    SHARE_SESSION_MS(
            "share.session.timeout.ms",
            "45000",
            45_000,
            60_000,
            "how long a member of a share group may be silent"),
    SHARE_HEARTBEAT_MS(
            "share.heartbeat.interval.ms",
            "5000",
            5_000,
            15_000,
            "how often a member of a share group beats"),
    CONSUMER_SESSION_MS(
            "consumer.session.timeout.ms",
            "45000",
            45_000,
            60_000,
            "how long a member of a consumer group may be silent, with group.protocol=consumer"),
    CONSUMER_HEARTBEAT_MS(
            "consumer.heartbeat.interval.ms",
            "5000",
            5_000,
            15_000,
            "how often a member of a consumer group beats, with group.protocol=consumer"),
    DEAD_LETTER_TOPIC(
            "errors.deadletterqueue.topic.name",
            "",
            "topic that gets what no member of a share group takes; none: such records are passed over"),
    DEAD_LETTER_COPY_RECORD(
            "errors.deadletterqueue.copy.record.enable",
            "false",
            List.of("false", "true"),
            "whether a dead letter has the record itself, and not only where it was");

    /// Of a topic that clients may write to.
    private static final Pattern TOPIC_NAME = Pattern.compile("(?!__)[a-zA-Z0-9._-]{0,249}");

    private final String key;
    private final String defaultValue;
    private final List<String> choices;
    private final int min;
    private final int max;
    private final String description;

    /// The name of a topic, or none.
    GroupSetting(String key, String defaultValue, String description) {
        this(key, defaultValue, List.of(), 0, 0, description);
    }

    GroupSetting(String key, String defaultValue, List<String> choices, String description) {
        this(key, defaultValue, choices, 0, 0, description);
    }

    GroupSetting(String key, String defaultValue, int min, int max, String description) {
        this(key, defaultValue, List.of(), min, max, description);
    }

    GroupSetting(
            String key, String defaultValue, List<String> choices, int min, int max, String description) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.choices = choices;
        this.min = min;
        this.max = max;
        this.description = description;
    }

    public String key() {
        return key;
    }

    /// The value of a group that says nothing.
    public String defaultValue() {
        return defaultValue;
    }

    public String description() {
        return description;
    }

    public boolean isNumber() {
        return max > 0;
    }

    public static @Nullable GroupSetting of(String key) {
        for (GroupSetting setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
        }
        return null;
    }

    /// What is wrong with changes of settings; `null` if nothing is.
    public static @Nullable String validate(Map<String, @Nullable String> changes) {
        for (Map.Entry<String, @Nullable String> change : changes.entrySet()) {
            GroupSetting setting = of(change.getKey());
            String value = change.getValue();
            String error =
                    setting == null
                            ? "a group has no setting '%s' here".formatted(change.getKey())
                            : value == null ? null : setting.validate(value);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private @Nullable String validate(String value) {
        if (!isNumber() && choices.isEmpty()) {
            return TOPIC_NAME.matcher(value).matches()
                    ? null
                    : "%s is '%s', allowed: the name of a topic that does not begin with '__'"
                            .formatted(key, value);
        }
        if (!isNumber()) {
            return choices.contains(value)
                    ? null
                    : "%s is '%s', allowed: %s".formatted(key, value, String.join(", ", choices));
        }
        boolean isInteger = value.matches("\\d{1,9}");
        int number = isInteger ? Integer.parseInt(value) : 0;
        return isInteger && number >= min && number <= max
                ? null
                : "%s is '%s', allowed: %d to %d".formatted(key, value, min, max);
    }
}
