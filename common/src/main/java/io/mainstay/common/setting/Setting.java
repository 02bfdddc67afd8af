package io.mainstay.common.setting;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The definition of one configuration key.
///
/// @param key lower case, with parts separated by `.` and words by `-`
/// @param type the syntax of the value
/// @param defaultValue the default as a string; empty means "not set"
/// @param unit the unit of the value; empty if it has none
/// @param min the min value; 0 for non-numeric types
/// @param max the max value; 0 for non-numeric types
/// @param allowed the allowed values of a [Type#CHOICE]
/// @param description one line for the reference page
/// @param reloadable whether a running node applies a new value without a restart
/// @param secret whether the value must never be printed; see [#display]
public record Setting(
        String key,
        Type type,
        String defaultValue,
        String unit,
        long min,
        long max,
        List<String> allowed,
        String description,
        boolean reloadable,
        boolean secret) {

    private static final String MASK = "***";

    /// The user info of a URL, up to its last `@`, since a password may contain any character.
    private static final Pattern URL_CREDENTIALS = Pattern.compile("://.*@", Pattern.DOTALL);

    private static final Pattern BEFORE_NEXT_URL = Pattern.compile("(?=,\\s*[A-Za-z]+://)");

    /// The syntax of a value.
    public enum Type {
        /// Decimal, with an optional `KiB`, `MiB` or `GiB` where the unit is bytes.
        NUMBER,
        /// Decimal, 0 to 1.
        RATIO,
        /// `true` or `false`.
        SWITCH,
        /// One of a list of allowed values.
        CHOICE,
        /// Any string of at most [SettingValueParser#MAX_TEXT] characters.
        TEXT,
        /// A local file system path.
        PATH,
        /// The path of a PEM file that starts with a certificate. The file is checked before the
        /// node starts.
        CERTIFICATE,
        /// Comma-separated strings, or a sequence in YAML.
        LIST
    }

    /// @param unit empty if it has none; `bytes` may be written with `KiB`, `MiB` and `GiB`
    public static Setting number(
            String key, String defaultValue, String unit, long min, long max, String description) {
        return new Setting(
                key,
                Type.NUMBER,
                defaultValue,
                unit,
                min,
                max,
                List.of(),
                description,
                false,
                false);
    }

    public static Setting of(Type type, String key, String defaultValue, String description) {
        return new Setting(key, type, defaultValue, "", 0, 0, List.of(), description, false, false);
    }

    public static Setting choice(
            String key, String defaultValue, List<String> allowed, String description) {
        return new Setting(
                key, Type.CHOICE, defaultValue, "", 0, 0, allowed, description, false, false);
    }

    /// Returns a copy with another description.
    public Setting withDescription(String newDescription) {
        return new Setting(
                key,
                type,
                defaultValue,
                unit,
                min,
                max,
                allowed,
                newDescription,
                reloadable,
                secret);
    }

    /// Returns a copy whose value is never printed.
    public Setting asSecret() {
        return new Setting(
                key, type, defaultValue, unit, min, max, allowed, description, reloadable, true);
    }

    /// Returns a value as it may appear in output, logs and error messages: a secret is masked, and
    /// so are the credentials in URLs.
    public String display(String text) {
        if (secret) {
            return text.isEmpty() ? "" : MASK;
        }
        return BEFORE_NEXT_URL
                .splitAsStream(text)
                .map(url -> URL_CREDENTIALS.matcher(url).replaceFirst("://" + MASK + "@"))
                .collect(Collectors.joining());
    }

    /// Returns the environment variable: `http.body-max-bytes` becomes
    /// `MAINSTAY_HTTP_BODY_MAX_BYTES`.
    public String environmentName() {
        return "MAINSTAY_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /// Describes the allowed values for users.
    public String allowedText() {
        return switch (type) {
            case NUMBER ->
                    formatNumber(min)
                            + " to "
                            + formatNumber(max)
                            + (unit.isEmpty() ? "" : " " + unit);
            case RATIO -> "0 to 1, for example 0.01";
            case SWITCH -> "true or false";
            case CHOICE -> String.join(", ", allowed);
            case TEXT -> "text of up to " + SettingValueParser.MAX_TEXT + " characters";
            case PATH, CERTIFICATE -> "a path";
            case LIST -> "comma-separated values, up to " + SettingValueParser.MAX_ENTRIES;
        };
    }

    /// Returns an error message that says what is allowed if `text` is invalid; otherwise empty.
    public Optional<String> validate(String text) {
        return SettingValueParser.validate(this, text);
    }

    /// Normalizes a valid value: switches and choices become lower case.
    public String normalize(String text) {
        return SettingValueParser.normalize(this, text);
    }

    private static String formatNumber(long number) {
        return number < 10_000 ? Long.toString(number) : String.format(Locale.ROOT, "%,d", number);
    }
}
