package io.mainstay.topics.rules;

import io.mainstay.common.Check;
import io.mainstay.common.FlushMode;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicChange.Delete;
import io.mainstay.topics.api.TopicChange.Grow;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Validates topic changes before they are proposed.
public final class TopicRules {

    /// Kafka's limit in characters, which derives from the file names on its brokers.
    private static final int MAX_NAME_LENGTH = 249;

    /// The limit per topic.
    public static final int MAX_PARTITIONS = 10_000;

    private TopicRules() {}

    /// Returns the rejection for a change, or `null` if it is valid.
    ///
    /// @param current the existing topic of that name, if any
    public static Result.@Nullable Rejected<TopicView> validate(
            TopicChange change, @Nullable TopicView current) {
        return switch (change) {
            case Create(String name, int partitions, var settings, int factor) -> {
                Result.Rejected<TopicView> rejection = validateName(QualifiedName.nameOf(name));
                rejection = rejection == null ? validatePartitions(partitions) : rejection;
                rejection = rejection == null ? validateFactor(factor) : rejection;
                yield rejection == null ? validateSettings(settings, Map.of()) : rejection;
            }
            case Delete _ -> null;
            case Grow(String _, int partitions) -> validatePartitions(partitions);
            case Configure(String _, var settings) ->
                    validateSettings(settings, current == null ? Map.of() : current.settings());
        };
    }

    /// Returns why the entries of [TopicDefaults#SETTING] are invalid; empty if they are valid.
    public static Optional<String> validateDefaults(List<String> entries) {
        try {
            Map<String, String> settings = TopicDefaults.parse(entries).settings();
            String flushMode = TopicSetting.FLUSH_MODE.key();
            return settings.containsKey(flushMode)
                    ? Optional.of(
                            "the default of %s is set by %s"
                                    .formatted(flushMode, FlushMode.DEFAULT.key()))
                    : Optional.ofNullable(validateSettings(settings, Map.of()))
                            .map(Result.Rejected::message);
        } catch (IllegalArgumentException malformed) {
            return Optional.of(String.valueOf(malformed.getMessage()));
        }
    }

    /// Returns the change with its values in canonical spelling. It must have passed [#validate].
    public static TopicChange canonical(TopicChange change) {
        return switch (change) {
            case Create(String name, int partitions, var given, int factor) -> {
                Map<String, String> settings = new TreeMap<>();
                given.forEach((key, value) -> settings.put(key, canonical(key, value)));
                yield new Create(name, partitions, settings, factor);
            }
            case Configure(String name, var given) -> {
                Map<String, @Nullable String> settings = new TreeMap<>();
                given.forEach(
                        (key, value) -> {
                            if (TopicSetting.of(key) != null) {
                                settings.put(key, value == null ? null : canonical(key, value));
                            }
                        });
                yield new Configure(name, settings);
            }
            case Delete _, Grow _ -> change;
        };
    }

    private static String canonical(String key, String value) {
        TopicSetting setting =
                Check.present(TopicSetting.of(key), "Unknown topic setting after validation");
        return Check.present(
                TopicSettingParser.canonical(setting, value),
                "Invalid topic setting value after validation");
    }

    /// Applies Kafka's rule for topic names.
    public static Result.@Nullable Rejected<TopicView> validateName(String name) {
        boolean valid =
                !name.isEmpty()
                        && name.length() <= MAX_NAME_LENGTH
                        && !name.equals(".")
                        && !name.equals("..")
                        && name.chars().allMatch(TopicRules::isLegalChar);
        return valid
                ? null
                : new Result.Rejected<>(
                        TopicError.BAD_NAME,
                        "Invalid topic name '%s' (allowed: 1 to %d characters from a-z, A-Z, 0-9, '.', '_' and '-')"
                                .formatted(abbreviate(name), MAX_NAME_LENGTH));
    }

    private static boolean isLegalChar(int c) {
        return c >= 'a' && c <= 'z'
                || c >= 'A' && c <= 'Z'
                || c >= '0' && c <= '9'
                || c == '.'
                || c == '_'
                || c == '-';
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_NAME_LENGTH ? text : text.substring(0, MAX_NAME_LENGTH) + "…";
    }

    private static Result.@Nullable Rejected<TopicView> validatePartitions(int partitions) {
        return partitions >= 1 && partitions <= MAX_PARTITIONS
                ? null
                : new Result.Rejected<>(
                        TopicError.BAD_PARTITIONS,
                        "Partition count must be between 1 and %d, but is %d"
                                .formatted(MAX_PARTITIONS, partitions));
    }

    private static Result.@Nullable Rejected<TopicView> validateFactor(int factor) {
        return factor >= 0 && factor <= DataGroups.MAX_FACTOR
                ? null
                : new Result.Rejected<>(
                        TopicError.BAD_REPLICATION_FACTOR,
                        "Replication factor %d is not supported (allowed: 1, 3 or 5; 2 gives 3, and 4 gives 5)"
                                .formatted(factor));
    }

    /// As in Kafka, removing an unknown key is not an error.
    private static Result.@Nullable Rejected<TopicView> validateSettings(
            Map<String, ? extends @Nullable String> changes, Map<String, String> current) {
        for (Map.Entry<String, ? extends @Nullable String> entry : changes.entrySet()) {
            String value = entry.getValue();
            Result.Rejected<TopicView> rejection =
                    value == null ? null : validateValue(entry.getKey(), value);
            if (rejection != null) {
                return rejection;
            }
        }
        TopicSetting minLag = TopicSetting.MIN_COMPACTION_LAG_MS;
        TopicSetting maxLag = TopicSetting.MAX_COMPACTION_LAG_MS;
        if (!changes.containsKey(minLag.key()) && !changes.containsKey(maxLag.key())) {
            return null;
        }
        long min = valueAfterChange(minLag, changes, current);
        long max = valueAfterChange(maxLag, changes, current);
        return max >= 0 && min > max
                ? invalidSetting(
                        "%s (%d) must not exceed %s (%d)"
                                .formatted(minLag.key(), min, maxLag.key(), max))
                : null;
    }

    private static long valueAfterChange(
            TopicSetting setting,
            Map<String, ? extends @Nullable String> changes,
            Map<String, String> current) {
        String value =
                changes.containsKey(setting.key())
                        ? changes.get(setting.key())
                        : current.get(setting.key());
        return Long.parseLong(value == null ? setting.defaultValue() : value.trim());
    }

    private static Result.@Nullable Rejected<TopicView> validateValue(String key, String value) {
        TopicSetting setting = TopicSetting.of(key);
        if (setting == null) {
            return invalidSetting("Unknown topic setting '%s'".formatted(abbreviate(key)));
        }
        String canonical = TopicSettingParser.canonical(setting, value);
        if (canonical == null) {
            return invalidSetting(
                    "Invalid %s: '%s' (allowed: %s)"
                            .formatted(
                                    key, abbreviate(value), TopicSettingParser.describe(setting)));
        }
        if (canonical.equals(setting.defaultValue())) {
            return null;
        }
        if (setting == TopicSetting.MAX_DECOMPRESSED_MESSAGE_BYTES
                && Long.parseLong(canonical) > BatchRules.MAX_DECOMPRESSED_RECORD_BYTES) {
            return invalidSetting(
                    "%s is %s, above the node's limit of %d"
                            .formatted(key, canonical, BatchRules.MAX_DECOMPRESSED_RECORD_BYTES));
        }
        return null;
    }

    private static Result.Rejected<TopicView> invalidSetting(String message) {
        return new Result.Rejected<>(TopicError.BAD_SETTING, message);
    }
}
