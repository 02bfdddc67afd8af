package io.mainstay.common.setting;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// One key that can be set.
///
/// @param key lower case, parts joined by `.`, words by `-`
/// @param type what its text must look like
/// @param defaultValue its default as text; empty means "not set"
/// @param unit of the value, empty if it has none
/// @param min smallest number, `max` largest number; both 0 for types that are not numbers
/// @param allowed the words of a [Type#CHOICE]
/// @param description one sentence for the reference
/// @param reloadable whether a running node takes a new value without restart
public record Setting(
        String key,
        Type type,
        String defaultValue,
        String unit,
        long min,
        long max,
        List<String> allowed,
        String description,
        boolean reloadable) {

    /// How the text of a value is read.
    public enum Type {
        /// Decimal, with an optional `KiB`, `MiB` or `GiB` where the unit is bytes.
        NUMBER,
        /// Decimal, 0 to 1.
        RATIO,
        /// `true` or `false`.
        SWITCH,
        /// One word of a list.
        CHOICE,
        /// Any text, at most [SettingValueParser#MAX_TEXT] characters.
        TEXT,
        /// A path of this machine.
        PATH,
        /// A path of a PEM file that begins with a certificate; looked into before a node starts.
        CERTIFICATE,
        /// Texts joined by commas; a sequence in YAML.
        LIST
    }

    /// @param unit empty if it has none; `bytes` may be written with `KiB`, `MiB` and `GiB`
    public static Setting number(
            String key, String defaultValue, String unit, long min, long max, String description) {
        return new Setting(
                key, Type.NUMBER, defaultValue, unit, min, max, List.of(), description, false);
    }

    public static Setting of(Type type, String key, String defaultValue, String description) {
        return new Setting(key, type, defaultValue, "", 0, 0, List.of(), description, false);
    }

    public static Setting choice(
            String key, String defaultValue, List<String> allowed, String description) {
        return new Setting(key, Type.CHOICE, defaultValue, "", 0, 0, allowed, description, false);
    }

    /// The same with another sentence for the reference.
    public Setting withDescription(String newDescription) {
        return new Setting(key, type, defaultValue, unit, min, max, allowed, newDescription, reloadable);
    }

    /// `http.body-max-bytes` is `MAINSTAY_HTTP_BODY_MAX_BYTES`.
    public String environmentName() {
        return "MAINSTAY_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /// The allowed values, for people.
    public String allowedText() {
        return switch (type) {
            case NUMBER ->
                    formatNumber(min) + " to " + formatNumber(max) + (unit.isEmpty() ? "" : " " + unit);
            case RATIO -> "0 to 1, for example 0.01";
            case SWITCH -> "true or false";
            case CHOICE -> String.join(", ", allowed);
            case TEXT -> "text of up to " + SettingValueParser.MAX_TEXT + " characters";
            case PATH, CERTIFICATE -> "a path";
            case LIST -> "comma-separated values, up to " + SettingValueParser.MAX_ENTRIES;
        };
    }

    /// What is wrong with `text` as its value, a sentence that says what is allowed; empty if nothing.
    public Optional<String> validate(String text) {
        return SettingValueParser.validate(this, text);
    }

    /// `text`, which is not refused, as the program reads it: words in lower case.
    public String normalize(String text) {
        return SettingValueParser.normalize(this, text);
    }

    private static String formatNumber(long number) {
        return number < 10_000 ? Long.toString(number) : String.format(Locale.ROOT, "%,d", number);
    }
}
