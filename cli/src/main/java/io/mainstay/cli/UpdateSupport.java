package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Merges the options of an `update` command into the current fields of a resource.
public final class UpdateSupport {

    private UpdateSupport() {}

    /// Fails with [ExitCode#USAGE] if every value is null or empty.
    ///
    /// @param options names the command's options in the error
    public static void requireAny(String options, @Nullable Object... values) {
        if (Arrays.stream(values).noneMatch(UpdateSupport::isGiven)) {
            throw nothingToUpdate(options);
        }
    }

    public static CliException nothingToUpdate(String options) {
        return new CliException(ExitCode.USAGE, "nothing to update: specify " + options);
    }

    private static boolean isGiven(@Nullable Object value) {
        return switch (value) {
            case null -> false;
            case Boolean flag -> flag;
            case Collection<?> list -> !list.isEmpty();
            case Map<?, ?> map -> !map.isEmpty();
            default -> true;
        };
    }

    /// Returns `given`, or the field of `current` if the option was omitted.
    public static @Nullable Object givenOrCurrent(
            @Nullable Object given, @Nullable Object current, String field) {
        return given != null ? given : CliJson.member(current, field);
    }

    /// Returns the map in a field of `current`, without the keys of `--unset` and with the entries
    /// of `set`. Unsetting an absent key is an error, so that a mistyped key is noticed.
    public static Map<Object, Object> mergeEntries(
            @Nullable Object current, String field, Map<?, ?> set, List<String> unset) {
        Map<Object, Object> merged = new LinkedHashMap<>();
        if (CliJson.member(current, field) instanceof Map<?, ?> entries) {
            merged.putAll(entries);
        }
        for (String key : unset) {
            if (set.containsKey(key)) {
                throw new CliException(ExitCode.USAGE, "'" + key + "' is both set and unset");
            }
            if (!merged.containsKey(key)) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot unset '%s': it is not in the %s (keys: %s)"
                                .formatted(
                                        key, field, TextTable.text(List.copyOf(merged.keySet()))));
            }
        }
        unset.forEach(merged::remove);
        merged.putAll(set);
        return merged;
    }
}
