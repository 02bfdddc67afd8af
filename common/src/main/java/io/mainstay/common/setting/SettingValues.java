package io.mainstay.common.setting;

import io.mainstay.common.Check;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The values of all configuration keys, validated against their [Setting]s. The component that
/// declares a key reads it here. Immutable.
public interface SettingValues {

    /// Returns the definition of a key. Passing an undeclared key to any method of this interface
    /// is a bug.
    Setting setting(String key);

    /// Whether the key was set explicitly, even if to its default.
    default boolean isExplicitlySet(String key) {
        return true;
    }

    /// Returns the value as it was written, or the default.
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

    /// Returns the path, or empty if the key is not set.
    default Optional<Path> path(String key) {
        String text = text(key);
        return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
    }

    default List<String> list(String key) {
        return SettingValueParser.list(text(key));
    }

    /// Returns the defaults with some overrides, for a component that is started on its own.
    ///
    /// @param overrides the values by key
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
                return setting(key)
                        .normalize(overrides.getOrDefault(key, setting(key).defaultValue()));
            }
        };
    }
}
