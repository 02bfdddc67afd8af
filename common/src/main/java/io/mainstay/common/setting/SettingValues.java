package io.mainstay.common.setting;

import io.mainstay.common.Check;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What every key is set to, checked against its [Setting]. Whoever declares a key reads it here. Immutable.
public interface SettingValues {

    /// How the value is checked and read. A key that nobody declared is a mistake of the program, here and below.
    Setting setting(String key);

    /// Whether somebody has set it, to its default or to something else.
    default boolean isExplicitlySet(String key) {
        return true;
    }

    /// The value as it was written, or its default.
    String text(String key);

    default long number(String key) {
        return SettingValueParser.number(setting(key), text(key));
    }

    default int intValue(String key) {
        return Math.toIntExact(number(key));
    }

    default double ratio(String key) {
        return Double.parseDouble(text(key));
    }

    default boolean isOn(String key) {
        return text(key).equals("true");
    }

    /// Empty if it is not set.
    default Optional<Path> path(String key) {
        String text = text(key);
        return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
    }

    default List<String> list(String key) {
        return SettingValueParser.list(text(key));
    }

    /// Defaults but for those that are given: for a part that is started alone.
    ///
    /// @param overrides by their keys
    static SettingValues of(Collection<Setting> settings, Map<String, String> overrides) {
        Map<String, Setting> byKey = new HashMap<>();
        settings.forEach(setting -> byKey.put(setting.key(), setting));
        overrides.forEach(
                (key, text) -> {
                    Setting setting = Check.present(byKey.get(key), "undeclared setting %s", key);
                    setting.validate(text).ifPresent(reason -> Check.that(false, "%s", reason));
                });
        return new SettingValues() {
            @Override
            public Setting setting(String key) {
                return Check.present(byKey.get(key), "undeclared setting %s", key);
            }

            @Override
            public String text(String key) {
                return setting(key).normalize(overrides.getOrDefault(key, setting(key).defaultValue()));
            }
        };
    }
}
