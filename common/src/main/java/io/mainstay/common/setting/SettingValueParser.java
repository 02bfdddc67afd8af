package io.mainstay.common.setting;

import io.mainstay.common.setting.Setting.Type;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses and validates a value according to the type of its setting.
final class SettingValueParser {

    static final int MAX_TEXT = 1_024;
    static final int MAX_ENTRIES = 64;

    private static final Pattern RATIO = Pattern.compile("0(\\.[0-9]{1,12})?|1(\\.0{1,12})?");

    private static final List<String> SWITCH = List.of("true", "false");

    private SettingValueParser() {}

    /// Converts switches and choices to lower case, so that `INFO` and `True` are accepted.
    static String normalize(Setting setting, String text) {
        return switch (setting.type()) {
            case SWITCH, CHOICE -> text.strip().toLowerCase(Locale.ROOT);
            default -> text;
        };
    }

    /// Returns an error message if `text` is invalid; otherwise empty.
    static Optional<String> validate(Setting setting, String text) {
        boolean path = setting.type() == Type.PATH || setting.type() == Type.CERTIFICATE;
        if (path && text.startsWith("~")) {
            return Optional.of(
                    "%s is \"%s\", but only a shell expands ~: use the full path, or ./~ for a directory of that name"
                            .formatted(setting.key(), abbreviate(setting.display(text))));
        }
        boolean valid =
                switch (setting.type()) {
                    case NUMBER -> inRange(setting, text);
                    case RATIO -> RATIO.matcher(text).matches();
                    case SWITCH -> SWITCH.contains(normalize(setting, text));
                    case CHOICE -> setting.allowed().contains(normalize(setting, text));
                    case TEXT -> text.length() <= MAX_TEXT;
                    case PATH, CERTIFICATE -> text.length() <= MAX_TEXT && isPath(text);
                    case LIST ->
                            text.length() <= MAX_ENTRIES * MAX_TEXT
                                    && list(text).size() <= MAX_ENTRIES;
                };
        return valid
                ? Optional.empty()
                : Optional.of(
                        "%s is \"%s\", allowed: %s"
                                .formatted(
                                        setting.key(),
                                        abbreviate(setting.display(text)),
                                        setting.allowedText()));
    }

    /// @throws NumberFormatException if `text` is not a number
    static long number(Setting setting, String text) {
        String digits = text.strip().replace("_", "");
        return setting.unit().equals("bytes") ? ByteSize.parse(digits) : Long.parseLong(digits);
    }

    static List<String> list(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    private static boolean inRange(Setting setting, String text) {
        try {
            long number = number(setting, text);
            return number >= setting.min() && number <= setting.max();
        } catch (NumberFormatException notANumber) {
            return false;
        }
    }

    private static boolean isPath(String text) {
        try {
            return !Path.of(text).toString().isEmpty() || text.isEmpty();
        } catch (InvalidPathException notAPath) {
            return false;
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= 80 ? text : text.substring(0, 80) + "...";
    }
}
