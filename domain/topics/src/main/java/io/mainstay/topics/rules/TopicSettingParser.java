package io.mainstay.topics.rules;

import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicSetting.AllowedValues;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Parses the value of a topic setting in every spelling that Kafka accepts.
///
/// Values are stored in one canonical spelling, the one in which Kafka describes them, so that
/// readers can compare strings.
public final class TopicSettingParser {

    private static final int MAX_LENGTH = Short.MAX_VALUE;
    private static final Pattern REPLICA = Pattern.compile("([0-9]+:[0-9]+)?");

    private TopicSettingParser() {}

    /// Returns the canonical spelling, or `null` if the value is not allowed.
    public static @Nullable String canonical(TopicSetting setting, String value) {
        if (value.length() > MAX_LENGTH) {
            return null;
        }
        String text = value.trim();
        AllowedValues allowed = setting.allowed();
        try {
            return switch (allowed.kind()) {
                case INT, LONG -> {
                    long number = Long.parseLong(text);
                    boolean fits = number >= allowed.min() && number <= allowed.max();
                    yield fits && (setting != TopicSetting.GZIP_LEVEL || number != 0)
                            ? Long.toString(number)
                            : null;
                }
                case FRACTION -> {
                    double number = Double.parseDouble(text);
                    yield number >= 0 && number <= 1 ? Double.toString(number) : null;
                }
                case SWITCH -> oneOf(allowed, text.toLowerCase(Locale.ROOT));
                case CHOICE -> oneOf(allowed, text);
                case LIST -> {
                    List<String> words = TopicSetting.splitList(text).stream().distinct().toList();
                    yield allowed.words().containsAll(words) ? String.join(",", words) : null;
                }
                case REPLICAS -> {
                    List<String> pairs = TopicSetting.splitList(text);
                    yield String.join("", pairs).equals("*")
                                    || pairs.stream().allMatch(REPLICA.asMatchPredicate())
                            ? String.join(",", pairs)
                            : null;
                }
            };
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static @Nullable String oneOf(AllowedValues allowed, String word) {
        return allowed.words().contains(word) ? word : null;
    }

    /// Describes the allowed values for an error message.
    static String describe(TopicSetting setting) {
        AllowedValues allowed = setting.allowed();
        return switch (allowed.kind()) {
            case INT, LONG -> {
                if (setting == TopicSetting.GZIP_LEVEL) {
                    yield "1 to 9, or -1";
                }
                yield allowed.max() < Long.MAX_VALUE
                        ? "an integer from %d to %d".formatted(allowed.min(), allowed.max())
                        : "an integer of at least %d".formatted(Math.max(-2, allowed.min()));
            }
            case FRACTION -> "0 to 1";
            case SWITCH, CHOICE -> String.join(", ", allowed.words());
            case LIST ->
                    String.join(", ", allowed.words())
                            + ", a comma-separated list of these, or empty";
            case REPLICAS -> "comma-separated partition:node pairs, or *";
        };
    }
}
